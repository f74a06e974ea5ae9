package io.tidemark.meta.state;

import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.Replicas.Recovery;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.StreamPlacement;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** What becomes of a stream's replicas when a move begins, is diverted and goes on. Pure functions, called in apply. */
final class Moves {
    private Moves() {}

    /** The stream's replicas on their way to the command's peers, in the group that they form now. */
    static Replicas begun(StreamAssignment stream, MetaCommand.PlaceStream command, long timeNanos, long revision) {
        Replicas replicas = stream.replicas();
        Move present = replicas.move();
        if (present != null) {
            return replicas.during(present.diverted(command.peers()), revision);
        }
        Move.Cause cause = command.wish().cause();
        Move move = cause == Move.Cause.WHOLE_GROUP
                ? null
                : new Move(cause, timeNanos, stream.peers(), stream.config().placement(), List.of());
        return replicas.moved(command.peers(), revision).during(move, revision);
    }

    /**
     * Whether the peers of the stream's group have to stay: they have yet to copy another stream out of it. The replacement of a
     * lost peer doesn't wait for that.
     */
    static boolean isAwaited(MetaImage image, StreamAssignment stream) {
        return stream.peers().stream().allMatch(image::isMember)
                && image.streams().unsettled().stream()
                        .anyMatch(
                                other -> stream.group().equals(other.replicas().former()));
    }

    /** The replicas once a peer is lost. An evacuation that can't go on without its target turns back: nobody can cancel it. */
    static Replicas without(Replicas replicas, PeerId lost, long revision) {
        Replicas next = replicas.with(lost, Recovery.REMOVING, revision);
        if (replicas.move() != null || replicas.recovery().get(lost) != Recovery.JOINING || !next.hasLostMajority()) {
            return next;
        }
        List<PeerId> origin = replicas.holders().stream()
                .filter(peer -> {
                    Recovery phase = replicas.recovery().get(peer);
                    return phase != Recovery.JOINING && phase != Recovery.RETIRED;
                })
                .toList();
        return origin.size() != replicas.peers().size()
                ? next
                : next.during(new Move(Move.Cause.WHOLE_GROUP, 0, origin, StreamPlacement.ANYWHERE, origin), revision);
    }

    /**
     * The replicas of a diverted move that has halted, on their way to its new destination. Their phases are exact now: a
     * joining peer is no member of the group, and a retiring one is.
     */
    static Replicas resumed(MetaImage image, Replicas halted, long revision) {
        List<PeerId> peers = destination(image, halted);
        Replicas next = halted.moved(peers, revision);
        for (PeerId peer : next.holders()) {
            if (!peers.contains(peer) && halted.recovery().get(peer) == Recovery.JOINING) {
                next = next.with(peer, Recovery.RETIRED, revision);
            } else if (peers.contains(peer) && !image.isMember(peer)) {
                next = next.with(peer, Recovery.REMOVING, revision);
            }
        }
        return next.during(Objects.requireNonNull(halted.move()).diverted(List.of()), revision);
    }

    /**
     * Where a wanted store has left the cluster meanwhile, a peer that the move was heading for stays in its place. Where there
     * is none, the lost one is named: it is replaced as any lost peer is.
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
