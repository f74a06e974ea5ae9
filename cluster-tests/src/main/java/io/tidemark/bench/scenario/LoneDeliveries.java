package io.tidemark.bench.scenario;

import io.tidemark.bench.check.DeliveryLedger;
import io.tidemark.bench.check.Payload;
import io.tidemark.bench.client.Figures;
import io.tidemark.bench.client.Publisher;
import io.tidemark.bench.client.Puller;
import io.tidemark.bench.client.Run;
import io.tidemark.bench.client.Target;
import io.tidemark.bench.wire.Activity;
import java.io.IOException;
import org.HdrHistogram.Histogram;

/**
 * Measures the time from a publish to its delivery to a waiting pull. Each message is published after the previous one
 * has arrived.
 */
final class LoneDeliveries implements Activity {
    private final Publisher publisher;
    private final Puller puller;
    private final DeliveryLedger deliveries;
    private final Histogram latencies = Figures.newHistogram();
    private long sentAtNanos;

    private LoneDeliveries(Publisher publisher, Puller puller, DeliveryLedger deliveries) {
        this.publisher = publisher;
        this.puller = puller;
        this.deliveries = deliveries;
    }

    static Figures run(Run run) throws IOException {
        int messages = run.load().operations();
        int bytes = run.load().payloadBytes();
        run.api().createStream(run.stream(), run.cluster().nodes().size(), "");
        Target target = new Target(run.stream(), messages);
        DeliveryLedger deliveries = new DeliveryLedger(messages, new Payload(bytes));
        LoneDeliveries work = new LoneDeliveries(
                Publisher.toOne(run.connect(), target, new Payload(bytes), 1, messages),
                Pull.ACKED.puller(run, deliveries, messages),
                deliveries);
        Figures figures = run.measure("msg", messages, work);
        target.ledger().checkComplete();
        deliveries.checkAgainst(target.ledger(), 0);
        return figures.put(work.latencies);
    }

    @Override
    public void turn() {
        puller.turn();
        if (deliveries.delivered() > latencies.getTotalCount()) {
            latencies.recordValue(System.nanoTime() - sentAtNanos);
        }
        if (publisher.sent() == deliveries.delivered()) {
            sentAtNanos = System.nanoTime();
            publisher.turn();
        }
    }

    @Override
    public boolean done() {
        return publisher.done() && puller.done();
    }

    @Override
    public String progress() {
        return publisher.progress() + "; " + puller.progress();
    }
}
