package io.tidemark.gateway.sourcing;

import io.tidemark.stream.model.config.ConsumerConfig.DeliverPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.Start;
import io.tidemark.stream.model.config.StreamSource;

/**
 * How far a mirror or source has copied its origin, and so where a new consumer starts.
 *
 * @param next the first sequence that the copy lacks
 * @param newestNanos the timestamp of the newest copied message; 0 if unknown
 * @param sinceNanos earlier messages are not copied; 0 for no such limit
 */
record ResumePoint(StreamSource source, long next, long newestNanos, long sinceNanos) {
    Start start() {
        return at(next);
    }

    /** Includes the last copied message, whose timestamp shows whether the origin is still the same stream. */
    Start startWithLastCopied() {
        return at(newestNanos > 0 ? next - 1 : next);
    }

    /** Includes copied messages whose acks were lost, if timestamps can tell them from those of a recreated origin. */
    Start startWithUnacked() {
        return at(newestNanos > 0 ? source.startSequence() : next);
    }

    boolean hasCopiedAny() {
        return next > Math.max(1, source.startSequence());
    }

    private Start at(long sequence) {
        if (sequence <= 1 && sinceNanos != 0) {
            return new Start(DeliverPolicy.BY_START_TIME, 0, sinceNanos);
        }
        return sequence > 1
                ? new Start(DeliverPolicy.BY_START_SEQUENCE, sequence, 0)
                : new Start(DeliverPolicy.ALL, 0, 0);
    }
}
