package io.tidemark.node.process;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles running out of heap, direct memory or threads. The node's in-memory state can't be trusted afterwards, so the
 * node is closed and a new one starts from disk in the same process. If that fails or doesn't help, the process exits.
 * One instance serves all nodes that the process starts in turn. Used by the main thread, except for {@link #handle}.
 */
public final class MemoryWatch {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryWatch.class);
    private static final Pattern LIMITS =
            Pattern.compile("direct (buffer )?memory|native thread", Pattern.CASE_INSENSITIVE);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration CLOSED_WITHIN = Duration.ofSeconds(30);

    /** The number of threads that closing a node may have to start. */
    private static final int SPARE_THREADS = 16;

    /** More shortages within the window indicate a leak that survives restarts, or an undersized node. */
    private static final int SHORTAGES_MAX = 3;

    private static final Duration SHORTAGES_WITHIN = Duration.ofMinutes(10);

    private final IntConsumer end;
    private final Deque<Long> shortagesNanos = new ArrayDeque<>();

    /** Completed when the running or closing node has a shortage; null during startup. */
    private volatile @Nullable CompletableFuture<String> shortage;

    /** @param end halts the process immediately with the given status */
    public MemoryWatch(IntConsumer end) {
        this.end = end;
    }

    /** Triggers a restart of the node if that fixes the error, and returns whether it did so. Any thread. */
    public boolean handle(Throwable error) {
        CompletableFuture<String> awaited = shortage;
        if (awaited == null || !isRecoverable(error)) {
            return false;
        }
        awaited.complete(String.valueOf(error.getMessage()));
        return true;
    }

    /**
     * Excludes errors in static initializers: a class whose initialization failed can never be used in this process.
     */
    private static boolean isRecoverable(Throwable error) {
        return error instanceof OutOfMemoryError
                && LIMITS.matcher(String.valueOf(error.getMessage())).find()
                && Arrays.stream(error.getStackTrace())
                        .noneMatch(frame -> frame.getMethodName().equals("<clinit>"));
    }

    /** Watches a started node. Returns a description of the shortage, or empty once the node has stopped. */
    public Optional<String> await(CompletableFuture<?> ended) {
        CompletableFuture<String> awaited = new CompletableFuture<>();
        Thread watcher = Thread.currentThread();
        CompletableFuture.anyOf(ended, awaited).thenRun(() -> LockSupport.unpark(watcher));
        HeapReserve heap = new HeapReserve();
        SpareThreads spare = new SpareThreads();
        shortage = awaited;
        spare.take(SPARE_THREADS);
        while (!ended.isDone() && !awaited.isDone()) {
            if (heap.isUsedUp()) {
                awaited.complete("the heap of " + (Runtime.getRuntime().maxMemory() >> 20) + " MB is full");
            } else {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        }
        spare.release();
        if (ended.isDone()) {
            shortage = null;
            return Optional.empty();
        }
        return Optional.of(awaited.join());
    }

    /** Closes the node. Returns when the system grants enough threads for a new node, or when shutdown is requested. */
    public void recover(BiConsumer<String, Runnable> abandonNode, String lack, BooleanSupplier isShutdownRequested) {
        String trouble = "Memory has run out (" + lack + "): this node starts again";
        if (isTooOften()) {
            giveUp("Memory has run out again and again (" + lack + ")");
            return;
        }
        LOG.error(trouble);
        int threads = Thread.activeCount();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        haltOnCloseTimeout(closed);
        try {
            abandonNode.accept(trouble, () -> {
                closed.complete(true);
                awaitThreads(threads, isShutdownRequested);
            });
        } catch (RuntimeException | Error failed) {
            giveUp("Memory has run out, and closing the node has failed (" + failed + ")");
        }
        shortage = null;
    }

    /** Waits for a node that was already closing when memory ran out. */
    public void awaitClosing(CompletableFuture<?> closed) {
        haltOnCloseTimeout(closed);
        closed.join();
        shortage = null;
    }

    /** Halts the process if closing times out: half-finished work may keep a node from closing. */
    private void haltOnCloseTimeout(CompletableFuture<?> closed) {
        closed.copy().orTimeout(CLOSED_WITHIN.toMillis(), TimeUnit.MILLISECONDS).whenComplete((done, late) -> {
            if (late != null) {
                giveUp("Memory has run out, and the node can't be closed");
            }
        });
    }

    private boolean isTooOften() {
        long nowNanos = System.nanoTime();
        shortagesNanos.removeIf(thenNanos -> nowNanos - thenNanos > SHORTAGES_WITHIN.toNanos());
        shortagesNanos.add(nowNanos);
        return shortagesNanos.size() > SHORTAGES_MAX;
    }

    private static void awaitThreads(int wanted, BooleanSupplier isShutdownRequested) {
        SpareThreads trial = new SpareThreads();
        while (!isShutdownRequested.getAsBoolean()) {
            boolean isGranted = trial.take(wanted - Thread.activeCount());
            trial.release();
            if (isGranted) {
                return;
            }
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
        }
    }

    private void giveUp(String reason) {
        try {
            LOG.error("{}, so this node ends and has to be started again", reason);
        } finally {
            end.accept(FatalErrors.EXIT_STATUS);
        }
    }
}
