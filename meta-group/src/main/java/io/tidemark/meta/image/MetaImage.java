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
 * What should exist, as of one revision. Immutable; any thread.
 *
 * @param revision counts the meta group's changes, 0 before the first
 * @param clusterId empty before the cluster is founded
 * @param lastStreamNumber the highest number that was given to a stream
 * @param nodes by name: every node that belongs to the cluster
 * @param streams by short number
 * @param tombstones by stream id: what was deleted and isn't destroyed everywhere yet
 */
public record MetaImage(
        long revision,
        String clusterId,
        int featureLevel,
        int lastStreamNumber,
        Map<String, NodeEntry> nodes,
        Streams streams,
        Map<StreamId, Tombstone> tombstones) {
    public static final MetaImage EMPTY = new MetaImage(0, "", 0, 0, Map.of(), Streams.NONE, Map.of());

    public MetaImage(
            long revision,
            String clusterId,
            int featureLevel,
            int lastStreamNumber,
            Map<String, NodeEntry> nodes,
            Map<Integer, StreamAssignment> streams,
            Map<StreamId, Tombstone> tombstones) {
        this(revision, clusterId, featureLevel, lastStreamNumber, nodes, Streams.of(streams), tombstones);
    }

    /** The stream of that name in the account. */
    public Optional<StreamAssignment> stream(String account, String name) {
        return Optional.ofNullable(streams.of(account).get(name));
    }

    public Optional<StreamAssignment> stream(int number) {
        return Optional.ofNullable(streams.get(number));
    }

    /** True where there was a stream of that number. */
    public boolean isDeleted(int number) {
        return number <= lastStreamNumber && !streams.containsKey(number);
    }

    /** Whether the node belongs to the cluster with this very store. */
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
     * @param featureLevel what it says it knows
     * @param limits as they are configured there; what isn't configured can't be reserved up
     * @param tags in small letters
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

        /** A node that hasn't said what it can carry. */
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

        /** Whether it has all of these tags, and none of those with {@code !} in front, in whatever letters. */
        public boolean hasTags(List<String> wanted) {
            return wanted.stream().allMatch(this::hasTag);
        }

        /** See {@link #hasTags}. */
        public boolean hasTag(String wanted) {
            String tag = wanted.toLowerCase(Locale.ROOT);
            return tag.startsWith("!") ? !tags.contains(tag.substring(1)) : tags.contains(tag);
        }

        /** The same, voting or listening. */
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
     * A stream as wanted.
     *
     * @param number counted, never reused
     * @param group the Raft group that carries it
     * @param replicas who carries it, and which copies are being repaired
     * @param revision of the meta group's last change to the stream or one of its consumers
     * @param consumers by name
     * @param givenUp what updates took from it and its log may not have applied, by ascending revision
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
            List<ReleasedSubjects> givenUp) {
        public StreamAssignment {
            givenUp = List.copyOf(givenUp);
        }

        public List<PeerId> peers() {
            return replicas.peers();
        }

        /** Whether a new stream may live in the same group. */
        public boolean mayBeJoined(StreamConfig newcomer) {
            return peers().size() == newcomer.replicas()
                    && replicas.former() == null
                    && !replicas.isMoving()
                    && !replicas.hasLostMajority();
        }

        /** Each change names the meta group's revision that it makes. */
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
                    ReleasedSubjects.after(givenUp, config.subjects(), next.subjects(), atRevision));
        }

        public StreamAssignment with(DesiredConsumers next, long atRevision) {
            return new StreamAssignment(
                    id, number, group, replicas, account, config, createdAtNanos, atRevision, next, givenUp);
        }

        /** The same in another group. */
        public StreamAssignment in(GroupId other, Replicas next) {
            return new StreamAssignment(
                    id, number, other, next, account, config, createdAtNanos, revision, consumers, givenUp);
        }

        /** The revision is that of the replicas: it isn't one that the stream's log needs to know. */
        public StreamAssignment with(Replicas next) {
            return in(group, next);
        }

        /** The same once the stream's log has applied what was wanted at that revision. */
        public StreamAssignment applied(long wantedRevision) {
            List<ReleasedSubjects> left = givenUp.stream()
                    .filter(loss -> loss.revision() > wantedRevision)
                    .toList();
            return new StreamAssignment(
                    id, number, group, replicas, account, config, createdAtNanos, revision, consumers, left);
        }

        /** The revision of the last update that took subjects whose loss the log may not have applied; 0 for none. */
        public long givenUpAt() {
            return givenUp.isEmpty() ? 0 : givenUp.get(givenUp.size() - 1).revision();
        }

        /** What its log may still take messages for: what it has, and what it gave up and may not know of. */
        public Holding held() {
            List<String> subjects = new ArrayList<>(config.subjects());
            givenUp.forEach(loss -> subjects.addAll(loss.subjects()));
            return new Holding(account, config.name(), subjects);
        }
    }

    /**
     * What a group may still hold of a stream that isn't in it any more: it was deleted, or has a group of its own now.
     *
     * @param id the stream's; where it is not the only one of that stream, with the group behind it, see {@link #idIn}
     * @param held what it took in its account, for others to take over
     * @param remaining members that haven't reported the durable destruction of their data
     * @param replicas how many members there were; 1 where nobody knows, and all of them have to be gone
     */
    public record Tombstone(
            StreamId id, int number, GroupId group, Holding held, List<PeerId> remaining, int replicas) {
        public Tombstone {
            remaining = List.copyOf(remaining);
        }

        /** For the second tombstone of a stream: it was in two groups. */
        public static StreamId idIn(GroupId group, StreamId stream) {
            return new StreamId(stream.value() + "/" + group);
        }

        public boolean isOf(StreamId stream) {
            return id.equals(stream) || id.equals(idIn(group, stream));
        }

        /** The same once the peer has nothing of it any more. */
        public Tombstone without(PeerId peer) {
            List<PeerId> others =
                    remaining.stream().filter(other -> !other.equals(peer)).toList();
            return new Tombstone(id, number, group, held, others, replicas);
        }

        /** True once a majority of the members is gone: nothing is acknowledged under the old stream any more. */
        public boolean isStopped() {
            return replicas - remaining.size() > replicas / 2;
        }
    }

    /** What a stream has for itself in its account: a name, and the subjects whose messages it takes. */
    public record Holding(String account, String name, List<String> subjects) {
        public Holding {
            subjects = List.copyOf(subjects);
        }

        public static Holding of(String account, StreamConfig config) {
            return new Holding(account, config.name(), config.subjects());
        }

        /** Whether they have the name or any subject in common, so that only one of the two can have it. */
        public boolean overlaps(Holding other) {
            return account.equals(other.account)
                    && (name.equals(other.name) || StreamConfigRules.overlaps(subjects, other.subjects));
        }
    }
}
