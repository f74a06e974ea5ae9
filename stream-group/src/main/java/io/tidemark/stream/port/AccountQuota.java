package io.tidemark.stream.port;

import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.message.MessageBlock;
import org.jspecify.annotations.Nullable;

/**
 * What the accounts of streams may still store. A leader asks before it proposes messages, so it must cost little and never
 * block. Any thread.
 */
@FunctionalInterface
public interface AccountQuota {
    AccountQuota UNLIMITED = (stream, messages) -> null;

    /** Sets room aside for as many of the messages as there is, from the first on; null where the account has no limit. */
    @Nullable
    Claim claim(int stream, MessageBlock messages);

    /** The same for dead letters. Those that wait aren't counted against them: they would keep each other from arriving. */
    default @Nullable Claim claimDeadLetters(int stream, MessageBlock messages) {
        return claim(stream, messages);
    }

    /** How many bytes the stream's schedules may publish; {@link Long#MAX_VALUE} for any number. */
    default long roomForSchedules(int stream) {
        return Long.MAX_VALUE;
    }

    /** Room that was set aside. */
    interface Claim {
        /** For how many of the messages. */
        int count();

        /** Why the others aren't stored. */
        default JetStreamApiError refusal() {
            return JetStreamApiError.ACCOUNT_RESOURCES_EXCEEDED;
        }

        /** They are stored, or never will be. */
        void release();
    }
}
