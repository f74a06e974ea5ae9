package io.tidemark.stream;

import io.tidemark.raft.LargeBudget;
import io.tidemark.stream.port.SourceStreams;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of pages that were read for a node's mirrors and sources and are queued for their leaders' threads.
 * One message can wake thousands of sources at once. A page that doesn't fit is dropped, and its source reads it again.
 * Thread-safe.
 */
final class SourcePageBudget {
    private final long maxBytes;
    private final LargeBudget large;
    private long bytes;

    SourcePageBudget(long maxBytes) {
        this.maxBytes = maxBytes;
        large = new LargeBudget(maxBytes / 2);
    }

    /** The budget for pages with large messages, from their arrival until they are stored. */
    LargeBudget large() {
        return large;
    }

    /**
     * @param runner runs tasks in order; one task passes {@code then} the page, or the reason why the page was dropped
     */
    void hand(
            SourceStreams.Page page,
            Executor runner,
            BiConsumer<SourceStreams.@Nullable Page, @Nullable Throwable> then) {
        long size = page.messages().messages().stream()
                .mapToLong(message -> message.subject().length()
                        + message.headers().size()
                        + (long) message.payload().size())
                .sum();
        if (!take(size)) {
            runner.execute(() -> then.accept(null, new IllegalStateException("this node copies too much at once")));
            return;
        }
        runner.execute(() -> {
            try {
                then.accept(page, null);
            } finally {
                // Runs after the reply to an immediately rejected proposal, which still references the page.
                runner.execute(() -> returnLease(size));
            }
        });
    }

    private synchronized boolean take(long size) {
        boolean fits = size == 0 || bytes < maxBytes;
        bytes += fits ? size : 0;
        return fits;
    }

    private synchronized void returnLease(long size) {
        bytes -= size;
    }
}
