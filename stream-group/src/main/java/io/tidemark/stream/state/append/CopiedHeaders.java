package io.tidemark.stream.state.append;

import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.header.PublishHeaders;

/** What the headers of a message that another stream has judged still ask of the stream that gets a copy of it. */
final class CopiedHeaders {
    private CopiedHeaders() {}

    /** A source's message counts, and rolls up where this stream permits that. */
    static PublishHeaders sourced(StreamContent content, MessageBlock.Walk message) {
        PublishHeaders headers = PublishHeaders.of(message);
        if (headers.rollup != null
                && content.follows(ApplyVersion.FORMAT_6)
                && !PublishValidator.permitsRollups(content.config)) {
            headers.rollup = null;
        }
        return headers;
    }

    /**
     * A message that keeps its sequence holds its sum already. In a mirror it rolls up where that is permitted. A backup
     * holds only what roll-ups have left, and its schedules go on.
     */
    static PublishHeaders placed(StreamContent content, MessageBlock.Walk message, long nowNanos) {
        if (!content.follows(ApplyVersion.FORMAT_6)) {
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
