package io.tidemark.bench.scenario;

import io.tidemark.bench.check.CheckFailed;
import io.tidemark.bench.client.AllOf;
import io.tidemark.bench.client.Api;
import io.tidemark.bench.client.Backlog;
import io.tidemark.bench.client.Figures;
import io.tidemark.bench.client.Reply;
import io.tidemark.bench.client.Run;
import io.tidemark.bench.client.TimedRequest;
import io.tidemark.bench.wire.Activity;
import io.tidemark.bench.wire.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Downloads a stream's backup as fast as the server sends it, and discards it. */
public final class Backup implements Activity {
    private static final String CHUNKS = "_INBOX.backup.chunks";
    private static final String ANSWER = "_INBOX.backup.answer";

    private long bytes;
    private boolean isOver;

    public Backup(Connection connection, String stream) {
        connection.subscribe(ANSWER, answer -> new Reply(answer.payload()).orFail("backup"));
        connection.subscribe(CHUNKS, chunk -> {
            bytes += chunk.payloadBytes();
            isOver = chunk.payloadBytes() == 0;
            if (isOver && (bytes == 0 || chunk.hasHeaders() && !chunk.headers().startsWith("NATS/1.0 204"))) {
                throw new CheckFailed("the backup ends after " + bytes + " bytes: " + chunk.headers());
            }
            if (chunk.hasReply()) {
                connection.answer(chunk, new byte[0]);
            }
        });
        byte[] request = Connection.ascii("{\"deliver_subject\":\"" + CHUNKS + "\"}");
        connection.publish(
                Api.subject("STREAM.SNAPSHOT." + stream), Connection.ascii(ANSWER), -1, request, request.length);
    }

    /** Measures how much of their throughput sixteen synchronous publishers keep while their stream is backed up. */
    static Figures besidePublishers(Run run) throws IOException {
        Backlog.publish(run, 3, 5 * run.load().operations());
        Connection connection = run.connect();
        TimedRequest.Step publish =
                new TimedRequest.Step(run.stream() + ".x", "x".repeat(run.load().payloadBytes()));
        List<TimedRequest> publishers = IntStream.range(0, 16)
                .mapToObj(i -> new TimedRequest(connection, "p" + i, Duration.ZERO, round -> List.of(publish)))
                .toList();
        double before = rateAlone(run, publishers);
        long beginAt = System.nanoTime();
        double beside = rate(run, publishers, new Backup(run.connect(), run.stream()));
        double seconds = (System.nanoTime() - beginAt) / 1e9;
        double alone = (before + rateAlone(run, publishers)) / 2;
        return new Figures()
                .put("msg/s", beside)
                .put("of the rate before and after %", 100 * beside / alone)
                .put("backup s", seconds);
    }

    private static double rateAlone(Run run, List<TimedRequest> publishers) throws IOException {
        long enough = TimedRequest.rounds(publishers) + run.load().operations() / 2;
        return rate(run, publishers, Activity.until(() -> TimedRequest.rounds(publishers) >= enough, "too few acks"));
    }

    private static double rate(Run run, List<TimedRequest> publishers, Activity during) throws IOException {
        long before = TimedRequest.rounds(publishers);
        long beginAt = System.nanoTime();
        run.prepare(new AllOf(List.of(new AllOf(publishers), during)));
        return (TimedRequest.rounds(publishers) - before) * 1e9 / (System.nanoTime() - beginAt);
    }

    @Override
    public void turn() {}

    @Override
    public boolean done() {
        return isOver;
    }

    @Override
    public String progress() {
        return bytes + " bytes of the backup";
    }
}
