package io.tidemark.bench.scenario;

import io.tidemark.bench.check.DeliveryLedger;
import io.tidemark.bench.client.Backlog;
import io.tidemark.bench.client.Figures;
import io.tidemark.bench.client.Puller;
import io.tidemark.bench.client.Run;
import io.tidemark.bench.server.Node;
import io.tidemark.bench.wire.Connection;
import java.io.IOException;

/** Reads a prefilled stream of three replicas with pull requests. */
enum Pull implements Scenario.Work {
    /** Pulls 100 at a time, the next batch when those have arrived, and acks each message. */
    ACKED(Pull.WITH_ACKS, 100, 0, true),

    /** Like an ordered consumer: no acks, 500 at a time, more when half of those have arrived. */
    ORDERED(Pull.WITHOUT_ACKS, 500, 250, false);

    /** The ack wait is long enough for the slowest server. */
    static final String WITH_ACKS = "\"durable_name\":\"C\",\"ack_policy\":\"explicit\",\"ack_wait\":120000000000";

    static final String WITHOUT_ACKS = "\"ack_policy\":\"none\",\"mem_storage\":true,\"num_replicas\":1,"
            + "\"inactive_threshold\":300000000000,\"max_deliver\":1";
    static final String CONSUMER = "C";

    private final String config;
    private final int batch;
    private final int refillAt;
    private final boolean acks;

    Pull(String config, int batch, int refillAt, boolean acks) {
        this.config = config;
        this.batch = batch;
        this.refillAt = refillAt;
        this.acks = acks;
    }

    @Override
    public Figures run(Run run) throws IOException {
        Backlog backlog = Backlog.publish(run);
        DeliveryLedger deliveries = backlog.newDeliveries();
        return measure(run, backlog, deliveries, puller(run, deliveries, backlog.messages()));
    }

    /** Reads in order as a client of the stream's leader, or of another node. */
    static Scenario.Work orderedAt(boolean isLeader) {
        return run -> {
            Backlog backlog = Backlog.publish(run);
            DeliveryLedger deliveries = backlog.newDeliveries();
            Node leader = run.cluster().node(run.api().streamInfo(run.stream()).textOf("leader"));
            Node node = run.cluster().nodes().stream()
                    .filter(one -> (one == leader) == isLeader)
                    .findFirst()
                    .orElseThrow();
            Puller puller = ORDERED.puller(run, run.connect(node), deliveries, backlog.messages());
            return measure(run, backlog, deliveries, puller);
        };
    }

    private static Figures measure(Run run, Backlog backlog, DeliveryLedger deliveries, Puller puller)
            throws IOException {
        Figures figures = run.measure("msg", backlog.messages(), puller);
        deliveries.checkAgainst(backlog.target().ledger(), 0);
        return figures;
    }

    /** The puller of a new consumer of the run's stream. */
    Puller puller(Run run, DeliveryLedger deliveries, int messages) throws IOException {
        return puller(run, run.connect(), deliveries, messages);
    }

    private Puller puller(Run run, Connection connection, DeliveryLedger deliveries, int messages) throws IOException {
        run.api().createConsumer(run.stream(), CONSUMER, config);
        return new Puller(connection, run.stream(), CONSUMER, deliveries, messages, batch, refillAt, acks);
    }
}
