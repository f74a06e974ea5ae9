package io.tidemark.stream.state.append;

import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.header.PublishHeaders;

/** Selects the publish headers that still take effect when a message is copied from another stream or a backup. */
final class CopiedHeaders {
    private CopiedHeaders() {}

    /** A sourced message increments counters, and rolls up only if this stream permits rollups. */
    static PublishHeaders sourced(StreamContent content, MessageBlock.Walk message) {
        PublishHeaders headers = PublishHeaders.of(message);
        if (headers.rollup != null
                && content.appliesAtLeast(ApplyVersion.FORMAT_6)
                && !PublishValidator.permitsRollups(content.config)) {
            headers.rollup = null;
        }
        return headers;
    }

    /**
     * A message that keeps its sequence already contains its counter total. In a mirror, rollups apply if permitted. In
     * a restore, rollups are ignored because the backup already reflects them, and schedules stay active.
     */
    static PublishHeaders placed(StreamContent content, MessageBlock.Walk message, long nowNanos) {
        if (!content.appliesAtLeast(ApplyVersion.FORMAT_6)) {
            return placedUpToFormat5(content.config, message);
        }
        PublishHeaders headers = PublishHeaders.of(message);
        if (headers != PublishHeaders.NONE) {
            boolean isRestored = content.config.isBeingRestored();
            headers.counter = null;
            headers.scheduler = null;
            if (isRestored || !PublishValidator.permitsRollups(content.config)) {
                headers.rollup = null;
            }
            if (!isRestored || Schedules.next(content, headers, nowNanos) == 0) {
                headers.schedule = null;
            }
        }
        return headers;
    }

    private static PublishHeaders placedUpToFormat5(StreamConfig config, MessageBlock.Walk message) {
        if (!config.permissions().allowMessageTtl() && config.duplicateWindowNanos() == 0) {
            return PublishHeaders.NONE;
        }
        PublishHeaders headers = PublishHeaders.of(message);
        if (headers != PublishHeaders.NONE) {
            headers.rollup = null;
            headers.counter = null;
            headers.schedule = null;
        }
        return headers;
    }
}
