package io.tidemark.stream.state.content;

import io.tidemark.storage.Reads;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.state.table.BlockInfo;
import io.tidemark.stream.state.table.Totals;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether messages exist, caching the last block. Suits a command that looks up many adjacent sequences; the
 * command must not remove messages in between.
 */
final class MessageLookup {
    private final StreamContent content;
    private final Reads reads;
    private @Nullable BlockInfo last;

    MessageLookup(StreamContent content, Reads reads) {
        this.content = content;
        this.reads = reads;
    }

    boolean holds(long sequence) {
        Totals totals = content.totals;
        if (totals.messages == 0 || sequence < totals.firstSequence || sequence > totals.lastSequence) {
            return false;
        }
        if (!totals.hasGaps() || sequence == totals.firstSequence) {
            return true;
        }
        BlockInfo info = last;
        if (info == null || sequence < info.firstSequence() || sequence > info.lastSequence()) {
            info = content.blocks.holding(reads, sequence);
            last = info;
        }
        return info != null && info.isAlive(sequence);
    }

    /** Whether the sequence has been assigned, even if the message was since removed. */
    boolean hasBegun(long sequence) {
        return sequence <= content.totals.lastSequence;
    }

    /** Returns null if the message does not exist. */
    @Nullable
    StoredMessage find(long sequence) {
        return holds(sequence) ? content.blocks.find(reads, sequence) : null;
    }
}
