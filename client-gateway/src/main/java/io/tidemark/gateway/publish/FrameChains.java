package io.tidemark.gateway.publish;

import io.tidemark.stream.command.FrameOperation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which messages of a frame belong to batches that fail at their first rejection. Within a frame, the stream
 * enforces this. The next frame with such messages waits for the outcome, and then marks which of its chains are
 * broken. Owned by the loop.
 */
final class FrameChains {
    /** Indexed by message, up to the last message that has a chain. */
    private final List<@Nullable Chain> chains = new ArrayList<>();

    /** The messages of one batch, across frames. */
    static final class Chain {
        private boolean isBroken;
    }

    void add(int index, Chain chain) {
        while (chains.size() < index) {
            chains.add(null);
        }
        chains.add(chain);
    }

    boolean isEmpty() {
        return chains.isEmpty();
    }

    /**
     * Breaks the chain of a message that wasn't stored or whose outcome is unknown. Returns false if it has no chain.
     */
    boolean breakAt(int index) {
        Chain chain = at(index);
        if (chain != null) {
            chain.isBroken = true;
        }
        return chain != null;
    }

    /** Returns the append, marked with the current state of its chains. */
    FrameOperation.Append mark(FrameOperation.Append append) {
        Map<Chain, Integer> numbers = new HashMap<>();
        List<Integer> marks = new ArrayList<>();
        for (int index = 0; index < append.block().count(); index++) {
            Chain chain = at(index);
            if (chain == null) {
                marks.add(FrameOperation.Append.UNCHAINED);
            } else if (chain.isBroken) {
                marks.add(FrameOperation.Append.BROKEN);
            } else {
                marks.add(numbers.computeIfAbsent(chain, next -> numbers.size() + 1));
            }
        }
        return new FrameOperation.Append(append.block(), append.knowsFeatures(), append.tooMany(), marks);
    }

    private @Nullable Chain at(int index) {
        return index < chains.size() ? chains.get(index) : null;
    }
}
