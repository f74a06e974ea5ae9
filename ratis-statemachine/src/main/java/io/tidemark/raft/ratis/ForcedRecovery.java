package io.tidemark.raft.ratis;

import io.tidemark.raft.Command;
import io.tidemark.raft.DamagedGroupException;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.ReplicatedStateMachine;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.raft.ratis.apply.GroupTasks;
import io.tidemark.raft.ratis.log.AppliedPosition;
import io.tidemark.raft.ratis.log.GroupFiles;
import io.tidemark.raft.ratis.log.StaleDirectoryDetector;
import io.tidemark.raft.ratis.recovery.ForcedEntries;
import io.tidemark.raft.ratis.recovery.LogReplay;
import io.tidemark.raft.recovery.RecoveryHost;
import io.tidemark.raft.recovery.RecoveryHost.Replayed;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Store;
import io.tidemark.storage.View;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Inspects and reconfigures the replicas of a {@link RatisHost} through their files, so that it doesn't matter whether
 * they are running.
 *
 * @param groups the members that run on this node; only read here
 */
record ForcedRecovery(
        Map<GroupId, RatisGroup<?, ?, ?>> groups,
        Set<GroupId> held,
        Store store,
        GroupFiles files,
        Divisions divisions,
        ReplicaRecovery recovery,
        StaleDirectoryDetector staleDetector,
        GroupTasks tasks)
        implements RecoveryHost {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedRecovery.class);

    @Override
    public Set<GroupId> onDisk() {
        return Set.copyOf(held);
    }

    @Override
    public boolean isStale() {
        return staleDetector.isOutdated();
    }

    @Override
    public <T> CompletableFuture<Optional<T>> inspect(
            GroupId id, ReplicatedStateMachine<?, ?, ?> machine, Function<Replayed, T> reader) {
        return tasks.run(id, () -> {
            try {
                return held.contains(id) ? inspectNow(id, machine, reader) : Optional.<T>empty();
            } catch (CorruptException e) {
                throw new DamagedGroupException("its content can't be read: " + e.getMessage());
            }
        });
    }

    private <T> Optional<T> inspectNow(
            GroupId id, ReplicatedStateMachine<?, ?, ?> machine, Function<Replayed, T> reader) throws IOException {
        checkNotDamaged(id);
        RatisGroup<?, ?, ?> group = groups.get(id);
        boolean isOpen = group != null && !group.isDown();
        if (group != null && !isOpen) {
            throw new UnavailableException(Reason.NOT_HOSTED, "the replica has failed and is being reopened");
        }
        Divisions.Examined log = group == null ? examine(id) : null;
        if (group != null ? group.needsSnapshot() : Objects.requireNonNull(log).needsSnapshot()) {
            return Optional.empty();
        }
        boolean isStale = group != null
                ? (staleDetector.mayLack(id) || group.hasLostLogEnd()) && !group.hasCaughtUp()
                : staleDetector.mayLack(id) || Objects.requireNonNull(log).end().isLost();
        try (View view = store.open(id.toString()).view()) {
            LogReplay replay = LogReplay.of(
                    id, view, files.log(id), files.initialMembers(id).orElse(List.of()), machine);
            if (replay.summary().configurations().isEmpty()) {
                throw new DamagedGroupException("the record of its members is lost");
            }
            long term = GroupFiles.RaftMeta.read(files.log(id)).term();
            boolean isLeader = group != null && group.leadership().isLeader();
            return Optional.of(reader.apply(new Replayed(replay.summary(), term, isLeader, isStale, replay.content())));
        }
    }

    private void checkNotDamaged(GroupId id) throws IOException {
        String damage = recovery.damaged().get(id);
        if (damage != null) {
            throw new DamagedGroupException(damage);
        }
        RatisGroup<?, ?, ?> group = groups.get(id);
        if (group != null && group.audit().hasLost()) {
            throw new DamagedGroupException("it differs from the other replicas");
        }
        if (!files.holds(id)) {
            throw new DamagedGroupException("its log is gone");
        }
        files.prepare(id, List.of());
    }

    /** Verifies a closed log, as a start does. */
    private Divisions.Examined examine(GroupId id) throws IOException {
        store.flush();
        return divisions.examine(id, store.open(id.toString()));
    }

    @Override
    public CompletableFuture<Void> force(GroupId id, long term, List<Peer> members, List<? extends Command> commands) {
        return tasks.run(id, () -> {
            forceNow(id, term, members, commands);
            return null;
        });
    }

    /** After a failure, {@link ReplicaRecovery} reopens the division like any other that is down. */
    private void forceNow(GroupId id, long term, List<Peer> members, List<? extends Command> commands)
            throws IOException {
        if (!held.contains(id)) {
            throw new UnavailableException(Reason.NOT_HOSTED, "group " + id + " hasn't been started here yet");
        }
        checkNotDamaged(id);
        GroupStore content = store.open(id.toString());
        if (ForcedEntries.last(files.log(id), AppliedPosition.read(content)).term() >= term) {
            return;
        }
        RatisGroup<?, ?, ?> group = groups.get(id);
        if (group != null) {
            divisions.close(group);
        }
        if (examine(id).needsSnapshot()) {
            throw new UnavailableException(Reason.NOT_HOSTED, "the replica of group " + id + " is empty");
        }
        ForcedEntries.append(files.log(id), AppliedPosition.read(content), term, members, commands);
        LOG.warn(
                "members forced group={} term={} members={}",
                id,
                term,
                members.stream().map(Peer::id).toList());
        if (group != null) {
            recovery.openAgain(group);
        }
    }
}
