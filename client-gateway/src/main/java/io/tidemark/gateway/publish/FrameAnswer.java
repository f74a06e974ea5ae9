package io.tidemark.gateway.publish;

import io.tidemark.stream.command.StreamReply.FrameOutcome;

/** Receives a frame's outcome, once. */
interface FrameAnswer {
    void applied(FrameOutcome outcome);

    /** It will never be known whether the frame was applied. */
    void unknown();

    /** The stream no longer exists. */
    void streamGone();

    /** Called before the outcome if an attempt stayed unanswered, so that the frame may have been applied. */
    default void mayBeApplied() {}
}
