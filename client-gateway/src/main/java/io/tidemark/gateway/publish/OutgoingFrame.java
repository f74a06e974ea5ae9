package io.tidemark.gateway.publish;

import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A frame from when it is sealed until it is answered. Owned by the event loop. */
final class OutgoingFrame {
    final FrameAnswer answer;
    final int bytes;
    final long sealedAtNanos;
    FrameOperation operation;
    /** 0 until it is sent for the first time. */
    long number;

    /** Null until the stream has answered. The publishers get it once all earlier frames are answered. */
    @Nullable
    FrameOutcome outcome;

    boolean answered;

    /** Null unless a client's flush waits for the frame. */
    private @Nullable CompletableFuture<Void> awaited;

    OutgoingFrame(FrameOperation operation, FrameAnswer answer, int bytes, long sealedAtNanos) {
        this.operation = operation;
        this.answer = answer;
        this.bytes = bytes;
        this.sealedAtNanos = sealedAtNanos;
    }

    CompletableFuture<Void> whenAnswered() {
        if (awaited == null) {
            awaited = new CompletableFuture<>();
        }
        return awaited;
    }

    /** Marks the frame as answered. Waiting flushes continue in a later task, after the acks are written. */
    void answeredOn(LoopTasks tasks) {
        answered = true;
        CompletableFuture<Void> waiting = awaited;
        if (waiting != null) {
            tasks.execute(() -> waiting.complete(null));
        }
    }

    /** The frame's size if it carries one large message; otherwise 0. */
    int largeBytes() {
        return answer instanceof AppendAnswer messages && messages.isLarge() ? bytes : 0;
    }

    /** See {@link FrameChains}. */
    boolean hasChains() {
        return answer instanceof AppendAnswer messages && !messages.chains.isEmpty();
    }

    /** Assigns the frame's number and marks its chains, just before it is first sent. */
    void leavesAs(long newNumber) {
        number = newNumber;
        if (hasChains()) {
            operation = ((AppendAnswer) answer).chains.mark((FrameOperation.Append) operation);
        }
    }
}
