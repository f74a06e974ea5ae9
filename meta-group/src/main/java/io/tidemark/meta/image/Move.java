package io.tidemark.meta.image;

import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.StreamPlacement;
import java.util.List;
import java.util.Optional;

/**
 * A change of one stream's peers that is in progress, with the information needed to revert it.
 *
 * <p>A move is diverted in two steps, because only the group knows its current members. While {@code divertedTo} is
 * set, the group's leader starts no membership change, and reports once the image shows all changes made so far. The
 * move then continues from that state.
 *
 * @param begunAtNanos since the epoch
 * @param originPeers the stream's peers before the move
 * @param originPlacement the placement in the stream's config before the move
 * @param divertedTo the new target peers, which replace the previous target; empty if the move isn't diverted
 */
public record Move(
        Cause cause,
        long begunAtNanos,
        List<PeerId> originPeers,
        StreamPlacement originPlacement,
        List<PeerId> divertedTo) {
    public Move {
        originPeers = List.copyOf(originPeers);
        divertedTo = List.copyOf(divertedTo);
    }

    /** The reason for a move. */
    public enum Cause {
        /**
         * A node was removed or is being evacuated. All streams of the group move together, and the move can't be
         * cancelled.
         */
        WHOLE_GROUP,
        /** The replica count changed. */
        SCALE,
        /** The placement changed, or a move was requested. */
        RELOCATION,
        /** One peer of one stream is replaced. */
        PEER_REMOVAL
    }

    /**
     * A request for a move.
     *
     * @param leaving name of a node that must no longer host the stream; empty for none
     * @param tags tags that new peers must have, in addition to those in the stream's config
     */
    public record MoveTarget(Cause cause, String leaving, List<String> tags) {
        public MoveTarget {
            tags = List.copyOf(tags);
        }

        public MoveTarget(Cause cause, String leaving) {
            this(cause, leaving, List.of());
        }
    }

    public Move diverted(List<PeerId> peers) {
        return new Move(cause, begunAtNanos, originPeers, originPlacement, peers);
    }

    /** Why another change can't divert this move; empty if it can. The rules are those of nats-server. */
    public Optional<JetStreamApiError> refuse(Cause other) {
        if (cause == Cause.RELOCATION && (other == Cause.RELOCATION || other == Cause.SCALE)) {
            return Optional.of(JetStreamApiError.MOVE_IN_PROGRESS);
        }
        return other == Cause.RELOCATION
                ? Optional.of(JetStreamApiError.RECONFIGURATION_IN_PROGRESS)
                : Optional.empty();
    }
}
