package io.tidemark.stream.leader.consumer;

import io.tidemark.raft.UnavailableException;
import io.tidemark.stream.command.ConsumerProgress;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.leader.context.LazyView;
import io.tidemark.stream.leader.context.LeaderLog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the deliveries and settlements of a stream's consumers in the log, batching many into one entry. Owned by the
 * leader's thread.
 */
public final class ProgressLog {
    private static final int MAX_IN_FLIGHT = 4;
    private static final int MAX_PER_COMMAND = 2048;
    /** A dead letter is copied during apply and may be large, so it counts as this many acks. */
    private static final int LETTER_WEIGHT = 128;

    private static final long RETRY_NANOS = 100_000_000L;

    private final int stream;
    private final LeaderLog log;
    private final ServedConsumers consumers;
    private final LongSupplier nowNanos;
    /** Callbacks to run once no proposal is in flight. */
    private final List<Runnable> waits = new ArrayList<>();

    private int inFlight;
    private long nextAtNanos = Long.MIN_VALUE;
    private boolean isStopped;

    public ProgressLog(int stream, LeaderLog log, ServedConsumers consumers, LongSupplier nowNanos) {
        this.stream = stream;
        this.log = log;
        this.consumers = consumers;
        this.nowNanos = nowNanos;
    }

    /** Proposes the outstanding progress, unless too many proposals are in flight or one has just failed. */
    public void record(List<ConsumerService> served, long now) {
        if (hasRoom() && now >= nextAtNanos) {
            propose(served, now, () -> {});
        }
    }

    public boolean hasRoom() {
        return inFlight < MAX_IN_FLIGHT;
    }

    /** After a failure, nothing is proposed until this time. */
    public long nextAtNanos() {
        return nextAtNanos;
    }

    /** Returns false if there is nothing to record; otherwise {@code then} runs after the outcome is known. */
    public boolean propose(Collection<ConsumerService> services, long now, Runnable then) {
        List<Progress> progresses = new ArrayList<>();
        int room = MAX_PER_COMMAND;
        for (ConsumerService service : services) {
            if (room > 0 && service.hasProgress(now)) {
                Progress progress = service.takeProgress(room, now);
                room -= progress.size() + LETTER_WEIGHT * progress.deadLetters();
                progresses.add(progress);
            }
        }
        if (progresses.isEmpty()) {
            return false;
        }
        List<ConsumerProgress> commands = new ArrayList<>(progresses.size());
        progresses.forEach(progress -> commands.add(progress.command()));
        inFlight++;
        log.propose(new StreamCommand.RecordProgress(commands), (reply, failure) -> {
            recorded(progresses, reply, failure);
            then.run();
        });
        return true;
    }

    private void recorded(List<Progress> progresses, @Nullable StreamReply reply, @Nullable Throwable failure) {
        inFlight--;
        if (isStopped) {
            return;
        }
        long now = nowNanos.getAsLong();
        try (LazyView view = new LazyView(log, stream)) {
            for (int i = 0; i < progresses.size(); i++) {
                Progress progress = progresses.get(i);
                ConsumerService consumer = progress.consumer();
                if (reply instanceof StreamReply.Progressed progressed) {
                    consumer.recorded(progress, progressed.consumers().get(i), view, now);
                } else {
                    boolean certainlyNot =
                            failure instanceof UnavailableException unavailable && unavailable.certainlyNotProposed();
                    nextAtNanos = now + RETRY_NANOS;
                    consumer.failed(progress, certainlyNot, view, now);
                }
                consumers.ready(consumer);
            }
        }
        if (inFlight == 0) {
            runWaits();
        }
    }

    /** Whether no proposal is in flight. */
    public boolean isIdle() {
        return inFlight == 0;
    }

    /** Runs {@code then} once no proposal is in flight. */
    public void whenIdle(Runnable then) {
        waits.add(then);
    }

    private void runWaits() {
        List<Runnable> all = List.copyOf(waits);
        waits.clear();
        all.forEach(Runnable::run);
    }

    public void stop() {
        isStopped = true;
        runWaits();
    }
}
