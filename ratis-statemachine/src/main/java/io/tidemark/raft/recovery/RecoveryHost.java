package io.tidemark.raft.recovery;

import io.tidemark.raft.Command;
import io.tidemark.raft.DamagedGroupException;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.ReplicatedStateMachine;
import io.tidemark.storage.GroupStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Inspects this node's replicas, and forces a new membership on them. Thread-safe. */
public interface RecoveryHost {
    /**
     * A replica with all entries of its log applied, committed or not.
     *
     * @param term the replica's current term
     * @param isStale whether the replica may lack entries that it has acknowledged
     * @param content a copy; writes to it are discarded
     */
    record Replayed(LogSummary log, long term, boolean isLeader, boolean isStale, GroupStore content) {}

    /** The groups that have any data on this node. */
    Set<GroupId> onDisk();

    /** Whether this node runs on a stale copy of its directory, which may lack whole replicas. */
    boolean isStale();

    /**
     * Replays a replica's log in memory, whether or not the replica is running, and passes the result to {@code
     * reader}. The result is empty for a joining replica that has no snapshot yet. Fails with {@link
     * DamagedGroupException} if the replica is corrupt.
     *
     * @param machine a new instance of the group's state machine
     */
    <T> CompletableFuture<Optional<T>> inspect(
            GroupId id, ReplicatedStateMachine<?, ?, ?> machine, Function<Replayed, T> reader);

    /**
     * Atomically appends a configuration and the commands to the replica's log, without the consent of a majority. The
     * new members then elect a leader, which commits the whole log. Does nothing if the log already has entries of
     * that term.
     *
     * <p>The caller guarantees that the former members can't elect a leader any more.
     *
     * @param term higher than the term of each remaining replica
     */
    CompletableFuture<Void> force(GroupId id, long term, List<Peer> members, List<? extends Command> commands);
}
