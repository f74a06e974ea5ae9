package io.tidemark.stream.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.model.StreamFeatures;
import org.junit.jupiter.api.Test;

final class RepublisherTest {
    @Test
    void whatIsStoredBeforeANewLeaderIsReadyIsRepublished() {
        StreamFeatures features = new StreamFeatures(
                0,
                null,
                new StreamFeatures.Republish("s.>", "again.>", false),
                false,
                false,
                false,
                StreamFeatures.PersistMode.DEFAULT);
        LeaderHarness stream = new LeaderHarness(LeaderFixtures.stream().withFeatures(features));

        stream.changeLeader(() -> stream.publish("s.a"));
        stream.publish("s.b");

        assertThat(stream.outbox.take())
                .extracting(RecordingOutbox.Sent::subject)
                .containsExactly("again.a", "again.b");
    }
}
