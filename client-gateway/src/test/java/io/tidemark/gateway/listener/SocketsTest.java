package io.tidemark.gateway.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SocketsTest {
    private static final long TASK_NANOS = 100_000;

    private final CompletableFuture<Integer> tasksBeforeTheTurn = new CompletableFuture<>();
    private int tasks;

    /** An event loop runs its timers after polling its sockets. */
    @Test
    void chainedTasksDoNotStarveSockets() {
        EventLoopGroup group = Sockets.loops(1, new DefaultThreadFactory("loop", true));
        EventLoop loop = group.next();
        try {
            loop.execute(() -> {
                loop.schedule(() -> tasksBeforeTheTurn.complete(tasks), 0, TimeUnit.NANOSECONDS);
                work(loop);
            });

            assertThat(tasksBeforeTheTurn.orTimeout(1, TimeUnit.MINUTES).join()).isLessThan(200);
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    private void work(EventLoop loop) {
        long began = System.nanoTime();
        while (System.nanoTime() - began < TASK_NANOS) {
            Thread.onSpinWait();
        }
        tasks++;
        if (!tasksBeforeTheTurn.isDone()) {
            loop.execute(() -> work(loop));
        }
    }
}
