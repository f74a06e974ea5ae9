package io.tidemark.meta.image;

import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.StreamPlacement;
import java.util.List;
import java.util.Optional;

/**
 * A change of one stream's peers that is under way, with what it takes to go back.
 *
 * <p>A move is diverted in two steps, because only the group knows who its members are at this moment. While {@code divertedTo}
 * is set, the group's leader begins no change of members, and reports once the image shows all changes that were made. Then
 * the move goes on from there.
 *
 * @param begunAtNanos since the epoch
 * @param originPeers who carried the stream before
 * @param originPlacement of the stream's config before
 * @param divertedTo the peers that are wanted now in the place of those that it was heading for; empty where there are none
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

    /** Why peers change. */
    public enum Cause {
        /** A node was removed or is evacuated: all streams of the group go along, and nobody can cancel it. */
        WHOLE_GROUP,
        /** Another number of replicas. */
        SCALE,
        /** Another placement, or a request to move. */
        RELOCATION,
        /** One peer of one stream is replaced. */
        PEER_REMOVAL
    }

    /**
     * What is asked for.
     *
     * @param leaving name of a node that is to carry the stream no longer; empty where none is named
     * @param tags that new peers must have, beyond those of the stream's config
     */
    public record Wish(Cause cause, String leaving, List<String> tags) {
        public Wish {
            tags = List.copyOf(tags);
        }

        public Wish(Cause cause, String leaving) {
            this(cause, leaving, List.of());
        }
    }

    public Move diverted(List<PeerId> peers) {
        return new Move(cause, begunAtNanos, originPeers, originPlacement, peers);
    }

    /** Why another change can't divert this one; empty where it can. The rules are those of nats-server. */
    public Optional<JetStreamApiError> refuse(Cause other) {
        if (cause == Cause.RELOCATION && (other == Cause.RELOCATION || other == Cause.SCALE)) {
            return Optional.of(JetStreamApiError.MOVE_IN_PROGRESS);
        }
        return other == Cause.RELOCATION
                ? Optional.of(JetStreamApiError.RECONFIGURATION_IN_PROGRESS)
                : Optional.empty();
    }
}
