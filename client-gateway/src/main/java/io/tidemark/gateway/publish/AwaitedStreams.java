package io.tidemark.gateway.publish;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.publish.StreamAppender.Appended;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.StreamCreator;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.stream.model.Rejected;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds one event loop's messages while a template creates their stream. Later messages on the same subject wait too,
 * even if the stream is already known, so the order is kept. Owned by the loop.
 */
final class AwaitedStreams {
    private static final long PAUSE_BYTES = 4 << 20;
    private static final long MAX_BYTES = 64 << 20;
    private static final int PAUSE_SUBJECTS = 64;

    /** What a held message costs besides its bytes. */
    private static final int OVERHEAD_BYTES = 200;

    private final Supplier<StreamCreator> creator;
    private final LoopTasks tasks;
    private final HeapBudget.Share memory;
    private final HeapBudget.Meter meter;
    private final Outlet outlet;
    private final Map<Key, Line> lines = new HashMap<>();
    private final List<Runnable> paused = new ArrayList<>();
    private long bytes;

    /** The part of {@link #bytes} in large messages, which have their own budget. */
    private long largeBytes;

    /** Takes the messages that have waited. */
    interface Outlet {
        /** {@code refusal} is null if the message should be routed again. */
        void release(StreamTarget waitedFor, RouteCache account, Appended message, @Nullable Rejected refusal);
    }

    private record Key(String account, String subject) {}

    /** The messages of one subject. Those that a closed stream has sent back are older than the others. */
    private record Line(List<Appended> returned, List<Appended> fresh, CompletableFuture<RouteCache> released) {}

    AwaitedStreams(Supplier<StreamCreator> creator, LoopTasks tasks, HeapBudget.Share memory, Outlet outlet) {
        this.creator = creator;
        this.tasks = tasks;
        this.memory = memory;
        this.meter = memory.meter();
        this.outlet = outlet;
    }

    /** Hot path. */
    boolean holds(RouteCache account, String subject) {
        return !lines.isEmpty() && lines.containsKey(new Key(account.account(), subject));
    }

    boolean hasRoom() {
        return bytes - largeBytes < MAX_BYTES && !memory.isFull();
    }

    /** True if publishers should wait for {@link #whenRoom}. */
    boolean isFilling() {
        return bytes > PAUSE_BYTES || lines.size() > PAUSE_SUBJECTS;
    }

    void whenRoom(Runnable resume) {
        paused.add(resume);
    }

    /** Holds a message for a template, or for a subject that {@link #holds} others. */
    void add(StreamTarget target, RouteCache account, Appended message) {
        line(target, account, message, 0).fresh.add(message);
    }

    /** Holds a message that a closed or deleted stream has refused, until this node knows that the stream is gone. */
    void returned(StreamTarget gone, boolean isClosed, RouteCache account, Appended message) {
        line(gone, account, message, isClosed ? gone.number() : 0).returned.add(message);
    }

    private Line line(StreamTarget target, RouteCache account, Appended message, int closed) {
        bytes += sizeOf(message);
        largeBytes += largeSizeOf(message);
        meter.holds(bytes);
        return lines.computeIfAbsent(new Key(account.account(), message.subject()), key -> {
            creator.get()
                    .streamFor(key.account, target.isTemplate() ? target.name() : "", key.subject, closed)
                    .thenAccept(refusal -> tasks.execute(() -> release(key, target, account, refusal.orElse(null))));
            return new Line(new ArrayList<>(), new ArrayList<>(), new CompletableFuture<>());
        });
    }

    private void release(Key key, StreamTarget target, RouteCache account, @Nullable Rejected refusal) {
        Line line = Objects.requireNonNull(lines.remove(key));
        for (List<Appended> messages : List.of(line.returned, line.fresh)) {
            for (Appended message : messages) {
                bytes -= sizeOf(message);
                largeBytes -= largeSizeOf(message);
                outlet.release(target, account, message, refusal);
            }
        }
        meter.holds(bytes);
        line.released.complete(account);
        if (!isFilling()) {
            List<Runnable> resumed = List.copyOf(paused);
            paused.clear();
            resumed.forEach(Runnable::run);
        }
    }

    /** Completes once the messages that are held now have left, with the result of {@code then} for each subject. */
    CompletableFuture<?> released(BiFunction<RouteCache, String, CompletableFuture<?>> then) {
        return CompletableFuture.allOf(lines.entrySet().stream()
                .map(each ->
                        each.getValue().released.thenCompose(account -> then.apply(account, each.getKey().subject)))
                .toArray(CompletableFuture[]::new));
    }

    private static long sizeOf(Appended message) {
        return OVERHEAD_BYTES
                + message.subject().length()
                + message.headers().size()
                + (long) message.payload().size();
    }

    private static long largeSizeOf(Appended message) {
        return message.payload().size() > LargeMessages.LARGE_BYTES ? sizeOf(message) : 0;
    }
}
