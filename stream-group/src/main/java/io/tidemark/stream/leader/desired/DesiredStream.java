package io.tidemark.stream.leader.desired;

import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StreamConfig;

/**
 * A stream as the meta group wants it, as of one image.
 *
 * @param givenUpAt the revision of the last update that took subjects whose loss isn't reported as applied; 0 for none. The
 *     log gets a configuration of that revision or a later one, even where it holds this one already
 * @param metaRevision of the image
 */
public record DesiredStream(
        String streamId,
        String account,
        StreamConfig config,
        long createdAtNanos,
        DesiredConsumers consumers,
        long givenUpAt,
        long metaRevision) {
    /** The same, found unchanged in a later image. */
    public DesiredStream at(long laterRevision) {
        return new DesiredStream(streamId, account, config, createdAtNanos, consumers, givenUpAt, laterRevision);
    }
}
