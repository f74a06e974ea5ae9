package io.tidemark.meta.image;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfigRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The cluster's desired state as of one revision. Immutable and thread-safe.
 *
 * @param revision counts the meta group's changes, 0 before the first
 * @param clusterId empty before the cluster is bootstrapped
 * @param lastStreamNumber the highest number that was given to a stream
 * @param nodes by name: every node that belongs to the cluster
 * @param streams by short number
 * @param recoveries the lost nodes and the recoveries in progress
 * @param tombstones by stream id: deleted streams whose data isn't destroyed on all nodes yet
 * @param templates the stream templates that were created through the API
 */
public record MetaImage(
        long revision,
        String clusterId,
        int featureLevel,
        int lastStreamNumber,
        Map<String, NodeEntry> nodes,
        Streams streams,
        Map<StreamId, Tombstone> tombstones,
        Recoveries recoveries,
        Templates templates) {
    public static final MetaImage EMPTY =
            new MetaImage(0, "", 0, 0, Map.of(), Streams.NONE, Map.of(), Recoveries.NONE, Templates.NONE);

    public MetaImage(
            long revision,
            String clusterId,
            int featureLevel,
            int lastStreamNumber,
            Map<String, NodeEntry> nodes,
            Map<Integer, StreamAssignment> streams,
            Map<StreamId, Tombstone> tombstones) {
        this(
                revision,
                clusterId,
                featureLevel,
                lastStreamNumber,
                nodes,
                Streams.of(streams),
                tombstones,
                Recoveries.NONE,
                Templates.NONE);
    }

    public MetaImage with(Recoveries next) {
        return new MetaImage(
                revision, clusterId, featureLevel, lastStreamNumber, nodes, streams, tombstones, next, templates);
    }

    public MetaImage with(Templates next) {
        return new MetaImage(
                revision, clusterId, featureLevel, lastStreamNumber, nodes, streams, tombstones, recoveries, next);
    }

    /** The stream of that name in the account. */
    public Optional<StreamAssignment> stream(String account, String name) {
        return Optional.ofNullable(streams.of(account).get(name));
    }

    public Optional<StreamAssignment> stream(int number) {
        return Optional.ofNullable(streams.get(number));
    }

    /** True if a stream with that number existed and was deleted. */
    public boolean isDeleted(int number) {
        return number <= lastStreamNumber && !streams.containsKey(number);
    }

    /** Whether the node belongs to the cluster with this exact store. */
    public boolean isMember(PeerId peer) {
        NodeEntry node = nodes.get(peer.node());
        return node != null && node.raft().id().equals(peer);
    }

    /** The account's streams, sorted by name. */
    public Collection<StreamAssignment> streams(String account) {
        return streams.of(account).values();
    }

    public Optional<StreamAssignment> stream(StreamId id) {
        return Optional.ofNullable(streams.withId(id));
    }

    /**
     * A node of the cluster.
     *
     * @param raft its peer id with its Raft address, and whether it votes in the meta group
     * @param routeAddress host:port of its node-to-node listener
     * @param clientAddress host:port for clients
     * @param featureLevel the feature level that it supports
     * @param limits its configured storage limits; reservations can't exhaust a limit that isn't configured
     * @param tags in lower case
     */
    public record NodeEntry(
            String name,
            Peer raft,
            String routeAddress,
            String clientAddress,
            int featureLevel,
            StoreLimits limits,
            List<String> tags,
            Capacity capacity) {
        public NodeEntry {
            tags = List.copyOf(tags);
        }

        /** A node that hasn't declared its capacity. */
        public NodeEntry(
                String name,
                Peer raft,
                String routeAddress,
                String clientAddress,
                int featureLevel,
                StoreLimits limits,
                List<String> tags) {
            this(name, raft, routeAddress, clientAddress, featureLevel, limits, tags, Capacity.UNKNOWN);
        }

        /** Whether the node has all of these tags and none of those prefixed with {@code !}, ignoring case. */
        public boolean hasTags(List<String> wanted) {
            return wanted.stream().allMatch(this::hasTag);
        }

        /** See {@link #hasTags}. */
        public boolean hasTag(String wanted) {
            String tag = wanted.toLowerCase(Locale.ROOT);
            return tag.startsWith("!") ? !tags.contains(tag.substring(1)) : tags.contains(tag);
        }

        /** A copy that is a voter or a listener. */
        public NodeEntry with(Peer.Kind kind) {
            return new NodeEntry(
                    name,
                    new Peer(raft.id(), raft.address(), kind),
                    routeAddress,
                    clientAddress,
                    featureLevel,
                    limits,
                    tags,
                    capacity);
        }
    }

    /**
     * The desired state of a stream.
     *
     * @param number sequential, never reused
     * @param group the Raft group that hosts the stream
     * @param replicas the nodes that host it, and which replicas are being recovered
     * @param revision of the meta group's last change to the stream or one of its consumers
     * @param consumers by name
     * @param released the subjects released by updates that its log may not have applied yet, by ascending revision
     */
    public record StreamAssignment(
            StreamId id,
            int number,
            GroupId group,
            Replicas replicas,
            String account,
            StreamConfig config,
            long createdAtNanos,
            long revision,
            DesiredConsumers consumers,
            List<ReleasedSubjects> released) {
        public StreamAssignment {
            released = List.copyOf(released);
        }

        public List<PeerId> peers() {
            return replicas.peers();
        }

        /** Whether a new stream may share this stream's group. */
        public boolean mayBeJoined(StreamConfig newcomer) {
            return peers().size() == newcomer.replicas()
                    && replicas.former() == null
                    && !replicas.isMoving()
                    && !replicas.hasLostMajority();
        }

        /** Each change takes the meta revision that it creates. */
        public StreamAssignment with(StreamConfig next, long atRevision) {
            return new StreamAssignment(
                    id,
                    number,
                    group,
                    replicas,
                    account,
                    next,
                    createdAtNanos,
                    atRevision,
                    consumers,
                    ReleasedSubjects.after(released, config.subjects(), next.subjects(), atRevision));
        }

        public StreamAssignment with(DesiredConsumers next, long atRevision) {
            return new StreamAssignment(
                    id, number, group, replicas, account, config, createdAtNanos, atRevision, next, released);
        }

        /** A copy in another group. */
        public StreamAssignment in(GroupId other, Replicas next) {
            return new StreamAssignment(
                    id, number, other, next, account, config, createdAtNanos, revision, consumers, released);
        }

        /** Keeps the stream's revision: the replicas have their own, which the stream's log needn't know. */
        public StreamAssignment with(Replicas next) {
            return in(group, next);
        }

        /** A copy for after the stream's log has applied the desired state of that revision. */
        public StreamAssignment applied(long wantedRevision) {
            List<ReleasedSubjects> left = released.stream()
                    .filter(loss -> loss.revision() > wantedRevision)
                    .toList();
            return new StreamAssignment(
                    id, number, group, replicas, account, config, createdAtNanos, revision, consumers, left);
        }

        /** The revision of the last update that released subjects and that the log may not have applied; 0 for none. */
        public long releasedAt() {
            return released.isEmpty() ? 0 : released.get(released.size() - 1).revision();
        }

        /**
         * The name and subjects for which the log may still accept messages: the current subjects, and released ones
         * that it may not know about yet.
         */
        public Holding held() {
            List<String> subjects = new ArrayList<>(config.subjects());
            released.forEach(loss -> subjects.addAll(loss.subjects()));
            return new Holding(account, config.name(), subjects);
        }
    }

    /**
     * Marks data that a group may still hold for a stream that was deleted or has moved to its own group.
     *
     * @param id the stream's id, with the group appended if the stream has more than one tombstone; see {@link #idIn}
     * @param held the name and subjects that the stream owned in its account, which other streams may take over
     * @param remaining members that haven't reported the durable destruction of their data
     * @param replicas how many members there were; 1 if unknown, in which case all of them must be gone
     */
    public record Tombstone(
            StreamId id, int number, GroupId group, Holding held, List<PeerId> remaining, int replicas) {
        public Tombstone {
            remaining = List.copyOf(remaining);
        }

        /** The id for a stream's second tombstone, if the stream was in two groups. */
        public static StreamId idIn(GroupId group, StreamId stream) {
            return new StreamId(stream.value() + "/" + group);
        }

        public boolean isOf(StreamId stream) {
            return id.equals(stream) || id.equals(idIn(group, stream));
        }

        /** A copy for after the peer has destroyed its data. */
        public Tombstone without(PeerId peer) {
            List<PeerId> others =
                    remaining.stream().filter(other -> !other.equals(peer)).toList();
            return new Tombstone(id, number, group, held, others, replicas);
        }

        /** True once a majority of the members is gone, so that the old stream can't acknowledge any more messages. */
        public boolean isStopped() {
            return replicas - remaining.size() > replicas / 2;
        }
    }

    /** The name and the subjects that a stream owns exclusively in its account. */
    public record Holding(String account, String name, List<String> subjects) {
        public Holding {
            subjects = List.copyOf(subjects);
        }

        public static Holding of(String account, StreamConfig config) {
            return new Holding(account, config.name(), config.subjects());
        }

        /** Whether the two share the name or any subject, and so conflict. */
        public boolean overlaps(Holding other) {
            return account.equals(other.account)
                    && (name.equals(other.name) || StreamConfigRules.overlaps(subjects, other.subjects));
        }
    }
}
