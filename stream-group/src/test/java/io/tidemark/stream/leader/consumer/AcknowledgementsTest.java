package io.tidemark.stream.leader.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.command.StreamRequest.Ack;
import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.leader.RecordingAdvisories;
import io.tidemark.stream.leader.RecordingOutbox;
import io.tidemark.stream.leader.TestConfigs;
import io.tidemark.stream.leader.consumer.PendingMessages.Entry;
import io.tidemark.stream.leader.consumer.Progress.Settling;
import io.tidemark.stream.leader.context.BlockCache;
import io.tidemark.stream.leader.context.LeaderScope;
import io.tidemark.stream.leader.context.StreamBlocks;
import io.tidemark.stream.leader.delivery.ClientMessages;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class AcknowledgementsTest {
    private final PendingMessages pending = new PendingMessages();
    private final BufferedAcks settlements = new BufferedAcks();
    private final RecordingOutbox outbox = new RecordingOutbox();

    private Acknowledgements acks(AckPolicy policy) {
        LeaderScope scope = new LeaderScope(
                7,
                "$G",
                TestConfigs.stream(Retention.LIMITS),
                outbox,
                new RecordingAdvisories(new ArrayList<>()),
                new StreamBlocks(new BlockCache(1 << 20), 0),
                new SplittableRandom(1),
                () -> 0);
        ConsumerConfig config = TestConfigs.pull("c").acks(policy).build();
        return new Acknowledgements(
                pending, settlements, scope, config, new ClientMessages(scope.outbox(), scope.account(), "S", config));
    }

    /** A delivered message whose ack wait expires at time 1000. */
    private Entry delivered(long sequence) {
        Entry entry = pending.begin(sequence);
        entry.count = 1;
        pending.await(entry, 1000);
        return entry;
    }

    private static Ack ack(AckKind kind, long sequence, long delayNanos) {
        return new Ack(kind, sequence, sequence, 1, delayNanos, "", "answer", null);
    }

    @Test
    void anAckThatSettlesNothingIsAnsweredWithoutTheLog() {
        acks(AckPolicy.EXPLICIT).take(ack(AckKind.ACK, 3, 0), null, 0);

        assertThat(outbox.take()).hasToString("[answer: confirmed]");
        assertThat(settlements.isEmpty()).isTrue();
    }

    @Test
    void anAckIsAnsweredOnceTheLogHasIt() {
        Acknowledgements acks = acks(AckPolicy.EXPLICIT);
        Entry entry = delivered(3);

        acks.take(ack(AckKind.ACK, 3, 0), entry, 0);
        List<Settling> next = acks.next();

        assertThat(outbox.take()).isEmpty();
        assertThat(entry.isSettling).isTrue();
        assertThat(next).extracting(Settling::reply).containsExactly("answer");
    }

    @Test
    void ackAllSettlesTheEarlierMessages() {
        Acknowledgements acks = acks(AckPolicy.ALL);
        delivered(1);
        Entry acked = delivered(2);
        Entry later = delivered(3);

        acks.take(ack(AckKind.ACK, 2, 0), acked, 0);
        acks.next().forEach(settling -> acks.recorded(settling.settlement()));

        assertThat(pending.size()).isEqualTo(1);
        assertThat(pending.find(3)).isSameAs(later);
    }

    @Test
    void aNakMakesTheMessageDueAtOnceOrAfterItsDelay() {
        Acknowledgements acks = acks(AckPolicy.EXPLICIT);
        Entry now = delivered(1);
        Entry later = delivered(2);

        assertThat(acks.take(ack(AckKind.NAK, 1, 0), now, 0)).isTrue();
        assertThat(acks.take(ack(AckKind.NAK, 2, 500), later, 0)).isTrue();

        assertThat(pending.nextDue()).isSameAs(now);
        assertThat(later.deadlineNanos).isEqualTo(500);
    }

    @Test
    void aSecondNakChangesNothing() {
        Acknowledgements acks = acks(AckPolicy.EXPLICIT);
        Entry entry = delivered(1);
        acks.take(ack(AckKind.NAK, 1, 0), entry, 0);

        assertThat(acks.take(ack(AckKind.NAK, 1, 500), entry, 0)).isFalse();
        assertThat(pending.nextDue()).isSameAs(entry);
    }
}
