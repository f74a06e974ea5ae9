package io.tidemark.stream.leader;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.model.config.ConsumerConfig.DeliverPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.Start;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests unacked messages of an interest stream that have reached a consumer's {@code max_deliver}. */
final class MaxDeliverRetentionTest {
    private final LeaderHarness stream = new LeaderHarness(TestConfigs.stream(Retention.INTEREST));

    @BeforeEach
    void giveUpTheFirst() {
        stream.consumer(TestConfigs.pull("c").maxDeliver(1).build());
        stream.publish("s.a", "s.b");
        stream.pull("c", "inbox", 1);
        stream.pass(31 * SECOND);
        assertThat(stream.advisories).containsExactly("max_deliver 1 x1");
    }

    @Test
    void anExhaustedMessageStaysWhileOtherConsumersComeAndGo() {
        stream.consumer(
                TestConfigs.pull("d").from(new Start(DeliverPolicy.NEW, 0, 0)).build());
        stream.restart();
        stream.removeConsumer("d");

        assertThat(stream.stored()).containsExactly(1L, 2L);
    }

    @Test
    void aLateAckFreesAnExhaustedMessage() {
        stream.ack("c", AckKind.ACK, 1);
        stream.settle();

        assertThat(stream.stored()).containsExactly(2L);
    }

    @Test
    void anExhaustedMessageIsRemovedWithItsConsumer() {
        stream.consumer(TestConfigs.pull("d").filter("s.b").build());
        stream.removeConsumer("c");

        assertThat(stream.stored()).containsExactly(2L);
    }
}
