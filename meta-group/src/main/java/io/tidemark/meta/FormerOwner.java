package io.tidemark.meta;

import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.Holding;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.MetaImage.Tombstone;
import io.tidemark.meta.image.StreamId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A stream that a command deleted, or that previously owned a name or subject which the command took over.
 *
 * @param lostAt for a live stream, the revision of the last update that released the subject; 0 for a deleted stream
 */
record FormerOwner(StreamId id, long lostAt) {
    /** The former owners for an accepted command, according to the image. */
    static List<FormerOwner> all(MetaImage image, MetaCommand accepted, MetaReply reply) {
        MetaCommand command = accepted.unwrapped();
        if (command instanceof MetaCommand.DeleteStream delete) {
            return image.tombstones().values().stream()
                    .filter(tombstone -> tombstone.isOf(delete.id()))
                    .map(tombstone -> new FormerOwner(tombstone.id(), 0))
                    .toList();
        }
        if (command instanceof MetaCommand.DeleteTemplate delete) {
            // The name of each of its streams begins with the template's.
            return image.tombstones().values().stream()
                    .filter(tombstone -> tombstone.held().account().equals(delete.account())
                            && tombstone.held().name().startsWith(delete.name() + "_"))
                    .map(tombstone -> new FormerOwner(tombstone.id(), 0))
                    .toList();
        }
        if (command instanceof MetaCommand.CreateStream create) {
            // The stream itself may be deleted by now, but it took nothing over from itself.
            return of(image, Holding.of(create.account(), create.config())).stream()
                    .filter(owner -> !owner.id().equals(create.id()))
                    .toList();
        }
        if (command instanceof MetaCommand.UpdateStream update && reply instanceof MetaReply.Put put) {
            Optional<StreamAssignment> stream = image.stream(put.stream());
            return stream.map(found -> of(image, Holding.of(found.account(), update.config())))
                    .orElse(List.of());
        }
        return List.of();
    }

    private static List<FormerOwner> of(MetaImage image, Holding taken) {
        List<FormerOwner> owners = new ArrayList<>();
        for (Tombstone tombstone : image.tombstones().values()) {
            if (tombstone.held().overlaps(taken)) {
                owners.add(new FormerOwner(tombstone.id(), 0));
            }
        }
        for (StreamAssignment stream : image.streams().unsettled()) {
            stream.released().stream()
                    .filter(loss -> !stream.config().name().equals(taken.name()))
                    .filter(loss ->
                            new Holding(stream.account(), stream.config().name(), loss.subjects()).overlaps(taken))
                    .reduce((earlier, later) -> later)
                    .ifPresent(loss -> owners.add(new FormerOwner(stream.id(), loss.revision())));
        }
        return owners;
    }

    /** Whether, according to the image, the stream may still acknowledge messages for the name or subjects it lost. */
    boolean mayStillTake(MetaImage image) {
        Tombstone tombstone = image.tombstones().get(id);
        return tombstone != null
                ? !tombstone.isStopped()
                : image.stream(id).stream()
                        .flatMap(stream -> stream.released().stream())
                        .anyMatch(loss -> loss.revision() <= lostAt);
    }
}
