package io.tidemark.meta.state;

import io.tidemark.meta.command.ClusterRow;
import io.tidemark.meta.command.RecoveryCodec;
import io.tidemark.meta.command.RowCodec;
import io.tidemark.meta.image.GroupRecovery;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.Holding;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.MetaImage.Tombstone;
import io.tidemark.meta.image.Recoveries;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.StreamId;
import io.tidemark.meta.image.Streams;
import io.tidemark.meta.image.Templates;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The change made by one accepted command: writes the rows and builds the new image in step. */
final class Change {
    private final WriteBatch batch;

    private final TreeMap<String, NodeEntry> nodes;
    private final SortedMap<StreamId, Tombstone> tombstones;
    private Streams streams;
    private String clusterId;
    private int featureLevel;
    private int lastStreamNumber;
    private long revision;
    private Recoveries recoveries;
    private Templates templates;

    Change(MetaImage image, WriteBatch batch) {
        this.batch = batch;
        ClusterRow before = MetaTables.cluster(batch);
        this.nodes = new TreeMap<>(image.nodes());
        this.streams = image.streams();
        this.tombstones = sortedById();
        this.tombstones.putAll(image.tombstones());
        this.clusterId = before.clusterId();
        this.featureLevel = before.featureLevel();
        this.lastStreamNumber = before.lastStreamNumber();
        this.revision = before.revision() + 1;
        this.recoveries = image.recoveries();
        this.templates = image.templates();
    }

    static SortedMap<StreamId, Tombstone> sortedById() {
        return new TreeMap<>(Comparator.comparing(StreamId::value));
    }

    /** The revision that this change creates. */
    long revision() {
        return revision;
    }

    /** Starts a generation, whose revisions and stream numbers are higher than the given ones. */
    void beginGeneration(long generation, long usedRevision, int usedStreamNumber) {
        revision = Math.max(revision, usedRevision + 1);
        CommandDeduplication.forgetAllBefore(batch, revision);
        lastStreamNumber = Math.max(lastStreamNumber, usedStreamNumber);
        recoveries = new Recoveries(generation, recoveries.lost(), recoveries.pending());
        batch.put(
                MetaTables.META,
                MetaTables.GENERATION,
                new BytesWriter(8).i64(generation).toBytes());
    }

    void declareLost(PeerId peer) {
        Set<PeerId> lost = new TreeSet<>(recoveries.lost());
        lost.add(peer);
        recoveries = new Recoveries(recoveries.generation(), lost, recoveries.pending());
        batch.put(MetaTables.META, MetaTables.lostPeer(peer), Bytes.EMPTY);
    }

    void putRecovery(GroupRecovery recovery) {
        Map<GroupId, GroupRecovery> pending = new LinkedHashMap<>(recoveries.pending());
        pending.put(recovery.group(), recovery);
        recoveries = new Recoveries(recoveries.generation(), recoveries.lost(), pending);
        batch.put(MetaTables.META, MetaTables.recovery(recovery.group()), RecoveryCodec.encode(recovery));
    }

    void removeRecovery(GroupId group) {
        Map<GroupId, GroupRecovery> pending = new LinkedHashMap<>(recoveries.pending());
        pending.remove(group);
        recoveries = new Recoveries(recoveries.generation(), recoveries.lost(), pending);
        batch.delete(MetaTables.META, MetaTables.recovery(group));
    }

    /** Replaces all consumers of the stream, and writes the stream's row. */
    void putConsumers(StreamAssignment stream, List<DesiredConsumer> consumers) {
        Bytes rows = MetaTables.consumers(stream.number());
        batch.deleteRange(MetaTables.META, rows, rows.prefixEnd());
        for (DesiredConsumer consumer : consumers) {
            batch.put(
                    MetaTables.META,
                    MetaTables.consumer(stream.number(), consumer.config().name()),
                    RowCodec.encode(consumer));
        }
        putStream(stream.with(DesiredConsumers.of(consumers), revision));
    }

    void clusterId(String id) {
        clusterId = id;
    }

    void featureLevel(int level) {
        featureLevel = level;
    }

    int nextStreamNumber() {
        lastStreamNumber++;
        return lastStreamNumber;
    }

    void putNode(NodeEntry node) {
        nodes.put(node.name(), node);
        batch.put(MetaTables.META, MetaTables.node(node.name()), RowCodec.encode(node));
    }

    /** Removes the peer permanently; no tombstone waits for it any more. */
    void removePeer(PeerId peer) {
        batch.put(MetaTables.META, MetaTables.removedPeer(peer), Bytes.EMPTY);
        NodeEntry node = nodes.get(peer.node());
        if (node != null && node.raft().id().equals(peer)) {
            nodes.remove(peer.node());
            batch.delete(MetaTables.META, MetaTables.node(peer.node()));
        }
        for (Tombstone tombstone : List.copyOf(tombstones.values())) {
            if (tombstone.remaining().contains(peer)) {
                destroyed(tombstone, peer);
            }
        }
    }

    /** Marks the peer's replicas as lost, so that their groups remove it. */
    void loseCopies(PeerId peer) {
        for (StreamAssignment stream : List.copyOf(streams.values())) {
            if (stream.peers().contains(peer)) {
                putStream(stream.with(Moves.without(stream.replicas(), peer, revision())));
            }
        }
    }

    /**
     * Replaces a node's lost store. The old incarnation never returns, and holds no data that needs to be destroyed.
     */
    void replacePeer(PeerId old, PeerId successor) {
        removePeer(old);
        for (StreamAssignment stream : List.copyOf(streams.values())) {
            if (stream.peers().contains(old)) {
                Replicas replaced = stream.replicas().replaced(old, successor, revision());
                // A peer that was still joining didn't count towards the majority, so its successor doesn't either.
                boolean wasJoining =
                        featureLevel >= 7 && stream.replicas().recovery().get(old) == Replicas.Phase.JOINING;
                putStream(stream.with(
                        wasJoining ? replaced.with(successor, Replicas.Phase.JOINING, revision()) : replaced));
            }
        }
    }

    /** Changes the replicas of the stream's group, and thereby of all streams in that group. */
    void putReplicas(StreamAssignment stream, Replicas replicas) {
        streams.in(stream.group()).forEach(other -> putStream(other.with(replicas)));
    }

    /** Writes the stream's own row; its consumers have separate rows. */
    void putStream(StreamAssignment stream) {
        streams = streams.with(stream);
        batch.put(MetaTables.META, MetaTables.stream(stream.number()), RowCodec.encode(stream));
    }

    /** The stream as changed so far. */
    Optional<StreamAssignment> stream(int number) {
        return Optional.ofNullable(streams.get(number));
    }

    /** Whether the group holds more than one stream. */
    boolean isShared(GroupId group) {
        return streams.in(group).size() > 1;
    }

    /** Replaces the stream with tombstones for the peers that may still hold its data. */
    void removeStream(StreamAssignment stream) {
        streams = streams.without(stream);
        batch.delete(MetaTables.META, MetaTables.stream(stream.number()));
        Bytes consumers = MetaTables.consumers(stream.number());
        batch.deleteRange(MetaTables.META, consumers, consumers.prefixEnd());
        bury(stream, stream.id(), stream.group(), stream.held());
        GroupId former = stream.replicas().former();
        if (former != null) {
            bury(stream, Tombstone.idIn(former, stream.id()), former, stream.held());
        }
    }

    /**
     * The stream's own group has all its data, so the former group's copy can be deleted. The former group accepts no
     * more messages for it.
     */
    void settle(StreamAssignment stream) {
        GroupId former = Objects.requireNonNull(stream.replicas().former());
        bury(stream, Tombstone.idIn(former, stream.id()), former, new Holding("", "", List.of()));
        Replicas settled = stream.replicas().settled();
        putStream(stream.with(featureLevel >= 7 ? settled.withoutInitialMembers() : settled));
    }

    private void bury(StreamAssignment stream, StreamId id, GroupId group, Holding held) {
        Collection<StreamAssignment> others = streams.in(group);
        Replicas replicas =
                others.isEmpty() ? stream.replicas() : others.iterator().next().replicas();
        boolean isKnown = !others.isEmpty() || group.equals(stream.group());
        Collection<PeerId> holders = isKnown ? replicas.holders() : mayHold(replicas);
        List<PeerId> remaining =
                holders.stream().filter(peer -> !wasRemoved(peer)).toList();
        // During a membership change, any single member may be a majority.
        int members = replicas.isMoving()
                ? 1
                : holders.size() - Collections.frequency(replicas.recovery().values(), Replicas.Phase.EXCLUDED);
        put(new Tombstone(id, stream.number(), group, held, remaining, members));
    }

    /**
     * The peers that may hold data of the stream's former group, if that group has no streams left that name its peers.
     */
    private Collection<PeerId> mayHold(Replicas own) {
        Set<PeerId> holders = new TreeSet<>(own.holders());
        for (PeerId initialMember : own.initialMembers()) {
            NodeEntry node = nodes.get(initialMember.node());
            holders.add(node == null ? initialMember : node.raft().id());
        }
        return holders;
    }

    void putConsumer(StreamAssignment stream, DesiredConsumer consumer) {
        batch.put(
                MetaTables.META,
                MetaTables.consumer(stream.number(), consumer.config().name()),
                RowCodec.encode(consumer));
        putStream(stream.with(stream.consumers().with(consumer), revision()));
    }

    void removeConsumer(StreamAssignment stream, String name) {
        batch.delete(MetaTables.META, MetaTables.consumer(stream.number(), name));
        putStream(stream.with(stream.consumers().without(name), revision()));
    }

    void putTemplate(StreamTemplate template) {
        templates = templates.with(template);
        batch.put(MetaTables.META, MetaTables.template(template), RowCodec.encode(template));
    }

    /** Removes the template together with its streams. */
    void removeTemplate(StreamTemplate template) {
        templates = templates.without(template);
        batch.delete(MetaTables.META, MetaTables.template(template));
        streams.ofTemplate(template.account(), template.name()).values().forEach(this::removeStream);
    }

    void destroyed(Tombstone tombstone, PeerId peer) {
        put(tombstone.without(peer));
    }

    /** Removes the tombstone, because no peer holds data of the stream any more. */
    void dropped(Tombstone tombstone) {
        tombstones.remove(tombstone.id());
        batch.delete(MetaTables.META, MetaTables.tombstone(tombstone.id()));
    }

    boolean wasRemoved(PeerId peer) {
        return MetaTables.wasRemoved(batch, peer);
    }

    /** Writes the remaining rows and returns the new image. */
    MetaImage commit() {
        for (GroupId group : recoveries.pending().keySet()) {
            if (!streams.isInUse(group)) {
                removeRecovery(group);
            }
        }
        ClusterRow row = new ClusterRow(revision(), clusterId, featureLevel, lastStreamNumber);
        batch.put(MetaTables.META, MetaTables.CLUSTER, RowCodec.encode(row));
        CommandDeduplication.forget(batch, revision());
        return new MetaImage(
                revision(),
                clusterId,
                featureLevel,
                lastStreamNumber,
                Collections.unmodifiableMap(nodes),
                streams,
                Collections.unmodifiableMap(tombstones),
                recoveries,
                templates);
    }

    private void put(Tombstone tombstone) {
        if (tombstone.remaining().isEmpty()) {
            dropped(tombstone);
        } else {
            tombstones.put(tombstone.id(), tombstone);
            batch.put(MetaTables.META, MetaTables.tombstone(tombstone.id()), RowCodec.encode(tombstone));
        }
    }
}
