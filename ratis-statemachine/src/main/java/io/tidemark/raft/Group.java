package io.tidemark.raft;

import io.tidemark.storage.View;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** This node's member of one Raft group. Thread-safe. */
public interface Group<C extends Command, R> {
    GroupId id();

    Leadership leadership();

    /**
     * Proposes a command on the leader. Commands are applied in call order; while entries are in flight, several
     * commands are batched into one entry. The future completes on the apply thread after the entry's batch is written,
     * or fails with {@link UnavailableException}.
     */
    CompletableFuture<R> propose(C command);

    /**
     * A linearizable view: it contains every write that any node acknowledged before the call. Fails with {@link
     * UnavailableException} if this member can't confirm its leadership. The caller closes the view. The future
     * completes on the caller's thread or on one of the group's event loops, so blocking work, such as reading the
     * view, must move to another thread.
     */
    default CompletableFuture<View> read() {
        return read(view -> {});
    }

    /**
     * A linearizable read for requests that are answered from memory. {@code early} receives the view on the caller's
     * thread before leadership is confirmed, and must not block. Its results are valid only once the future completes.
     */
    CompletableFuture<View> read(Consumer<View> early);

    /** A view of this replica's applied state, which may be stale. The caller closes the view. */
    View localView();

    /**
     * On the leader: sends the commit index to the followers now, so that they apply without waiting for the next entry
     * or heartbeat. Intended for quiet groups whose followers act on applied entries. Best effort: the message may be
     * lost.
     */
    default void broadcastCommit() {}

    GroupStatus status();
}
