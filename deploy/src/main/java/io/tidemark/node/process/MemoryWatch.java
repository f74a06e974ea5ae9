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
 * Owns a lack of heap, of direct memory or of threads. Nothing that the node holds in memory is trusted after it: the node is
 * closed, and a new one starts from the disk in the same process. Where that doesn't work or doesn't help, the process ends.
 * One for all nodes that the process starts in turn; used by the main thread, but for {@link #takeOn}.
 */
public final class MemoryWatch {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryWatch.class);
    private static final Pattern LIMITS =
            Pattern.compile("direct (buffer )?memory|native thread", Pattern.CASE_INSENSITIVE);
    private static final Duration LOOK_EVERY = Duration.ofMillis(100);
    private static final Duration CLOSED_WITHIN = Duration.ofSeconds(30);

    /** What closing a node may have to start. */
    private static final int SPARE_THREADS = 16;

    /** More shortages in that time mean a leak that outlives the node, or a node that is too small. */
    private static final int SHORTAGES_MAX = 3;

    private static final Duration SHORTAGES_WITHIN = Duration.ofMinutes(10);

    private final IntConsumer end;
    private final Deque<Long> shortagesNanos = new ArrayDeque<>();

    /** Of the node that runs or is being closed; null during a start. */
    private volatile @Nullable CompletableFuture<String> shortage;

    /** @param end ends the process at once with that status */
    public MemoryWatch(IntConsumer end) {
        this.end = end;
    }

    /** Whether a new start of the node mends the error; if so, that is under way. Any thread. */
    public boolean takeOn(Throwable error) {
        CompletableFuture<String> awaited = shortage;
        if (awaited == null || !isMendable(error)) {
            return false;
        }
        awaited.complete(String.valueOf(error.getMessage()));
        return true;
    }

    /** A class that has failed in its initialization can never be used in this process. */
    private static boolean isMendable(Throwable error) {
        return error instanceof OutOfMemoryError
                && LIMITS.matcher(String.valueOf(error.getMessage())).find()
                && Arrays.stream(error.getStackTrace())
                        .noneMatch(frame -> frame.getMethodName().equals("<clinit>"));
    }

    /** Watches a node that has started: returns what it lacks, or nothing once it has ended. */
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
                LockSupport.parkNanos(LOOK_EVERY.toNanos());
            }
        }
        spare.release();
        if (ended.isDone()) {
            shortage = null;
            return Optional.empty();
        }
        return Optional.of(awaited.join());
    }

    /** Closes the node, and returns when the next one has as many threads as it had, or isn't wanted any more. */
    public void clear(BiConsumer<String, Runnable> abandonNode, String lack, BooleanSupplier isEndWanted) {
        String trouble = "Memory has run out (" + lack + "): this node starts again";
        if (isTooOften()) {
            giveUp("Memory has run out again and again (" + lack + ")");
            return;
        }
        LOG.error(trouble);
        int threads = Thread.activeCount();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        endUnlessSoon(closed);
        try {
            abandonNode.accept(trouble, () -> {
                closed.complete(true);
                awaitThreads(threads, isEndWanted);
            });
        } catch (RuntimeException | Error failed) {
            giveUp("Memory has run out, and closing the node has failed (" + failed + ")");
        }
        shortage = null;
    }

    /** For a node that was closing already when its memory ran out. */
    public void awaitClosing(CompletableFuture<?> closed) {
        endUnlessSoon(closed);
        closed.join();
        shortage = null;
    }

    /** What is half done may keep a node from closing. */
    private void endUnlessSoon(CompletableFuture<?> closed) {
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

    private static void awaitThreads(int wanted, BooleanSupplier isEndWanted) {
        SpareThreads trial = new SpareThreads();
        while (!isEndWanted.getAsBoolean()) {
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
