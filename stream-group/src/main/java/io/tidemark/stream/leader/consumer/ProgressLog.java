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

/** Has the log record what a stream's consumers have delivered and settled, many in one entry. Owned by the leader's thread. */
public final class ProgressLog {
    private static final int MAX_IN_FLIGHT = 4;
    private static final int MAX_PER_COMMAND = 2048;
    /** A dead letter is copied in apply, and may be large: it counts as so many acks. */
    private static final int LETTER_WEIGHT = 128;

    private static final long RETRY_NANOS = 100_000_000L;

    private final int stream;
    private final LeaderLog log;
    private final ServedConsumers consumers;
    private final LongSupplier nowNanos;
    /** Run once nothing is on its way to the log. */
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

    /** Proposes what there is, unless the log has enough to do, or has failed just now. */
    public void record(List<ConsumerService> served, long now) {
        if (hasRoom() && now >= nextAtNanos) {
            propose(served, now, () -> {});
        }
    }

    public boolean hasRoom() {
        return inFlight < MAX_IN_FLIGHT;
    }

    /** After a failure the log is left alone until then. */
    public long nextAtNanos() {
        return nextAtNanos;
    }

    /** Returns false where there is nothing to record; otherwise what comes then runs after the outcome. */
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

    /** Nothing is on its way to the log. */
    public boolean isIdle() {
        return inFlight == 0;
    }

    /** Runs {@code then} once that is so. */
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
