package io.tidemark.raft.ratis.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class InflightLimiterTest {
    private final List<String> calledAgain = new ArrayList<>();
    private long now;
    private final InflightLimiter limiter = new InflightLimiter(2, 100, () -> now);

    @Test
    void aWaiterIsCalledWhenAnEntryCompletes() {
        InflightLimiter.Turn first = take("a");
        take("b");

        assertThat(limiter.take(again("c"))).isNull();
        assertThat(limiter.take(again("d"))).isNull();
        limiter.end(first);

        assertThat(calledAgain).containsExactly("c");
        assertThat(limiter.take(again("c"))).isNotNull();
    }

    @Test
    void aWaiterThatRegistersTwiceIsCalledOnce() {
        InflightLimiter.Turn first = take("a");
        InflightLimiter.Turn second = take("b");
        Runnable again = again("c");
        limiter.take(again);
        limiter.take(again);

        limiter.end(first);
        limiter.end(second);

        assertThat(calledAgain).containsExactly("c");
    }

    @Test
    void aSlowEntryDoesNotBlockOthers() {
        InflightLimiter.Turn stuck = take("a");
        take("b");
        limiter.take(again("c"));
        limiter.tick();
        assertThat(calledAgain).isEmpty();

        now = 101;
        limiter.tick();

        assertThat(calledAgain).containsExactly("c");
        take("c");
        take("d");
        limiter.end(stuck);
        assertThat(limiter.take(again("e"))).isNull();
    }

    private InflightLimiter.Turn take(String name) {
        return Objects.requireNonNull(limiter.take(again(name)), name);
    }

    private Runnable again(String name) {
        return () -> calledAgain.add(name);
    }
}
