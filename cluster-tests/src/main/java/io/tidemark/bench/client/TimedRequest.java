package io.tidemark.bench.client;

import io.tidemark.bench.check.CheckFailed;
import io.tidemark.bench.wire.Activity;
import io.tidemark.bench.wire.Connection;
import io.tidemark.bench.wire.Message;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import org.HdrHistogram.Histogram;

/**
 * Repeats a sequence of requests in rounds while other activities run, and records how long each round takes. Fails if
 * a request is rejected.
 */
public final class TimedRequest implements Activity {
    /** @param messageId empty for none */
    public record Step(String subject, String messageId, String body) {
        public Step(String subject, String body) {
            this(subject, "", body);
        }
    }

    private final Connection connection;
    private final String name;
    private final byte[] inbox;
    private final long gapNanos;
    private final IntFunction<List<Step>> stepsOf;
    private final Histogram latencies = Figures.newHistogram();
    /** The remaining steps of the round; the first is in flight. */
    private final ArrayDeque<Step> steps = new ArrayDeque<>();

    private long begunAtNanos;
    private int rounds;

    /** @param gap the minimum time between the starts of two rounds */
    public TimedRequest(Connection connection, String name, Duration gap, IntFunction<List<Step>> stepsOf) {
        this.connection = connection;
        this.name = name;
        this.stepsOf = stepsOf;
        gapNanos = gap.toNanos();
        begunAtNanos = System.nanoTime();
        String own = "_INBOX." + UUID.randomUUID();
        inbox = Connection.ascii(own);
        connection.subscribe(own, this::take);
    }

    public static long rounds(List<TimedRequest> chores) {
        long sum = 0;
        for (TimedRequest chore : chores) {
            sum += chore.rounds;
        }
        return sum;
    }

    /** The latencies of whole rounds. */
    public Histogram latencies() {
        return latencies;
    }

    @Override
    public void turn() {
        if (steps.isEmpty() && System.nanoTime() - begunAtNanos >= gapNanos) {
            begunAtNanos = System.nanoTime();
            steps.addAll(stepsOf.apply(rounds));
            send(steps.element());
        }
    }

    private void send(Step step) {
        byte[] subject = Connection.ascii(step.subject);
        byte[] body = Connection.ascii(step.body);
        if (step.messageId.isEmpty()) {
            connection.publish(subject, inbox, -1, body, body.length);
        } else {
            byte[] headers = Connection.ascii("NATS/1.0\r\nNats-Msg-Id: " + step.messageId + "\r\n\r\n");
            connection.publishWithHeaders(subject, inbox, -1, headers, body, body.length);
        }
    }

    private void take(Message answer) {
        Step step = steps.remove();
        if (answer.payloadBytes() == 0 || new Reply(answer.payload()).failed()) {
            throw new CheckFailed(step.subject + ": " + answer.headers() + answer.payload());
        }
        if (steps.isEmpty()) {
            rounds++;
            latencies.recordValue(System.nanoTime() - begunAtNanos);
        } else {
            send(steps.element());
        }
    }

    @Override
    public boolean done() {
        return true;
    }

    @Override
    public String progress() {
        return name + ": " + rounds + " rounds";
    }
}
