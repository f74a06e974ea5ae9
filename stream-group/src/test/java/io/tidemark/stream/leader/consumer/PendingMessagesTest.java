package io.tidemark.stream.leader.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PendingMessagesTest {
    private final PendingMessages pending = new PendingMessages();

    @Test
    void oneStuckMessageKeepsNoTimersOfSettledOnes() {
        pending.await(pending.begin(1), 1);
        for (long sequence = 2; sequence <= 100_000; sequence++) {
            pending.await(pending.begin(sequence), sequence);
            pending.remove(sequence);

            assertThat(pending.timerCount()).isLessThan(1000);
        }

        assertThat(pending.nextDeadlineNanos()).isEqualTo(1);
    }
}
