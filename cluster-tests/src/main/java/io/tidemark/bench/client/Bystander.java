package io.tidemark.bench.client;

import io.tidemark.bench.server.Node;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Measures a node's responsiveness: repeatedly subscribes, unsubscribes and requests {@code /healthz} on its own
 * thread, and records the longest wait.
 */
public final class Bystander implements Closeable {
    private final Node node;
    private final PlainClient client;
    private final FutureTask<Long> asking = new FutureTask<>(this::ask);
    private volatile boolean isOver;

    public Bystander(Node node) throws IOException {
        this.node = node;
        client = new PlainClient(node.port());
        new Thread(asking, "bystander").start();
    }

    private long ask() throws IOException {
        long longest = 0;
        do {
            long began = System.nanoTime();
            client.say("SUB bystander 1\r\nUNSUB 1\r\n");
            node.page("healthz?js-enabled-only=true", Duration.ofMinutes(1));
            longest = Math.max(longest, System.nanoTime() - began);
            Readiness.pause();
        } while (!isOver);
        return longest;
    }

    /** Stops the requests and returns the longest wait. */
    public long longestWaitNanos() throws IOException {
        isOver = true;
        try {
            return asking.get();
        } catch (ExecutionException failed) {
            throw new IOException("the bystander got no answer: " + failed.getCause(), failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(interrupted);
        }
    }

    @Override
    public void close() throws IOException {
        isOver = true;
        client.close();
    }
}
