package io.tidemark.raft.ratis.transport;

import io.tidemark.storage.MemoryErrors;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Puts appends in order that overlap with what a group's member holds already, be it because they repeat it or because they
 * replace it: the answer to one waits until those that began before have ended, whichever connection they came by. Ratis
 * (3.3.0) calls entries appended that it has in memory, while the append that replaces others by them still waits for the
 * disk: until then the disk holds those others.
 */
final class AppendOrder {
    /**
     * A group's append that began last.
     *
     * @param division that appends; one that is closed may never end what it has begun
     * @param ended complete once this append and all before it have ended
     */
    private record Latest(Division division, CompletableFuture<Void> ended) {}

    private final Map<ByteString, Latest> latest = new ConcurrentHashMap<>();

    /** Any thread. The outcome is that of {@code append}, later. */
    <T> CompletableFuture<T> run(ByteString group, Division division, Supplier<CompletableFuture<T>> append) {
        Latest own = new Latest(division, new CompletableFuture<>());
        CompletableFuture<Void> before = endedOf(latest.put(group, own), division);
        CompletableFuture<T> outcome = begin(append);
        // Whatever may have changed the log before this append did has begun by now.
        CompletableFuture<Void> begun = endedOf(latest.get(group), division);
        outcome.whenComplete((done, thrown) -> before.whenComplete((ended, never) -> {
            latest.remove(group, own);
            own.ended().complete(null);
        }));
        return begun.thenCompose(ended -> outcome);
    }

    /** The group's division is closed, or its log was replaced: what has begun may never end. */
    void forget(ByteString group) {
        latest.remove(group);
    }

    private static CompletableFuture<Void> endedOf(@Nullable Latest append, Division division) {
        return append == null || append.division() != division
                ? CompletableFuture.completedFuture(null)
                : append.ended();
    }

    /** An append that throws, as one does that meets a closing log, has failed like any other: its leader is told. */
    private static <T> CompletableFuture<T> begin(Supplier<CompletableFuture<T>> append) {
        try {
            return append.get();
        } catch (RuntimeException | Error e) {
            MemoryErrors.report(e);
            return CompletableFuture.failedFuture(e);
        }
    }
}
