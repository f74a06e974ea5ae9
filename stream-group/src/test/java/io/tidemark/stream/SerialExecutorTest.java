package io.tidemark.stream;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class SerialExecutorTest {
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final List<String> done = new ArrayList<>();
    private final SerialExecutor runner = new SerialExecutor(pool::add, () -> done.add("after"), Runnable::run);

    @Test
    void tasksShareOneRunInTheirOrderAndALaterOneBeginsAnother() {
        runner.defer(() -> done.add("deferred"));
        assertThat(pool).isEmpty();
        runner.execute(() -> done.add("first"));
        runner.execute(() -> done.add("second"));

        pool.remove().run();

        assertThat(pool).isEmpty();
        assertThat(done).containsExactly("deferred", "first", "second", "after");
        runner.execute(() -> done.add("later"));
        assertThat(pool).hasSize(1);
    }
}
