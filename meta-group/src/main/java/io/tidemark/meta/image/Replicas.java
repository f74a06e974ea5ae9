package io.tidemark.meta.image;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The peers that host a stream, and which of them are recovering a lost replica, joining or leaving.
 *
 * @param peers the desired members of the stream's group
 * @param initialMembers the members that bootstrapped the group, by the ids they had then; any other peer must be
 *     staged before it starts
 * @param recovery the current phase of each peer whose replica is lost, corrupt or being moved; peers that are leaving
 *     appear only here
 * @param revision of the meta group's last change to this record; a command based on it names the revision, and is
 *     rejected if that is outdated
 * @param former the group that the stream is leaving, whose data seeds the initial members; null once they have started
 * @param move null if no peers are changing, or if a whole group is moving and hasn't turned back
 */
public record Replicas(
        List<PeerId> peers,
        List<PeerId> initialMembers,
        Map<PeerId, Phase> recovery,
        long revision,
        @Nullable GroupId former,
        @Nullable Move move) {
    public Replicas {
        peers = List.copyOf(peers);
        initialMembers = List.copyOf(initialMembers);
        recovery = Collections.unmodifiableMap(new TreeMap<>(recovery));
    }

    /** The phases of a replica's recovery or move, in order. A phase is left once its result is durable. */
    public enum Phase {
        /** The group's leader must remove the peer from the Raft configuration. */
        REMOVING,
        /** The peer is removed and must drop its data; only the peer itself may finish this phase. */
        REMOVED,
        /** The peer must start empty, and the leader must add it and catch it up. */
        STAGING,
        /** A new peer: it starts empty, and the leader adds it and catches it up. */
        JOINING,
        /** No longer a peer: the leader must remove it once the new peers have joined. */
        RETIRING,
        /** The peer is removed and must drop its data. */
        RETIRED,
        /**
         * The group continues without the peer, which no longer counts towards its majority. If the peer's node is
         * still in the cluster, it drops its data and joins again.
         */
        EXCLUDED;

        /** Null after the last phase. */
        public @Nullable Phase next() {
            return switch (this) {
                case REMOVING -> REMOVED;
                case REMOVED -> STAGING;
                case RETIRING -> RETIRED;
                case EXCLUDED -> JOINING;
                case STAGING, JOINING, RETIRED -> null;
            };
        }
    }

    /** The replicas of a group that is to be bootstrapped. */
    public static Replicas bootstrap(List<PeerId> peers, long revision) {
        return new Replicas(peers, peers, Map.of(), revision, null, null);
    }

    /** The replicas of a new group on the same peers, for a stream that is split off from the group {@code leaving}. */
    public Replicas splitFrom(GroupId leaving, long atRevision) {
        return new Replicas(peers, peers, Map.of(), atRevision, leaving, null);
    }

    /**
     * A copy for after all initial members have started from the stream's seed. Members that are leaving may not have
     * started, and no longer count as initial members, so that the group can't start empty.
     */
    public Replicas settled() {
        List<PeerId> begun = initialMembers.stream()
                .filter(peer -> !recovery.containsKey(peer))
                .toList();
        return new Replicas(peers, begun, recovery, revision, null, move);
    }

    /** A copy in which the peer, if it is an initial member, is the first leader. */
    public Replicas ledFirstBy(PeerId leader) {
        List<PeerId> ordered = initialMembers.stream()
                .sorted(Comparator.comparing(peer -> !peer.equals(leader)))
                .toList();
        return new Replicas(peers, ordered, recovery, revision, former, move);
    }

    /**
     * A copy in which no peer may bootstrap the group any more: an initial member that returns without its replica has
     * lost the seed too.
     */
    public Replicas withoutInitialMembers() {
        return new Replicas(peers, List.of(), recovery, revision, former, move);
    }

    /**
     * Whether a peer other than the initial members has joined the group. From then on, an initial member without data
     * must not bootstrap the group again: the initial members may form a majority by themselves, and may have started
     * from a seed that no longer exists.
     */
    public boolean hasAddedMembers() {
        return peers.stream().anyMatch(peer -> !initialMembers.contains(peer) && !recovery.containsKey(peer));
    }

    /** A peer that is leaving still helps to bootstrap the group, because the others may have no quorum without it. */
    public boolean isInitialMember(PeerId peer) {
        return initialMembers.contains(peer) && isSound(peer);
    }

    /** Whether the peer creates its replica as an initial member if it has none. */
    public boolean mayBootstrap(PeerId peer) {
        return isInitialMember(peer) && (former != null || !hasAddedMembers());
    }

    /** Whether the peer's replica is being recovered or moved. */
    public boolean isRecovering(PeerId peer) {
        return recovery.containsKey(peer);
    }

    /** Whether the peer has lost its replica and hasn't caught up again yet. */
    public boolean isUnderRepair(PeerId peer) {
        Phase phase = recovery.get(peer);
        return phase == Phase.REMOVING || phase == Phase.REMOVED || phase == Phase.STAGING || phase == Phase.EXCLUDED;
    }

    /** The members that the group should have now, excluding replicas that are to be dropped. */
    public List<PeerId> members() {
        return peers.stream()
                .filter(peer -> switch (recovery.getOrDefault(peer, Phase.STAGING)) {
                    case STAGING, JOINING -> true;
                    case REMOVING, REMOVED, RETIRING, RETIRED, EXCLUDED -> false;
                })
                .toList();
    }

    /** True if fewer than a majority of the replicas are left, so that the acknowledged state can't be determined. */
    public boolean hasLostMajority() {
        return !hasMajority(this::isSound);
    }

    /** Whether the peer holds a replica that counts towards the majority. */
    public boolean isSound(PeerId peer) {
        Phase phase = recovery.get(peer);
        return phase == Phase.RETIRING || phase == null && peers.contains(peer);
    }

    /** The peers of which a majority is needed, including those that have lost their replica. */
    public List<PeerId> voters() {
        return holders().stream()
                .filter(peer -> {
                    Phase phase = recovery.get(peer);
                    return phase != Phase.JOINING && phase != Phase.RETIRED && phase != Phase.EXCLUDED;
                })
                .toList();
    }

    /** Whether a majority of the {@link #voters} meets the condition. */
    public boolean hasMajority(Predicate<PeerId> condition) {
        List<PeerId> voters = voters();
        return 2 * voters.stream().filter(condition).count() > voters.size();
    }

    /**
     * The replicas after a recovery, which abandons any move. The replica count stays, so other peers are listed as
     * excluded.
     *
     * @param members the voters that the group continues with; at most the replica count
     */
    public Replicas recovered(List<PeerId> members, long atRevision) {
        List<PeerId> next = new ArrayList<>(members);
        TreeMap<PeerId, Phase> phases = new TreeMap<>();
        for (PeerId peer : destination()) {
            if (next.size() < destination().size() && !next.contains(peer)) {
                next.add(peer);
                phases.put(peer, Phase.EXCLUDED);
            }
        }
        holders().stream().filter(peer -> !next.contains(peer)).forEach(peer -> phases.put(peer, Phase.RETIRING));
        return new Replicas(next, initialMembers, phases, atRevision, former, null);
    }

    /** All peers that may hold a replica, desired or not. */
    public List<PeerId> holders() {
        List<PeerId> holders = new ArrayList<>(peers);
        recovery.keySet().stream().filter(peer -> !peers.contains(peer)).forEach(holders::add);
        return holders;
    }

    /** Whether peers are joining or leaving, or a removed peer has yet to drop its replica. */
    public boolean isMoving() {
        return areMembersChanging() || recovery.containsValue(Phase.RETIRED);
    }

    /** Whether peers are joining or leaving. A removed peer doesn't count, because it may be down forever. */
    public boolean areMembersChanging() {
        return isDiverted() || recovery.containsValue(Phase.JOINING) || recovery.containsValue(Phase.RETIRING);
    }

    /** Whether the group's leader must halt the move; see {@link Move}. */
    public boolean isDiverted() {
        return move != null && !move.divertedTo().isEmpty();
    }

    /** The peers after the move has finished. */
    public List<PeerId> destination() {
        return move != null && isDiverted() ? move.divertedTo() : peers;
    }

    /** A copy that is part of the given move; the move is cleared if it has finished. */
    public Replicas during(@Nullable Move present, long atRevision) {
        Replicas next = new Replicas(peers, initialMembers, recovery, atRevision, former, present);
        return next.areMembersChanging()
                ? next
                : new Replicas(peers, initialMembers, recovery, atRevision, former, null);
    }

    /** A copy with other peers; new ones join before old ones leave. */
    public Replicas moved(List<PeerId> next, long atRevision) {
        TreeMap<PeerId, Phase> phases = new TreeMap<>();
        for (PeerId peer : next) {
            Phase phase = recovery.get(peer);
            if (!peers.contains(peer) && phase != Phase.RETIRING) {
                phases.put(peer, Phase.JOINING);
            } else if (phase != null && phase != Phase.RETIRING) {
                phases.put(peer, phase);
            }
        }
        for (PeerId peer : holders()) {
            if (!next.contains(peer)) {
                phases.put(peer, recovery.get(peer) == Phase.RETIRED ? Phase.RETIRED : Phase.RETIRING);
            }
        }
        return new Replicas(next, initialMembers, phases, atRevision, former, move);
    }

    /**
     * Why the peer's corrupt replica can't be discarded now; empty if it can. It can only if a majority keeps its
     * replicas and can agree on the change without the corrupt one.
     *
     * @param seen the revision of the replicas that the report is based on; a report about a replica that has since
     *     been replaced is void
     */
    public Optional<String> refuseRepair(PeerId peer, long seen) {
        Phase phase = recovery.get(peer);
        if (!peers.contains(peer) || seen != revision || phase == Phase.REMOVING || phase == Phase.REMOVED) {
            return Optional.of("the replicas have changed since");
        }
        if (areMembersChanging()) {
            return Optional.of("the stream is being moved");
        }
        Replicas without = with(peer, Phase.REMOVING, seen);
        if (without.hasLostMajority()) {
            return Optional.of("no majority of the stream's copies would be left");
        }
        return peers.stream().filter(without::isRecovering).count() > 1
                ? Optional.of("another copy of the stream is being repaired")
                : Optional.empty();
    }

    public Replicas with(PeerId peer, @Nullable Phase phase, long atRevision) {
        TreeMap<PeerId, Phase> next = new TreeMap<>(recovery);
        if (phase == null) {
            next.remove(peer);
        } else {
            next.put(peer, phase);
        }
        return new Replicas(peers, initialMembers, next, atRevision, former, move).during(move, atRevision);
    }

    /** A copy in which the node's new, empty incarnation replaces the old one. */
    public Replicas replaced(PeerId old, PeerId successor, long atRevision) {
        List<PeerId> next =
                peers.stream().map(peer -> peer.equals(old) ? successor : peer).toList();
        return new Replicas(next, initialMembers, recovery, atRevision, former, move)
                .with(old, null, atRevision)
                .with(successor, recovery.get(old) == Phase.EXCLUDED ? Phase.JOINING : Phase.STAGING, atRevision);
    }
}
