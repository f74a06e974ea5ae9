package io.tidemark.bench.scenario;

import io.tidemark.bench.check.DeliveryLedger;
import io.tidemark.bench.client.Backlog;
import io.tidemark.bench.client.Figures;
import io.tidemark.bench.client.PushReader;
import io.tidemark.bench.client.Run;
import java.io.IOException;

/** Reads a prefilled stream of three replicas through a push consumer with flow control. */
final class Push {
    private Push() {}

    static Figures run(Run run) throws IOException {
        Backlog backlog = Backlog.publish(run);
        DeliveryLedger deliveries = backlog.newDeliveries();
        PushReader reader = PushReader.ofAll(run.connect(), run.stream(), deliveries, backlog.messages());
        Figures figures = run.measure("msg", backlog.messages(), reader);
        deliveries.checkAgainst(backlog.target().ledger(), 0);
        return figures;
    }
}
