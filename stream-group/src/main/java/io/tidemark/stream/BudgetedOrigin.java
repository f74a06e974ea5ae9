package io.tidemark.stream;

import io.tidemark.raft.LargeBudget;
import io.tidemark.raft.UnavailableException;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.leader.sourcing.SourceReader;
import io.tidemark.stream.port.SourceStreams;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads an origin within the node's {@link SourcePageBudget}. A large page that doesn't fit is dropped, and read again
 * once its memory is reserved. Thread-safe.
 */
final class BudgetedOrigin implements SourceReader.Origin {
    private final SourceStreams.Origin origin;
    private final SourcePageBudget pages;
    private final Executor runner;

    // Guarded by this.
    private LargeBudget.@Nullable Reservation reserved;
    private boolean isClosed;

    BudgetedOrigin(SourceStreams.Origin origin, SourcePageBudget pages, Executor runner) {
        this.origin = origin;
        this.pages = pages;
        this.runner = runner;
    }

    @Override
    public void read(MessageSelector selector, BiConsumer<SourceStreams.@Nullable Page, @Nullable Throwable> then) {
        origin.read(selector).whenComplete((page, failure) -> {
            if (failure != null) {
                runner.execute(() -> then.accept(null, UnavailableException.causeOf(failure)));
            } else if (page.messages().largeBytes() == 0) {
                pages.hand(page, runner, then);
            } else {
                CompletableFuture<?> room = reserve(page.messages().largeBytes());
                if (room.isDone()) {
                    runner.execute(() -> then.accept(page, null));
                } else {
                    origin.dropBuffered();
                    room.thenRunAsync(() -> read(selector, then), runner);
                }
            }
        });
    }

    /** Never completes after {@link #close}. */
    private synchronized CompletableFuture<?> reserve(long bytes) {
        if (isClosed) {
            return new CompletableFuture<>();
        }
        if (reserved == null || !reserved.covers(bytes)) {
            releasePage();
            reserved = pages.large().reserve(bytes);
        }
        return reserved.granted();
    }

    @Override
    public synchronized void releasePage() {
        if (reserved != null) {
            reserved.close();
            reserved = null;
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        releasePage();
        origin.close();
    }
}
