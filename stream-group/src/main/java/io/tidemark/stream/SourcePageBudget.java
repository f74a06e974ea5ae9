package io.tidemark.stream;

import io.tidemark.stream.port.SourceStreams;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the pages that were read for a node's mirrors and sources, and wait for their leaders' threads. One message can wake
 * thousands of sources at once. A page that doesn't fit is dropped, and its source reads it again. Any thread.
 */
final class SourcePageBudget {
    private final long maxBytes;
    private long bytes;

    SourcePageBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** @param runner runs its tasks in their order; one of them gives the page to {@code then}, or says why it was dropped */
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
                runner.execute(() -> giveBack(
                        size)); // After the answer to a proposal that was refused at once, which holds the page.
            }
        });
    }

    private synchronized boolean take(long size) {
        boolean fits = size == 0 || bytes < maxBytes;
        bytes += fits ? size : 0;
        return fits;
    }

    private synchronized void giveBack(long size) {
        bytes -= size;
    }
}
