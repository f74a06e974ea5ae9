package io.tidemark.raft.ratis.replica;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Decides whether a member on a stale copy of its directory may follow a leader. The copy may have forgotten a later
 * term, so the leader may be a deposed one; it must first confirm its term with a majority that excludes this member.
 * Thread-safe.
 */
public final class LeaderProof {
    private long provedTerm = -1;
    private boolean isAsking;

    public synchronized boolean isProved(long term) {
        return term == provedTerm;
    }

    /**
     * @param question asks the leader, with one request in flight at a time. Its future never fails, and yields the
     *     term that the leader has confirmed, or -1
     */
    public void ask(Supplier<CompletableFuture<Long>> question) {
        synchronized (this) {
            if (isAsking) {
                return;
            }
            isAsking = true;
        }
        question.get().thenAccept(this::answered);
    }

    private synchronized void answered(long term) {
        provedTerm = Math.max(provedTerm, term);
        isAsking = false;
    }
}
