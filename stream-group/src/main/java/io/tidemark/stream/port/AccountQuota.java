package io.tidemark.stream.port;

import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.message.MessageBlock;
import org.jspecify.annotations.Nullable;

/**
 * The remaining storage quota of the streams' accounts. A leader checks it before proposing messages, so it must be
 * cheap and never block. Thread-safe.
 */
@FunctionalInterface
public interface AccountQuota {
    AccountQuota UNLIMITED = (stream, messages) -> null;

    /** Reserves room for as many of the messages as fit, starting with the first; null if the account has no limit. */
    @Nullable
    Claim claim(int stream, MessageBlock messages);

    /**
     * The same for dead letters. Queued dead letters don't count against the quota here, or they would block each other
     * from being delivered.
     */
    default @Nullable Claim claimDeadLetters(int stream, MessageBlock messages) {
        return claim(stream, messages);
    }

    /** How many bytes the stream's schedules may publish; {@link Long#MAX_VALUE} if unlimited. */
    default long roomForSchedules(int stream) {
        return Long.MAX_VALUE;
    }

    /** A reservation of room. */
    interface Claim {
        /** How many of the messages fit. */
        int count();

        /** The error for the messages that don't fit. */
        default JetStreamApiError refusal() {
            return JetStreamApiError.ACCOUNT_RESOURCES_EXCEEDED;
        }

        /** Releases the reservation once the messages are stored or never will be. */
        void release();
    }
}
