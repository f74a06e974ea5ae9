package io.tidemark.stream.state.append;

import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamReply.Exceptional;
import java.util.BitSet;
import java.util.List;

/** Which of a frame's {@linkplain FrameOperation.Append#chains chains} have had a message refused. One command's. */
final class Chains {
    private final List<Integer> ofMessages;
    private final BitSet broken = new BitSet(0);
    private int exceptionsSeen;

    Chains(List<Integer> ofMessages) {
        this.ofMessages = ofMessages;
    }

    /** Whether a message must not be stored, by the exceptions among the frame's messages before it. */
    boolean isBroken(int index, List<Exceptional> exceptions) {
        if (ofMessages.isEmpty()) {
            return false;
        }
        while (exceptionsSeen < exceptions.size()) {
            Exceptional exception = exceptions.get(exceptionsSeen++);
            int chain = ofMessages.get(exception.index());
            if (chain > FrameOperation.Append.UNCHAINED && exception.isRefusal()) {
                broken.set(chain);
            }
        }
        int chain = ofMessages.get(index);
        return chain == FrameOperation.Append.BROKEN || broken.get(chain);
    }
}
