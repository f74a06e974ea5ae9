package io.tidemark.raft;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import java.util.List;
import java.util.Map;

/**
 * The state machine that a group replicates: a pure function of the group's key range and the command. Called only by
 * the group's apply thread.
 *
 * @param <C> commands
 * @param <R> replies
 * @param <E> effects
 */
public interface ReplicatedStateMachine<C extends Command, R, E> {
    /** Decodes the output of {@link Command#encode()}. */
    C decode(Bytes bytes);

    /**
     * Discards all caches and rebuilds them from the store. Called at startup, after a snapshot install has replaced
     * the content, and after {@code apply} has thrown.
     */
    void open(GroupStore store);

    /**
     * Applies one command by writing its changes to the batch. The commands of one entry share the batch and the log
     * index, and each sees the writes of the earlier ones. A rejection is an ordinary reply; an exception is passed to
     * {@link #refuse}.
     */
    Outcome<R, E> apply(Position position, C command, WriteBatch batch);

    /**
     * Handles an entry that no replica can apply to the current content, and returns an outcome for each of its
     * commands. All their changes have been discarded. The default rethrows the cause, which stops the replicas.
     */
    default List<Outcome<R, E>> refuse(Position position, List<C> commands, RuntimeException cause, WriteBatch batch) {
        throw cause;
    }

    /**
     * Whether anything waits for entries to be applied on followers. If not, a follower applies entries in batches, up
     * to 100 ms late.
     */
    default boolean isAwaitedOnFollowers() {
        return false;
    }

    /** Whether the data that the command deleted must also be erased from the log and the store's files. */
    default boolean erases(C command, R reply) {
        return false;
    }

    /**
     * The extent of each stream in the given content, by stream number. Callable from any thread, because it uses only
     * its argument.
     */
    default Map<Integer, ReplicaExtent> extents(Reads content) {
        return Map.of();
    }
}
