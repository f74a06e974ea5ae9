package io.tidemark.raft.ratis.replica;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Whether a member on an older copy of its directory may follow a leader. The copy may have forgotten a later term, so that
 * leader may be a deposed one: it first has to prove its term to a majority without this member. Any thread.
 */
public final class LeaderProof {
    private long provedTerm = -1;
    private boolean isAsking;

    public synchronized boolean isProved(long term) {
        return term == provedTerm;
    }

    /** @param question to the leader, one at a time: the term that it has proved, or -1; never fails */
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
