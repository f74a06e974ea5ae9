package io.tidemark.bench.scenario;

import io.tidemark.bench.client.Api;
import io.tidemark.bench.client.Figures;
import io.tidemark.bench.client.Readiness;
import io.tidemark.bench.client.Run;
import io.tidemark.bench.server.Cluster;
import io.tidemark.bench.wire.Connection;
import io.tidemark.bench.wire.EventLoop;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;

/**
 * The delays that a new user sees: from starting an empty node to its first response, and creating the first streams
 * and consumer.
 */
final class FirstRequests {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final double NANOS_PER_MILLI = 1e6;

    private final Figures figures = new Figures();
    private long sinceNanos = System.nanoTime();

    private FirstRequests() {}

    static Figures run(Run run) throws IOException {
        run.close();
        run.cluster().stop();
        run.cluster().wipe();
        return new FirstRequests().measure(run.cluster());
    }

    private Figures measure(Cluster cluster) throws IOException {
        cluster.startAgain();
        try (EventLoop loop = new EventLoop()) {
            Api api = new Api(loop, connect(loop, cluster.nodes().get(0).port()));
            api.request("INFO", "");
            lap("first answer ms");
            api.createStream("FIRST", 1, "");
            lap("first stream ms");
            api.createStream("NEXT", 1, "");
            lap("next stream ms");
            api.createConsumer("FIRST", Pull.CONSUMER, Pull.WITH_ACKS);
            lap("first consumer ms");
        }
        return figures;
    }

    private Connection connect(EventLoop loop, int port) throws IOException {
        while (true) {
            try {
                return loop.connect(port);
            } catch (ConnectException notYet) {
                if (System.nanoTime() - sinceNanos > LIMIT.toNanos()) {
                    throw notYet;
                }
                Readiness.pause();
            }
        }
    }

    private void lap(String figure) {
        long nowNanos = System.nanoTime();
        figures.put(figure, (nowNanos - sinceNanos) / NANOS_PER_MILLI);
        sinceNanos = nowNanos;
    }
}
