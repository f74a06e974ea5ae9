package io.tidemark.meta;

import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.StreamId;
import java.util.Optional;
import java.util.Set;

/**
 * Detects commands that change a stream without a running majority. The meta leader refuses them, because the stream
 * would apply them long after the client was told of a failure.
 */
final class OfflineStreams {
    private OfflineStreams() {}

    /** @param live names of the reachable nodes */
    static boolean isChanged(MetaImage image, Set<String> live, MetaCommand command) {
        if (command instanceof MetaCommand.DeleteTemplate delete) {
            return image.streams().ofTemplate(delete.account(), delete.name()).values().stream()
                    .anyMatch(stream -> isChanged(image, live, new MetaCommand.DeleteStream(stream.id())));
        }
        Replicas replicas = changedStream(command)
                .flatMap(image::stream)
                .map(StreamAssignment::replicas)
                .orElse(null);
        if (replicas == null) {
            return false;
        }
        // A deletion needs no leader, only a majority that is gone or can stop.
        return command instanceof MetaCommand.DeleteStream
                ? !replicas.hasMajority(peer -> live.contains(peer.node()) || !image.isMember(peer))
                : isOffline(replicas, live);
    }

    static boolean isOffline(Replicas replicas, Set<String> live) {
        return !replicas.hasMajority(peer -> live.contains(peer.node()) && replicas.isSound(peer));
    }

    /** An evacuation and the deletion of a consumer succeed without the stream, and take effect when it returns. */
    private static Optional<StreamId> changedStream(MetaCommand command) {
        if (command instanceof MetaCommand.UpdateStream update) {
            return Optional.of(update.id());
        }
        if (command instanceof MetaCommand.PlaceStream place && place.target().cause() != Move.Cause.WHOLE_GROUP) {
            return Optional.of(place.id());
        }
        if (command instanceof MetaCommand.CancelMove cancel) {
            return Optional.of(cancel.id());
        }
        if (command instanceof MetaCommand.PutConsumer put) {
            return Optional.of(put.stream());
        }
        return command instanceof MetaCommand.DeleteStream delete ? Optional.of(delete.id()) : Optional.empty();
    }
}
