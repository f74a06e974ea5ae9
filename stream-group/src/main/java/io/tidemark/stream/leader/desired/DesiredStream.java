package io.tidemark.stream.leader.desired;

import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StreamConfig;

/**
 * The desired state of a stream, as of one meta image.
 *
 * @param givenUpAt the revision of the last update that released subjects and isn't yet reported as applied; 0 for
 *     none. The log gets a config of that revision or a later one, even if it already holds the same config
 * @param metaRevision the revision of the image
 */
public record DesiredStream(
        String streamId,
        String account,
        StreamConfig config,
        long createdAtNanos,
        DesiredConsumers consumers,
        long givenUpAt,
        long metaRevision) {
    /** The same state, confirmed as unchanged in a later image. */
    public DesiredStream at(long laterRevision) {
        return new DesiredStream(streamId, account, config, createdAtNanos, consumers, givenUpAt, laterRevision);
    }
}
