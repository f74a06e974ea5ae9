package io.tidemark.stream.state.append;

import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamReply.MessageOutcome;
import java.util.BitSet;
import java.util.List;

/**
 * Tracks which of a frame's {@linkplain FrameOperation.Append#chains chains} have had a message refused. One instance
 * per command.
 */
final class Chains {
    private final List<Integer> ofMessages;
    private final BitSet broken = new BitSet(0);
    private int exceptionsSeen;

    Chains(List<Integer> ofMessages) {
        this.ofMessages = ofMessages;
    }

    /** Whether a message must be refused because an earlier message of its chain was refused. */
    boolean isBroken(int index, List<MessageOutcome> exceptions) {
        if (ofMessages.isEmpty()) {
            return false;
        }
        while (exceptionsSeen < exceptions.size()) {
            MessageOutcome exception = exceptions.get(exceptionsSeen++);
            int chain = ofMessages.get(exception.index());
            if (chain > FrameOperation.Append.UNCHAINED && exception.isRefusal()) {
                broken.set(chain);
            }
        }
        int chain = ofMessages.get(index);
        return chain == FrameOperation.Append.BROKEN || broken.get(chain);
    }
}
