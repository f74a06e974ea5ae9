package io.tidemark.gateway.publish;

import io.tidemark.stream.StreamClient;
import io.tidemark.stream.command.FrameOperation.Nothing;
import io.tidemark.stream.command.ProposerId;
import io.tidemark.stream.command.StreamCommand.Frame;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.model.JetStreamApiError;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends one event loop's frames to one stream. Frames are applied in order and at most once, even across leader
 * changes.
 *
 * <p>A frame is numbered when it is first sent, and resent under the same number until it is answered. After any
 * failure, nothing new is sent until all outstanding requests have completed; sending then restarts at the first
 * unanswered frame. A frame past its deadline is resent empty under its number, and whichever version is applied first
 * decides the outcome. If the stream has forgotten the proposer, or doesn't respond for a long time, the proposer is
 * abandoned with all frames sent under it.
 *
 * <p>A frame with a large message is the only one in flight, and the time that it may take counts against no deadline.
 *
 * <p>Publishers get the outcomes in frame order, although a new leader may answer a later frame first. Owned by the
 * event loop.
 */
final class FrameSender {
    static final int WINDOW = 64;

    private static final Duration ASK_DEADLINE = Duration.ofSeconds(5);
    private static final long FRAME_DEADLINE_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long GIVE_UP_NANOS = Duration.ofSeconds(60).toNanos();
    private static final long OPEN_NANOS = Duration.ofMinutes(10).toNanos();
    private static final long IDLE_NANOS = Duration.ofMinutes(5).toNanos();
    private static final long FIRST_BACKOFF_NANOS = Duration.ofMillis(20).toNanos();
    private static final long MAX_BACKOFF_NANOS = Duration.ofMillis(500).toNanos();

    private final int stream;
    private final StreamClient client;
    private final LoopTasks tasks;
    private final Supplier<ProposerId> proposers;
    private final Runnable onProgress;
    private final Deque<OutgoingFrame> sent = new ArrayDeque<>();
    private final Deque<OutgoingFrame> waiting = new ArrayDeque<>();

    private ProposerId proposer;
    private long openUntilNanos;
    /** The log's time, as of the last refusal to open a proposer. */
    private long logTimeNanos;

    private long nextNumber = 1;
    /**
     * True once the proposer's first frame was answered. Until then, a second frame could be rejected as from an
     * unknown proposer.
     */
    private boolean opened;

    /** True if one of the unanswered frames may have been sent more than once. */
    private boolean wasResent;

    private int outstanding;
    private boolean retrying;
    private boolean resendScheduled;
    private long backoffNanos = FIRST_BACKOFF_NANOS;
    private long usedAtNanos;
    private long progressAtNanos;
    private long heldBytes;
    private long largeBytes;

    /** Deadlines count from this time at the earliest. It is in the future while a large message may still take time. */
    private long busyUntilNanos;

    /** {@code onProgress} is called when a frame was answered. */
    FrameSender(int stream, StreamClient client, LoopTasks tasks, Supplier<ProposerId> proposers, Runnable onProgress) {
        this.stream = stream;
        this.client = client;
        this.tasks = tasks;
        this.proposers = proposers;
        this.onProgress = onProgress;
        this.proposer = proposers.get();
        this.openUntilNanos = tasks.wallNanos() + OPEN_NANOS;
        this.usedAtNanos = tasks.nanoTime();
        this.progressAtNanos = usedAtNanos;
        this.busyUntilNanos = usedAtNanos;
    }

    /** The number of frames that aren't answered yet. */
    int inFlight() {
        return sent.size() + waiting.size();
    }

    /** Completes once the newest frame is answered, and the publishers have got their acks. */
    CompletableFuture<?> answered() {
        OutgoingFrame last = waiting.isEmpty() ? sent.peekLast() : waiting.getLast();
        return last == null ? CompletableFuture.completedFuture(null) : last.whenAnswered();
    }

    /** The total size of the unanswered frames. */
    long heldBytes() {
        return heldBytes;
    }

    /** The part of {@link #heldBytes} that large messages take. */
    long largeBytes() {
        return largeBytes;
    }

    /** How long frames have been waiting without progress; 0 if none are waiting. */
    long silentNanos() {
        return hasNone() ? 0 : ageNanos(progressAtNanos, tasks.nanoTime());
    }

    boolean isIdle() {
        return hasNone() && outstanding == 0 && tasks.nanoTime() - usedAtNanos > IDLE_NANOS;
    }

    void send(OutgoingFrame frame) {
        long now = tasks.nanoTime();
        if (hasNone()) {
            if (now - usedAtNanos > IDLE_NANOS) {
                newProposer();
            }
            progressAtNanos = now;
        }
        usedAtNanos = now;
        waiting.addLast(frame);
        heldBytes += frame.bytes;
        largeBytes += frame.largeBytes();
        pump();
    }

    private void pump() {
        while (!retrying && sent.size() < (opened ? WINDOW : 1) && !waiting.isEmpty()) {
            if (waiting.getFirst().hasChains() && awaitsChains() || awaitsLarge()) {
                return;
            }
            OutgoingFrame frame = waiting.removeFirst();
            if (frame.largeBytes() > 0) {
                busyUntilNanos =
                        tasks.nanoTime() + LargeMessages.extraTime(frame.bytes).toNanos();
            }
            frame.leavesAs(nextNumber++);
            sent.addLast(frame);
            ask(frame);
        }
    }

    /** Small frames overtake large ones at the leader, and a frame that is applied out of order must be sent again. */
    private boolean awaitsLarge() {
        return largeBytes > 0
                && !sent.isEmpty()
                && (sent.getFirst().largeBytes() > 0 || waiting.getFirst().largeBytes() > 0);
    }

    private long ageNanos(long sinceNanos, long now) {
        return Math.max(0, Math.min(now - sinceNanos, now - busyUntilNanos));
    }

    /** Whether a frame with {@link FrameChains} is sent and not answered. */
    boolean awaitsChains() {
        return sent.stream().anyMatch(OutgoingFrame::hasChains);
    }

    private boolean hasNone() {
        return sent.isEmpty() && waiting.isEmpty();
    }

    private void ask(OutgoingFrame frame) {
        outstanding++;
        ProposerId as = proposer;
        Frame command = new Frame(as, frame.number, WINDOW, openUntilNanos, frame.operation);
        Duration deadline = frame.largeBytes() == 0
                ? ASK_DEADLINE
                : Duration.ofNanos(FRAME_DEADLINE_NANOS + Math.max(0, busyUntilNanos - tasks.nanoTime()));
        client.ask(new StreamRequest.Submit(stream, command), deadline)
                .whenComplete((response, failure) ->
                        tasks.execute(() -> answered(frame, as, failure == null ? response : null)));
    }

    /** {@code response} is null if the request failed. */
    private void answered(OutgoingFrame frame, ProposerId as, @Nullable StreamResponse response) {
        outstanding--;
        if (as.equals(proposer) && !frame.answered && frame.outcome == null) {
            if (response instanceof StreamResponse.Replied replied) {
                replied(frame, replied.reply());
            } else if (response instanceof StreamResponse.Refused refused) {
                done(frame, new FrameOutcome.Declined(refused.reason()));
            } else {
                retrying = true;
            }
        }
        if (retrying && outstanding == 0 && !resendScheduled) {
            resendScheduled = true;
            tasks.schedule(this::resend, backoffNanos);
            backoffNanos = Math.min(MAX_BACKOFF_NANOS, backoffNanos * 2);
        }
        pump();
    }

    private void replied(OutgoingFrame frame, StreamReply reply) {
        if (reply instanceof StreamReply.FrameApplied applied) {
            opened = true;
            done(frame, applied.outcome());
        } else if (reply instanceof StreamReply.Refused refused) {
            done(frame, new FrameOutcome.Declined(refused.reason()));
        } else if (reply instanceof StreamReply.FrameGap gap && gap.expectedNumber() >= firstNumber()) {
            retrying = true;
        } else if (opened && (reply instanceof StreamReply.FrameGap || reply instanceof StreamReply.UnknownProposer)) {
            forgotten(frame);
        } else if (reply instanceof StreamReply.UnknownStream) {
            gone(frame);
        } else if (reply instanceof StreamReply.UnknownProposer unknown) {
            unknownProposer(frame, unknown.logTimeNanos());
        } else {
            giveUpSent();
        }
    }

    /**
     * If this node's clock lags far behind the log's, the first frame arrives too late to open its proposer. Unless it
     * was sent twice, the frame was certainly not applied, so it is retried under a new proposer.
     */
    private void unknownProposer(OutgoingFrame frame, long timeNanos) {
        logTimeNanos = timeNanos;
        if (wasResent || timeNanos <= openUntilNanos) {
            giveUpSent();
            return;
        }
        newProposer();
        nextNumber = frame.number + 1;
        ask(frame);
    }

    /**
     * The stream has forgotten frames that it had applied, for example in a recovery. A lone frame that was sent once
     * was certainly not applied, so it is retried under a new proposer.
     */
    private void forgotten(OutgoingFrame frame) {
        if (wasResent || sent.size() > 1 || frame.hasChains()) {
            giveUpSent();
            return;
        }
        newProposer();
        frame.leavesAs(nextNumber++);
        ask(frame);
    }

    /** The number of the first unanswered frame that was sent. One must exist. */
    private long firstNumber() {
        return sent.getFirst().number;
    }

    private void done(OutgoingFrame frame, FrameOutcome outcome) {
        backoffNanos = FIRST_BACKOFF_NANOS;
        progressAtNanos = tasks.nanoTime();
        frame.outcome = outcome;
        if (frame.largeBytes() > 0) {
            busyUntilNanos = progressAtNanos;
        }
        while (!sent.isEmpty() && sent.getFirst().outcome != null) {
            OutgoingFrame first = sent.getFirst();
            remove(first);
            first.answer.applied(Objects.requireNonNull(first.outcome));
        }
        wasResent &= !sent.isEmpty();
        onProgress.run();
    }

    /** Gives the frame's publishers its outcome, or calls {@code withoutOutcome} if it has none. */
    private void finish(OutgoingFrame frame, Consumer<FrameAnswer> withoutOutcome) {
        remove(frame);
        if (frame.outcome != null) {
            frame.answer.applied(frame.outcome);
        } else {
            withoutOutcome.accept(frame.answer);
        }
    }

    private void remove(OutgoingFrame frame) {
        frame.answeredOn(tasks);
        heldBytes -= frame.bytes;
        largeBytes -= frame.largeBytes();
        if (!sent.remove(frame)) {
            waiting.remove(frame);
        }
    }

    private void resend() {
        resendScheduled = false;
        retrying = false;
        long now = tasks.nanoTime();
        if (!sent.isEmpty() && ageNanos(sent.getFirst().sealedAtNanos, now) > GIVE_UP_NANOS) {
            giveUpSent();
        }
        for (OutgoingFrame frame : sent) {
            if (frame.outcome != null) {
                continue;
            }
            if (isLate(frame, now)) {
                frame.operation = new Nothing(JetStreamApiError.SYSTEM_UNAVAILABLE.rejected());
            }
            wasResent = true;
            frame.answer.mayBeApplied();
            ask(frame);
        }
        while (!waiting.isEmpty() && isLate(waiting.getFirst(), now)) {
            OutgoingFrame frame = waiting.getFirst();
            remove(frame);
            frame.answer.applied(new FrameOutcome.Declined(JetStreamApiError.SYSTEM_UNAVAILABLE.rejected()));
        }
        pump();
        onProgress.run();
    }

    private boolean isLate(OutgoingFrame frame, long now) {
        return ageNanos(frame.sealedAtNanos, now) > FRAME_DEADLINE_NANOS;
    }

    /**
     * Abandons the proposer. Unanswered frames already sent get an unknown outcome and are never resent; waiting frames
     * use a new proposer.
     */
    private void giveUpSent() {
        for (OutgoingFrame frame : List.copyOf(sent)) {
            finish(frame, FrameAnswer::unknown);
        }
        retrying = false;
        newProposer();
        onProgress.run();
    }

    private void gone(OutgoingFrame refused) {
        // Frames are applied in order, so those after a frame that was never applied weren't either.
        sent.stream()
                .filter(frame -> wasResent || frame.number < refused.number)
                .forEach(frame -> frame.answer.mayBeApplied());
        List<OutgoingFrame> all = new ArrayList<>(sent);
        all.addAll(waiting);
        for (OutgoingFrame frame : all) {
            finish(frame, FrameAnswer::streamGone);
        }
        retrying = false;
        newProposer();
        onProgress.run();
    }

    /**
     * If the log's time is ahead of this clock, the deadline counts from the log's time. Otherwise no proposer could
     * open until this clock caught up.
     */
    private void newProposer() {
        proposer = proposers.get();
        openUntilNanos = Math.max(tasks.wallNanos(), logTimeNanos) + OPEN_NANOS;
        nextNumber = 1;
        opened = false;
        wasResent = false;
    }
}
