package io.tidemark.raft.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class OrderedExecutorTest {
    private final Queue<Runnable> blockingExecutor = new ArrayDeque<>();
    private final OrderedExecutor orderedExecutor = new OrderedExecutor(blockingExecutor::add);
    private final List<String> ran = new ArrayList<>();

    private void run(String name, boolean mayBlock) {
        orderedExecutor.run(() -> ran.add(name), mayBlock);
    }

    @Test
    void aNonBlockingTaskRunsImmediately() {
        run("a", false);
        run("b", false);

        assertThat(ran).containsExactly("a", "b");
    }

    @Test
    void tasksAfterABlockingTaskKeepTheirOrder() {
        run("a", true);
        run("b", false);
        run("c", true);
        assertThat(ran).isEmpty();
        assertThat(blockingExecutor).hasSize(1);

        blockingExecutor.remove().run();

        assertThat(ran).containsExactly("a", "b", "c");
        run("d", false);
        assertThat(ran).endsWith("d");
    }

    @Test
    void aNestedTaskRunsAfterItsSubmitter() {
        orderedExecutor.run(
                () -> {
                    run("inner", false);
                    ran.add("outer");
                },
                false);

        assertThat(ran).containsExactly("outer", "inner");
    }

    @Test
    void aBlockingTaskStillRunsIfTheExecutorRejectsIt() {
        OrderedExecutor closing = new OrderedExecutor(task -> {
            throw new RejectedExecutionException("planned");
        });

        closing.run(() -> ran.add("a"), true);
        closing.run(() -> ran.add("b"), false);

        assertThat(ran).containsExactly("a", "b");
    }

    @Test
    void taskThatThrowsDoesNotStopTheOrderedExecutor() {
        orderedExecutor.run(
                () -> {
                    throw new AssertionError("planned");
                },
                false);
        run("a", false);

        assertThat(ran).containsExactly("a");
    }
}
