package io.tidemark.stream.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamFeatures;
import java.util.Collections;
import org.junit.jupiter.api.Test;

final class RepublisherTest {
    private final LeaderHarness stream = new LeaderHarness(republishing());

    @Test
    void messagesStoredBeforeANewLeaderIsReadyAreRepublished() {
        stream.changeLeader(() -> stream.publish("s.a"));
        stream.publish("s.b");

        assertThat(stream.outbox.take())
                .extracting(RecordingOutbox.Sent::subject)
                .containsExactly("again.a", "again.b");
    }

    @Test
    void aLeaderThatNeverGetsReadyStillRepublishes() {
        stream.changeLeader(() -> {
            stream.append("s.a");
            stream.wantConsumer(LeaderFixtures.pullConsumer("c"));
        });
        stream.run();
        stream.group.applyNext(1);
        stream.run();
        assertThat(stream.storedConsumers()).isZero();

        assertThat(stream.outbox.take())
                .extracting(RecordingOutbox.Sent::subject)
                .containsExactly("again.a");
    }

    @Test
    void theBufferIsBoundedWhileTheAccountIsUnknown() {
        String subject = "s." + "a".repeat(100);
        stream.changeLeader(() -> {
            for (int block = 0; block < 20; block++) {
                stream.publish(Collections.nCopies(1000, subject).toArray(String[]::new));
            }
        });
        stream.settle();

        assertThat(stream.outbox.take()).hasSizeBetween(1000, 6000);
    }

    private static StreamConfig republishing() {
        StreamFeatures features = new StreamFeatures(
                0,
                null,
                new StreamFeatures.Republish("s.>", "again.>", false),
                false,
                false,
                false,
                StreamFeatures.PersistMode.DEFAULT);
        return LeaderFixtures.stream().withFeatures(features);
    }
}
