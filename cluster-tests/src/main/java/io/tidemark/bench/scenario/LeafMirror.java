package io.tidemark.bench.scenario;

import io.tidemark.bench.check.DeliveryLedger;
import io.tidemark.bench.check.Payload;
import io.tidemark.bench.client.Api;
import io.tidemark.bench.client.Backlog;
import io.tidemark.bench.client.Figures;
import io.tidemark.bench.client.Publisher;
import io.tidemark.bench.client.PushReader;
import io.tidemark.bench.client.Run;
import io.tidemark.bench.client.Target;
import io.tidemark.bench.server.Node;
import io.tidemark.bench.server.TcpProxy;
import io.tidemark.bench.server.Usage;
import io.tidemark.bench.wire.Activity;
import io.tidemark.bench.wire.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;

/** A leaf node mirrors a stream of its hub. Every message of the mirror is read and checked afterwards. */
final class LeafMirror {
    private static final Duration ROUND_TRIP = Duration.ofMillis(50);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final int MEGABYTE = 1 << 20;
    private static final int MEMORY_SAMPLES = 4;

    private final Run run;
    private final Node hub;
    private final Node edge;
    private final Connection atEdge;
    private final Api edgeApi;

    private LeafMirror(Run run) throws IOException {
        this.run = run;
        hub = run.cluster().nodes().get(0);
        edge = run.cluster().nodes().get(1);
        atEdge = run.connect(edge);
        edgeApi = run.api(edge);
    }

    static Figures catchUp(Run run) throws IOException {
        return new LeafMirror(run).measureCatchUp();
    }

    static Figures catchUpWithDelay(Run run) throws IOException {
        run.cluster().proxy().delay(ROUND_TRIP);
        return catchUp(run);
    }

    static Figures memoryWhileAway(Run run) throws IOException {
        return new LeafMirror(run).measureMemory(proxy -> {
            proxy.stall(TcpProxy.Side.CLIENT);
            proxy.stall(TcpProxy.Side.SERVER);
        });
    }

    static Figures memoryWhileSlow(Run run) throws IOException {
        return new LeafMirror(run).measureMemory(proxy -> proxy.throttle(MEGABYTE));
    }

    private Figures measureCatchUp() throws IOException {
        Backlog backlog = Backlog.publish(run, 1, run.load().operations());
        CorePublish.awaitInterest(run, run.connect(), atEdge);
        Figures figures = run.measure("msg", backlog.messages(), new CatchUp(backlog.messages()));
        checkAndDelete(backlog);
        return figures;
    }

    /** The leaf node has a core subscriber too, whose messages have no flow control and queue up at the hub. */
    private Figures measureMemory(Consumer<TcpProxy> fault) throws IOException {
        int messages = run.load().operations();
        Target target = new Target(run.stream(), messages);
        Payload payload = new Payload(run.load().payloadBytes());
        run.api().createStream(run.stream(), 1, "");
        atEdge.subscribe(run.stream() + ".>", payload::check);
        CorePublish.awaitInterest(run, run.connect(), atEdge);
        Publisher publisher =
                Publisher.toOne(run.connect(), target, payload, run.load().window(), messages);
        run.prepare(publisher.stoppingWhen(() -> target.ledger().acked() > 0));
        run.prepare(new CatchUp(1));

        fault.accept(run.cluster().proxy());
        Figures figures = new Figures();
        for (int sample = 0; sample <= MEMORY_SAMPLES; sample++) {
            long acked = (long) messages * sample / MEMORY_SAMPLES;
            run.prepare(publisher.stoppingWhen(() -> target.ledger().acked() >= acked));
            String figure = " RSS MB at " + 100 * sample / MEMORY_SAMPLES + " %";
            figures.put("hub" + figure, residentMegabytes(hub)).put("leaf" + figure, residentMegabytes(edge));
        }
        target.ledger().checkComplete();

        run.cluster().proxy().heal();
        run.prepare(new CatchUp(messages));
        checkAndDelete(new Backlog(target, payload, messages));
        return figures;
    }

    private static double residentMegabytes(Node node) throws IOException {
        return (double) Usage.of(node.pid()).residentBytes() / MEGABYTE;
    }

    private String mirror() {
        return run.stream() + "_MIRROR";
    }

    private void createMirror() throws IOException {
        edgeApi.request("STREAM.CREATE." + mirror(), """
                {"name":"%s","storage":"file","mirror":{"name":"%s","external":{"api":"$JS.%s.API"}}}
                """.formatted(mirror(), run.stream(), hub.name()));
    }

    private void checkAndDelete(Backlog backlog) throws IOException {
        DeliveryLedger deliveries = backlog.newDeliveries();
        run.prepare(new PushReader(atEdge, mirror(), run.stream() + ".>", "all", deliveries, backlog.messages()));
        deliveries.checkAgainst(backlog.target().ledger(), 0);
        edgeApi.request("STREAM.DELETE." + mirror(), "");
    }

    /** Creates the mirror unless it exists, and polls it until it has so many messages. */
    private final class CatchUp implements Activity {
        private final int messages;
        private long copied = -1;

        CatchUp(int messages) {
            this.messages = messages;
        }

        @Override
        public void turn() throws IOException {
            if (copied < 0) {
                createMirror();
            }
            run.pause(POLL_INTERVAL);
            copied = edgeApi.streamInfo(mirror()).numberOf("messages");
        }

        @Override
        public boolean done() {
            return copied >= messages;
        }

        @Override
        public String progress() {
            return copied + " copied, to be " + messages;
        }
    }
}
