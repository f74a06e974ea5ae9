package io.tidemark.node.recovery;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.bootstrap.NodeIdentity;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.StreamId;
import io.tidemark.meta.state.MetaStateMachine;
import io.tidemark.meta.state.MetaTables;
import io.tidemark.node.backend.StoreDirectory;
import io.tidemark.node.process.Distribution;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.ratis.log.GroupFiles;
import io.tidemark.raft.ratis.recovery.StoppedReplica;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.Reads;
import io.tidemark.storage.StorageException;
import io.tidemark.storage.memory.MemoryStore;
import io.tidemark.storage.rocks.StoppedStore;
import io.tidemark.stream.command.StreamCommand.Configure;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.state.StoredStream;
import io.tidemark.stream.state.StreamStateMachine;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/** The streams in the store directory of a stopped node. Changes no file. Not thread-safe. */
final class StoppedNode implements AutoCloseable {
    private final StoreDirectory directory;
    private final List<String> problems = new ArrayList<>();

    /** Null if the store can't be opened; the streams are then read from their logs alone. */
    private final @Nullable StoppedStore store;

    /** A stream's best copy on the node. The account is empty if the metadata doesn't know this copy. */
    record Found(String account, String name, int number, GroupId group, StreamState totals, boolean hasLeft) {}

    StoppedNode(StoreDirectory directory) throws IOException {
        this.directory = directory;
        store = openStore();
    }

    private @Nullable StoppedStore openStore() throws IOException {
        try {
            return StoppedStore.open(directory.database(), StoreDirectory.tables(), Distribution.rocksOptions());
        } catch (CorruptException | NoSuchFileException e) {
            problems.add("the store can't be opened, so only the logs are read: " + e);
            return null;
        }
    }

    private Reads stored(GroupId group) {
        return store == null ? new MemoryStore().open(group.toString()) : store.read(group.toString());
    }

    /** Sorted by account and name. Omits streams that the metadata shows as deleted. */
    List<Found> streams() throws IOException {
        GroupId metaGroup = NodeIdentity.clusterIdIn(directory.root())
                .map(MetaGroup::groupId)
                .orElse(null);
        MetaImage image = metaGroup == null ? MetaImage.EMPTY : image(metaGroup);
        Set<GroupId> groups = new HashSet<>(StoppedReplica.groups(directory.logs()));
        if (store != null) {
            store.owners().stream()
                    .filter(GroupFiles::isGroup)
                    .map(GroupId::parse)
                    .forEach(groups::add);
        }
        groups.remove(metaGroup);
        Map<List<?>, Found> best = new HashMap<>();
        BinaryOperator<Found> newer = BinaryOperator.maxBy(
                Comparator.comparingLong((Found found) -> found.totals().lastSequence())
                        .thenComparing(found -> !found.hasLeft()));
        for (GroupId group : groups) {
            streams(group, image).forEach(found -> best.merge(List.of(found.account(), found.number()), found, newer));
        }
        return best.values().stream()
                .sorted(Comparator.comparing(Found::account)
                        .thenComparing(Found::name)
                        .thenComparing(Found::number))
                .toList();
    }

    private List<Found> streams(GroupId group, MetaImage image) {
        List<Found> found = new ArrayList<>();
        try {
            StoppedReplica replica = replay(group);
            for (StoredStream stream : StoredStream.all(replica.content())) {
                Configure configured = stream.configured();
                if (configured != null && !image.tombstones().containsKey(new StreamId(configured.streamId()))) {
                    String account = image.stream(new StreamId(configured.streamId()))
                            .filter(known -> stream.hasLeft()
                                    || group.equals(known.group())
                                    || group.equals(known.replicas().former()))
                            .map(StreamAssignment::account)
                            .orElse("");
                    found.add(new Found(
                            account,
                            configured.config().name(),
                            stream.number(),
                            group,
                            stream.totals(),
                            stream.hasLeft()));
                }
            }
            if (found.isEmpty()) {
                replica.damage()
                        .filter(damage -> image.streams().isInUse(group) || image.revision() == 0)
                        .ifPresent(damage -> problems.add(describe(group, image) + ": " + damage));
            }
        } catch (StorageException e) {
            problems.add(describe(group, image) + " can't be read: " + e.getMessage());
        }
        return found;
    }

    private static String describe(GroupId group, MetaImage image) {
        List<String> names = image.streams().in(group).stream()
                .map(stream -> stream.config().name())
                .toList();
        return names.isEmpty() ? "group " + group : "the replica of " + String.join(", ", names);
    }

    private MetaImage image(GroupId metaGroup) {
        try {
            return MetaTables.image(
                    StoppedReplica.read(directory.logs(), metaGroup, stored(metaGroup), new MetaStateMachine())
                            .content());
        } catch (StorageException e) {
            problems.add("the metadata can't be read, so the streams' accounts are unknown: " + e.getMessage());
            return MetaImage.EMPTY;
        }
    }

    /** Keeps the log's entries in memory, so callers hold one group at a time. */
    StoppedReplica replay(GroupId group) {
        return StoppedReplica.read(directory.logs(), group, stored(group), new StreamStateMachine());
    }

    /** The damage that {@link #streams} met and that may hide whole streams. */
    List<String> problems() {
        return List.copyOf(problems);
    }

    @Override
    public void close() throws IOException {
        if (store != null) {
            store.close();
        }
    }
}
