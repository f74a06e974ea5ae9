package io.tidemark.bench.scenario;

import io.tidemark.bench.check.CheckFailed;
import io.tidemark.bench.check.DeliveryLedger;
import io.tidemark.bench.check.Payload;
import io.tidemark.bench.client.AllOf;
import io.tidemark.bench.client.Figures;
import io.tidemark.bench.client.Publisher;
import io.tidemark.bench.client.Puller;
import io.tidemark.bench.client.Run;
import io.tidemark.bench.client.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A work queue of three replicas whose messages are published, pulled and acked concurrently. */
final class WorkQueue {
    private WorkQueue() {}

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    static Figures run(Run run) throws IOException {
        int messages = run.load().operations();
        run.api().createStream(run.stream(), 3, ",\"retention\":\"workqueue\"");
        Target target = new Target(run.stream(), messages);
        DeliveryLedger deliveries =
                new DeliveryLedger(messages, new Payload(run.load().payloadBytes()));
        Publisher publisher = Publisher.toOne(
                run.connect(),
                target,
                new Payload(run.load().payloadBytes()),
                run.load().window(),
                messages);
        Puller puller = Pull.ACKED.puller(run, deliveries, messages);
        Figures figures = run.measure("msg", messages, new AllOf(List.of(publisher, puller)));
        target.ledger().checkComplete();
        deliveries.checkAgainst(target.ledger(), 0);
        awaitEmpty(run);
        return figures;
    }

    /** All acks were sent before the last one, which was confirmed, but removing the messages may take a moment. */
    private static void awaitEmpty(Run run) throws IOException {
        long deadlineAt = System.nanoTime() + TIMEOUT.toNanos();
        long left = run.api().streamInfo(run.stream()).numberOf("messages");
        while (left > 0) {
            if (System.nanoTime() > deadlineAt) {
                throw new CheckFailed(left + " messages are left in the queue");
            }
            left = run.api().streamInfo(run.stream()).numberOf("messages");
        }
    }
}
