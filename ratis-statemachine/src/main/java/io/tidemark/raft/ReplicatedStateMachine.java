package io.tidemark.raft;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import java.util.List;
import java.util.Map;

/**
 * What a group replicates: a pure function of its key range and the command. Called by the group's apply thread alone.
 *
 * @param <C> commands
 * @param <R> replies
 * @param <E> effects
 */
public interface ReplicatedStateMachine<C extends Command, R, E> {
    /** Reads what {@link Command#encode()} wrote. */
    C decode(Bytes bytes);

    /** Forgets all caches and rebuilds them from the store: at start, and after an install has replaced the content. */
    void open(GroupStore store);

    /**
     * Decides and changes. Several commands of one entry share the batch and their index; each sees what those before
     * it wrote. A rejection is a reply; what is thrown goes to {@link #refuse}.
     */
    Outcome<R, E> apply(Position position, C command, WriteBatch batch);

    /**
     * Takes notice of an entry that can't be applied to the content as it stands, here or on any other replica, and answers
     * each of its commands. None of their changes are left. By default the cause is thrown again, which stops the replicas.
     */
    default List<Outcome<R, E>> refuse(Position position, List<C> commands, RuntimeException cause, WriteBatch batch) {
        throw cause;
    }

    /**
     * Whether somebody waits for what a follower has applied. Where nobody does, it applies entries in company, up to 100 ms
     * late.
     */
    default boolean isAwaitedOnFollowers() {
        return false;
    }

    /** Whether what the command has deleted must also go from the log and from the store's files. */
    default boolean erases(C command, R reply) {
        return false;
    }

    /** What a content holds, by stream number. Any thread: it uses nothing but its argument. */
    default Map<Integer, ReplicaExtent> holdings(Reads content) {
        return Map.of();
    }
}
