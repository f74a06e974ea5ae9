package io.tidemark.gateway.publish;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.model.message.MessageBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One event loop's open frame for one stream, and the publishers that wait for room. Owned by the loop. */
final class StreamAppender {
    /** While this many frames are in flight, the open frame keeps filling. */
    private static final int EAGER_FRAMES = 4;

    private static final int FULL_FRAME_BYTES = 256 << 10;
    private static final int MIN_CAPACITY = 512;
    private static final int MAX_CAPACITY = FULL_FRAME_BYTES + (64 << 10);
    private static final long MAX_HELD_BYTES = 8 << 20;
    private static final long MAX_SILENT_BYTES = 512 << 10;
    private static final long PAUSE_BYTES = 4 << 20;
    private static final long RESUME_BYTES = 2 << 20;
    /**
     * A stream without progress for this long counts as stalled: its publishers are no longer paused, and excess
     * messages are rejected.
     */
    private static final long SILENT_NANOS = 2_000_000_000L;

    private final FrameSender sender;
    private final LoopTasks tasks;
    private final HeapBudget.Share memory;
    private final HeapBudget.Meter meter;
    private final List<Runnable> paused = new ArrayList<>();
    private MessageBlock.@Nullable Builder open;
    private @Nullable AppendAnswer answer;
    private int capacity = MIN_CAPACITY;
    private boolean watching;

    StreamAppender(Function<Runnable, FrameSender> sender, LoopTasks tasks, HeapBudget.Share memory) {
        this.sender = sender.apply(this::progress);
        this.tasks = tasks;
        this.memory = memory;
        this.meter = memory.meter();
    }

    /** A message for a stream; {@code attempt} is the number of times it has been routed before. */
    record Appended(String subject, String reply, Bytes headers, Bytes payload, int attempt) {}

    /**
     * Whether a message of this size fits. Stalled streams get a lower limit, which leaves the memory to the others.
     */
    boolean hasRoom(int bytes) {
        if (bytes > LargeMessages.LARGE_BYTES) {
            return sender.silentNanos() <= LargeMessages.BASE_TIME.toNanos()
                    && memory.heldBytes() + bytes <= memory.maxBytes();
        }
        long max = 2 * MAX_HELD_BYTES;
        if (isSilent()) {
            max = memory.isHalfFull() ? MAX_SILENT_BYTES : MAX_HELD_BYTES;
        }
        return heldBytes() - sender.largeBytes() + bytes <= max && !memory.isFull();
    }

    /** True if publishers should wait for {@link #whenRoom}. */
    boolean isFilling() {
        return heldBytes() > PAUSE_BYTES && !isSilent();
    }

    /** Calls {@code resume} when the backlog drains or the stream turns out to be stalled. */
    void whenRoom(Runnable resume) {
        paused.add(resume);
        watchSilence();
    }

    private void watchSilence() {
        if (!watching) {
            watching = true;
            tasks.schedule(this::checkSilence, SILENT_NANOS / 2);
        }
    }

    private void checkSilence() {
        watching = false;
        progress();
        if (!paused.isEmpty()) {
            watchSilence();
        }
    }

    boolean isIdle() {
        return open == null && paused.isEmpty() && sender.isIdle();
    }

    /** Whether a frame is open. It is sent on {@link #flush}, when it is full, or when an earlier frame is answered. */
    boolean isOpen() {
        return open != null;
    }

    void open(AppendAnswer newAnswer) {
        open = new MessageBlock.Builder(capacity);
        answer = newAnswer;
    }

    /** Sends a large message in a frame of its own, after the messages added so far. */
    void addAlone(AppendAnswer newAnswer, Appended message) {
        if (open != null) {
            seal();
        }
        open = new MessageBlock.Builder(
                message.headers.size() + message.payload.size() + 3 * message.subject.length() + MIN_CAPACITY);
        newAnswer.markLarge();
        answer = newAnswer;
        add(message);
    }

    /** Adds the message to the open frame. */
    void add(Appended message) {
        MessageBlock.Builder builder = Objects.requireNonNull(open);
        builder.add(Bytes.utf8(message.subject), message.headers, message.payload);
        Objects.requireNonNull(answer).expect(message.reply, message.attempt);
        if (builder.size() >= FULL_FRAME_BYTES) {
            seal();
        }
        meter.holds(heldBytes());
    }

    /** Sends the open frame, unless enough frames are in flight or it must wait for the outcome of its chains. */
    void flush() {
        if (answer != null && sender.inFlight() < EAGER_FRAMES && (answer.chains.isEmpty() || !sender.awaitsChains())) {
            seal();
        }
    }

    /** Sends the open frame. Completes once the stream has answered it and all earlier ones. */
    CompletableFuture<?> answered() {
        if (open != null) {
            seal();
        }
        return sender.answered();
    }

    /** Sends the operation after the messages added so far. */
    void submit(FrameOperation operation, FrameAnswer waiting) {
        if (open != null) {
            seal();
        }
        sender.send(new OutgoingFrame(operation, waiting, 0, tasks.nanoTime()));
    }

    private void seal() {
        MessageBlock.Builder builder = Objects.requireNonNull(open);
        AppendAnswer waiting = Objects.requireNonNull(answer);
        open = null;
        answer = null;
        capacity = Math.max(MIN_CAPACITY, Math.min(MAX_CAPACITY, builder.size() + builder.size() / 4));
        MessageBlock block = builder.build();
        waiting.sealed(block);
        sender.send(new OutgoingFrame(
                new FrameOperation.Append(block), waiting, block.bytes().size(), tasks.nanoTime()));
    }

    private void progress() {
        flush();
        meter.holds(heldBytes());
        if (!paused.isEmpty() && (heldBytes() < RESUME_BYTES || isSilent())) {
            List<Runnable> resumed = List.copyOf(paused);
            paused.clear();
            resumed.forEach(Runnable::run);
        }
    }

    private boolean isSilent() {
        return sender.silentNanos() > SILENT_NANOS;
    }

    private long heldBytes() {
        return sender.heldBytes() + (open == null ? 0 : open.size());
    }
}
