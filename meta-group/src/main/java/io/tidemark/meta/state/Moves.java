package io.tidemark.meta.state;

import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.Replicas.Phase;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.StreamPlacement;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Computes a stream's replicas when a move starts, is diverted or resumes. Pure functions, called in apply. */
final class Moves {
    private Moves() {}

    /** The stream's replicas at the start of a move to the command's peers, within their current group. */
    static Replicas begun(StreamAssignment stream, MetaCommand.PlaceStream command, long timeNanos, long revision) {
        Replicas replicas = stream.replicas();
        Move present = replicas.move();
        if (present != null) {
            return replicas.during(present.diverted(command.peers()), revision);
        }
        Move.Cause cause = command.target().cause();
        Move move = cause == Move.Cause.WHOLE_GROUP
                ? null
                : new Move(cause, timeNanos, stream.peers(), stream.config().placement(), List.of());
        return replicas.moved(command.peers(), revision).during(move, revision);
    }

    /**
     * Whether the peers of the stream's group must stay because they have yet to copy another stream out of it.
     * Replacing a lost peer doesn't wait for that.
     */
    static boolean isAwaited(MetaImage image, StreamAssignment stream) {
        return stream.peers().stream().allMatch(image::isMember)
                && image.streams().unsettled().stream()
                        .anyMatch(
                                other -> stream.group().equals(other.replicas().former()));
    }

    /**
     * The replicas after a peer is lost. An evacuation that can't continue without its target turns back, because it
     * can't be cancelled.
     */
    static Replicas without(Replicas replicas, PeerId lost, long revision) {
        if (replicas.recovery().get(lost) == Phase.EXCLUDED) {
            return replicas;
        }
        Replicas next = replicas.with(lost, Phase.REMOVING, revision);
        if (replicas.move() != null || replicas.recovery().get(lost) != Phase.JOINING || !next.hasLostMajority()) {
            return next;
        }
        List<PeerId> origin = replicas.voters();
        return origin.size() != replicas.peers().size()
                ? next
                : next.during(new Move(Move.Cause.WHOLE_GROUP, 0, origin, StreamPlacement.ANYWHERE, origin), revision);
    }

    /**
     * The replicas of a diverted move that has halted, now heading for its new destination. The phases are exact at
     * this point: a joining peer isn't a member of the group, and a retiring peer is.
     */
    static Replicas resumed(MetaImage image, Replicas halted, long revision) {
        List<PeerId> peers = destination(image, halted);
        Replicas next = halted.moved(peers, revision);
        for (PeerId peer : next.holders()) {
            if (!peers.contains(peer) && halted.recovery().get(peer) == Phase.JOINING) {
                next = next.with(peer, Phase.RETIRED, revision);
            } else if (peers.contains(peer) && !image.isMember(peer)) {
                next = next.with(peer, Phase.REMOVING, revision);
            }
        }
        return next.during(Objects.requireNonNull(halted.move()).diverted(List.of()), revision);
    }

    /**
     * If a desired store has left the cluster in the meantime, a peer from the move's previous target takes its place.
     * If there is none, the lost store stays listed and is replaced like any lost peer.
     */
    private static List<PeerId> destination(MetaImage image, Replicas halted) {
        List<PeerId> wanted = halted.destination();
        return Stream.concat(wanted.stream(), halted.peers().stream())
                .distinct()
                .sorted(Comparator.comparing(peer -> !image.isMember(peer)))
                .limit(wanted.size())
                .toList();
    }
}
