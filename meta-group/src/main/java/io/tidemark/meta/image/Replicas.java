package io.tidemark.meta.image;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Who carries a stream, which of them have lost their copy, and who is on the way in or out.
 *
 * @param peers the members that its group should have
 * @param initialMembers the members that formed it, by the ids they had then: nobody else may start without being staged
 * @param recovery the peers whose copy is lost or damaged or being moved, and how far that is; those that are to leave stand
 *     here alone
 * @param revision of the meta group's last change to any of this: who acts on it names it, and is refused where it is
 *     another by then
 * @param former the group that the stream is leaving: the founders begin with what that one holds of it; null once they have
 * @param move null where no peers change, or those of a whole group do and haven't turned back
 */
public record Replicas(
        List<PeerId> peers,
        List<PeerId> initialMembers,
        Map<PeerId, Recovery> recovery,
        long revision,
        @Nullable GroupId former,
        @Nullable Move move) {
    public Replicas {
        peers = List.copyOf(peers);
        initialMembers = List.copyOf(initialMembers);
        recovery = Collections.unmodifiableMap(new TreeMap<>(recovery));
    }

    /** The steps of a repair, in their order. Each is left once what it waits for is durable. */
    public enum Recovery {
        /** The group's leader is to take the peer out of the configuration. */
        REMOVING,
        /** It is out: the peer is to drop what it has, and nobody else may end this step. */
        REMOVED,
        /** The peer is to start empty, and the leader to take it in and fill it. */
        STAGING,
        /** A new peer: it starts empty, and the leader takes it in and fills it. */
        JOINING,
        /** No peer any more: the leader is to take it out, once the new ones are in. */
        RETIRING,
        /** It is out: it is to drop what it has. */
        RETIRED;

        /** Null behind the last. */
        public @Nullable Recovery next() {
            return switch (this) {
                case REMOVING -> REMOVED;
                case REMOVED -> STAGING;
                case RETIRING -> RETIRED;
                case STAGING, JOINING, RETIRED -> null;
            };
        }
    }

    /** A group that is to be formed. */
    public static Replicas bootstrap(List<PeerId> peers, long revision) {
        return new Replicas(peers, peers, Map.of(), revision, null, null);
    }

    /** A group of the same peers that is to be formed with a stream of this one, which is the {@code former} one. */
    public Replicas apart(GroupId leaving, long atRevision) {
        return new Replicas(peers, peers, Map.of(), atRevision, leaving, null);
    }

    /**
     * The same once all founders have begun with what their stream brought along. Those that are on their way out may not
     * have, and don't begin any more: the group doesn't begin with nothing.
     */
    public Replicas settled() {
        List<PeerId> begun = initialMembers.stream()
                .filter(peer -> !recovery.containsKey(peer))
                .toList();
        return new Replicas(peers, begun, recovery, revision, null, move);
    }

    /** The same when nobody may form the group any more: a founder that comes without its copy has lost the seed, too. */
    public Replicas withoutInitialMembers() {
        return new Replicas(peers, List.of(), recovery, revision, former, move);
    }

    /**
     * Whether the group has taken in a peer that didn't form it. A founder that holds nothing must not form it again then: the
     * founders may be a majority by themselves, and may have begun with a seed that is gone.
     */
    public boolean hasTakenIn() {
        return peers.stream().anyMatch(peer -> !initialMembers.contains(peer) && !recovery.containsKey(peer));
    }

    /** Whether the peer's copy is being repaired or moved. */
    public boolean isRecovering(PeerId peer) {
        return recovery.containsKey(peer);
    }

    /** Whether the peer has lost its copy, and isn't filled again yet. */
    public boolean isUnderRepair(PeerId peer) {
        Recovery phase = recovery.get(peer);
        return phase == Recovery.REMOVING || phase == Recovery.REMOVED || phase == Recovery.STAGING;
    }

    /** The members that the group should have now: a copy that is to be dropped must not count. */
    public List<PeerId> members() {
        return peers.stream()
                .filter(peer -> switch (recovery.getOrDefault(peer, Recovery.STAGING)) {
                    case STAGING, JOINING -> true;
                    case REMOVING, REMOVED, RETIRING, RETIRED -> false;
                })
                .toList();
    }

    /** True where fewer copies than a majority are left: nobody could say what was acknowledged. */
    public boolean hasLostMajority() {
        int sound = 0;
        int all = 0;
        for (PeerId peer : holders()) {
            Recovery phase = recovery.get(peer);
            boolean isPart = phase != Recovery.JOINING && phase != Recovery.RETIRED;
            all += isPart ? 1 : 0;
            sound += phase == null || phase == Recovery.RETIRING ? 1 : 0;
        }
        return 2 * sound <= all;
    }

    /** Everybody who may have a copy, wanted or not. */
    public List<PeerId> holders() {
        List<PeerId> holders = new ArrayList<>(peers);
        recovery.keySet().stream().filter(peer -> !peers.contains(peer)).forEach(holders::add);
        return holders;
    }

    /** Whether peers are on their way in or out, or one that is out has yet to drop its copy. */
    public boolean isMoving() {
        return areMembersChanging() || recovery.containsValue(Recovery.RETIRED);
    }

    /** Whether peers are on their way in or out. One that is out doesn't count: it may be away for ever. */
    public boolean areMembersChanging() {
        return isDiverted() || recovery.containsValue(Recovery.JOINING) || recovery.containsValue(Recovery.RETIRING);
    }

    /** Whether the group's leader is to halt the move: see {@link Move}. */
    public boolean isDiverted() {
        return move != null && !move.divertedTo().isEmpty();
    }

    /** The peers once the move is over. */
    public List<PeerId> destination() {
        return move != null && isDiverted() ? move.divertedTo() : peers;
    }

    /** The same as part of that move, which is forgotten where it is over. */
    public Replicas during(@Nullable Move present, long atRevision) {
        Replicas next = new Replicas(peers, initialMembers, recovery, atRevision, former, present);
        return next.areMembersChanging()
                ? next
                : new Replicas(peers, initialMembers, recovery, atRevision, former, null);
    }

    /** With other peers: new ones come in before old ones go. */
    public Replicas moved(List<PeerId> next, long atRevision) {
        TreeMap<PeerId, Recovery> phases = new TreeMap<>();
        for (PeerId peer : next) {
            Recovery phase = recovery.get(peer);
            if (!peers.contains(peer) && phase != Recovery.RETIRING) {
                phases.put(peer, Recovery.JOINING);
            } else if (phase != null && phase != Recovery.RETIRING) {
                phases.put(peer, phase);
            }
        }
        for (PeerId peer : holders()) {
            if (!next.contains(peer)) {
                phases.put(peer, recovery.get(peer) == Recovery.RETIRED ? Recovery.RETIRED : Recovery.RETIRING);
            }
        }
        return new Replicas(next, initialMembers, phases, atRevision, former, move);
    }

    /**
     * Why the peer's damaged copy can't be given up now; empty where it may. It may only where a majority keeps its
     * copies, and those can agree on it without the damaged one.
     *
     * @param seen the revision of the replicas that the report was made from: damage of a copy that has been replaced since
     *     is none
     */
    public Optional<String> refuseRepair(PeerId peer, long seen) {
        Recovery phase = recovery.get(peer);
        if (!peers.contains(peer) || seen != revision || phase == Recovery.REMOVING || phase == Recovery.REMOVED) {
            return Optional.of("the replicas have changed since");
        }
        if (areMembersChanging()) {
            return Optional.of("the stream is being moved");
        }
        Replicas without = with(peer, Recovery.REMOVING, seen);
        if (without.hasLostMajority()) {
            return Optional.of("no majority of the stream's copies would be left");
        }
        return peers.stream().filter(without::isRecovering).count() > 1
                ? Optional.of("another copy of the stream is being repaired")
                : Optional.empty();
    }

    public Replicas with(PeerId peer, @Nullable Recovery phase, long atRevision) {
        TreeMap<PeerId, Recovery> next = new TreeMap<>(recovery);
        if (phase == null) {
            next.remove(peer);
        } else {
            next.put(peer, phase);
        }
        return new Replicas(peers, initialMembers, next, atRevision, former, move).during(move, atRevision);
    }

    /** With the node's new incarnation, which has nothing, in the place of the old one. */
    public Replicas replaced(PeerId old, PeerId successor, long atRevision) {
        List<PeerId> next =
                peers.stream().map(peer -> peer.equals(old) ? successor : peer).toList();
        return new Replicas(next, initialMembers, recovery, atRevision, former, move)
                .with(old, null, atRevision)
                .with(successor, Recovery.STAGING, atRevision);
    }
}
