package io.tidemark.bench.scenario;

import io.tidemark.bench.check.Payload;
import io.tidemark.bench.client.AllOf;
import io.tidemark.bench.client.Figures;
import io.tidemark.bench.client.Load;
import io.tidemark.bench.client.Publisher;
import io.tidemark.bench.client.Run;
import io.tidemark.bench.client.Target;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.HdrHistogram.Histogram;

/**
 * Publishes to new streams, with acks.
 *
 * @param replicas the replica count of each stream
 * @param streams the number of streams, which receive the messages in turn
 * @param shape adjusts the load given on the command line
 */
record Publish(int replicas, int streams, UnaryOperator<Load> shape) implements Scenario.Work {
    @Override
    public Figures run(Run run) throws IOException {
        Load load = shape.apply(run.load());
        int perStream = Math.max(1, load.operations() / streams);
        List<Target> targets = new ArrayList<>();
        for (int i = 0; i < streams; i++) {
            String stream = run.stream() + i;
            run.api().createStream(stream, replicas, "");
            targets.add(new Target(stream, perStream));
        }
        int messages = perStream * streams;
        Histogram latencies = Figures.newHistogram();
        List<Publisher> publishers = new ArrayList<>();
        for (int i = 0; i < load.connections(); i++) {
            publishers.add(new Publisher(
                    run.connect(),
                    targets,
                    new Payload(load.payloadBytes()),
                    latencies,
                    load.window(),
                    i,
                    load.connections(),
                    (messages - i + load.connections() - 1) / load.connections()));
        }
        Figures figures = run.measure("msg", messages, new AllOf(publishers));
        targets.forEach(target -> target.ledger().checkComplete());
        return figures.put(latencies);
    }
}
