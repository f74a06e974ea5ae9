package io.tidemark.raft.ratis.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class InflightLimiterTest {
    private final List<String> calledAgain = new ArrayList<>();
    private long now;
    private final InflightLimiter pace = new InflightLimiter(2, 100, () -> now);

    @Test
    void whoFindsNoRoomIsCalledWhenAnEntryEnds() {
        InflightLimiter.Turn first = take("a");
        take("b");

        assertThat(pace.take(again("c"))).isNull();
        assertThat(pace.take(again("d"))).isNull();
        pace.end(first);

        assertThat(calledAgain).containsExactly("c");
        assertThat(pace.take(again("c"))).isNotNull();
    }

    @Test
    void whoWaitsTwiceIsCalledOnce() {
        InflightLimiter.Turn first = take("a");
        InflightLimiter.Turn second = take("b");
        Runnable again = again("c");
        pace.take(again);
        pace.take(again);

        pace.end(first);
        pace.end(second);

        assertThat(calledAgain).containsExactly("c");
    }

    @Test
    void anEntryThatTakesLongHoldsUpNobody() {
        InflightLimiter.Turn stuck = take("a");
        take("b");
        pace.take(again("c"));
        pace.tick();
        assertThat(calledAgain).isEmpty();

        now = 101;
        pace.tick();

        assertThat(calledAgain).containsExactly("c");
        take("c");
        take("d");
        pace.end(stuck);
        assertThat(pace.take(again("e"))).isNull();
    }

    private InflightLimiter.Turn take(String name) {
        return Objects.requireNonNull(pace.take(again(name)), name);
    }

    private Runnable again(String name) {
        return () -> calledAgain.add(name);
    }
}
