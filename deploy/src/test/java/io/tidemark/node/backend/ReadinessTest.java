package io.tidemark.node.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReadinessTest {
    private final Readiness readiness = new Readiness();

    @Test
    void theListenerStaysClosedUntilNothingIsMissing() {
        Deque<String> missing = new ArrayDeque<>(List.of("a leader", "a leader", "2 streams", "1 stream", ""));

        readiness.await(missing::poll, Duration.ofDays(1));

        assertThat(missing).isEmpty();
    }

    @Test
    void aWaitWithoutProgressTimesOut() {
        AtomicInteger looks = new AtomicInteger();

        readiness.await(
                () -> {
                    looks.incrementAndGet();
                    return "a node that is away";
                },
                Duration.ZERO);

        assertThat(looks).hasValueGreaterThan(1);
        assertThat(readiness.isCancelled()).isFalse();
    }

    @Test
    void aNodeThatIsShuttingDownDoesNotWait() {
        readiness.cancel();

        readiness.await(() -> "a leader", Duration.ofDays(1));

        assertThat(readiness.isCancelled()).isTrue();
    }
}
