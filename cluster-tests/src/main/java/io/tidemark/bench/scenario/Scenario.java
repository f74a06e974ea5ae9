package io.tidemark.bench.scenario;

import io.tidemark.bench.client.Figures;
import io.tidemark.bench.client.Run;
import io.tidemark.bench.server.Topology;
import java.io.IOException;

/**
 * A workload on which servers are compared.
 *
 * @param name the short name used with {@code --only}
 * @param about a one-line description
 * @param nodes the size of the cluster
 * @param messagesPerOperation how many messages one operation counts as, so that all scenarios take about equally long
 * @param warmsUp whether the workload is run once unmeasured, to exclude warm-up effects
 */
public record Scenario(
        String name, String about, int nodes, Topology topology, int messagesPerOperation, boolean warmsUp, Work work) {
    /** The body of a scenario. */
    @FunctionalInterface
    public interface Work {
        /** Runs the workload; fails if a response is wrong or missing. */
        Figures run(Run run) throws IOException;
    }
}
