package io.tidemark.stream.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.model.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.StreamConfig.Discard;
import io.tidemark.stream.model.StreamConfig.Retention;
import io.tidemark.stream.model.StreamConfig.StreamLimits;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** What is removed in steps reaches no consumer meanwhile. */
final class DoomedMessagesTest {
    @Test
    void aLoweredLimitPerSubjectHoldsForConsumersAtOnce() {
        LeaderHarness stream = new LeaderHarness(TestConfigs.stream(Retention.LIMITS));
        stream.consumer(TestConfigs.pull("c").acks(AckPolicy.NONE).build());
        stream.publish(Collections.nCopies(13_000, "s.1").toArray(String[]::new));

        stream.beginToConfigure(
                TestConfigs.stream(Retention.LIMITS, new StreamLimits(-1, -1, -1, 0, 2, -1, Discard.OLD, false)));
        stream.pull("c", "inbox", 1);

        assertThat(stream.stored()).hasSize(3000);
        assertThat(stream.taken()).containsExactly("inbox: s.1#12999 x1");
    }
}
