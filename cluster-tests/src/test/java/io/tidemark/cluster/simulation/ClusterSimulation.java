package io.tidemark.cluster.simulation;

import static io.tidemark.cluster.simulation.Timeline.SECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A simulation of a whole cluster: the meta group, its reconcilers, and streams that are created and deleted under
 * load. Faults are injected for a while; after they stop, the cluster must converge to the desired state.
 */
final class ClusterSimulation implements Simulation {
    static final Kind KIND = new Of(
            "cluster",
            Stream.concat(Fault.LIKELY.stream(), Stream.of(Fault.Kind.DISK_LOSS))
                    .toList(),
            ClusterSimulation::streamsComeAndGo);

    /** The running clients of a simulation. */
    interface Workload {
        /**
         * Called once the cluster has converged. Returns an invariant that doesn't hold yet, as "name: reason"; null if
         * all hold.
         */
        @Nullable
        String unsettled();
    }

    /** Cluster simulations with this workload and these kinds of faults. */
    record Of(String name, List<Fault.Kind> kinds, Function<ClusterSimulation, Workload> workload) implements Kind {
        @Override
        public List<Fault> faults(long seed) {
            return Fault.of(seed, kinds, FAULTS_BEGIN_NANOS, CALM_NANOS);
        }

        @Override
        public Simulation build(long seed, Defect defect, List<Fault> faults) {
            return new ClusterSimulation(seed, defect, faults, workload);
        }
    }

    private static final int OPERATORS = 2;
    private static final int PUBLISHERS = 2;
    private static final long FAULTS_BEGIN_NANOS = 3 * SECOND;
    private static final long CALM_NANOS = 14 * SECOND;
    private static final long END_NANOS = CALM_NANOS + 60 * SECOND;

    final Timeline timeline;
    final ClusterInvariants invariants;
    final ScriptedOutbox outbox;
    final List<ClusterMember> members = new ArrayList<>();
    private final SimulatedCluster cluster;
    private final Faults faults;
    private final Workload workload;
    private boolean isOver;

    private ClusterSimulation(
            long seed, Defect defect, List<Fault> planned, Function<ClusterSimulation, Workload> clients) {
        timeline = new Timeline(seed);
        outbox = new ScriptedOutbox(timeline);
        invariants = new ClusterInvariants(timeline, defect, OPERATORS + PUBLISHERS);
        cluster = invariants.cluster();
        faults = new Faults(cluster, () -> cluster.leader(ClusterMember.META).map(SimulatedRaft::node));
        faults.plan(planned);
        for (SimulatedNode node : cluster.nodes) {
            ClusterMember member = new ClusterMember(node, cluster, members, outbox);
            node.runs(member);
            members.add(member);
        }
        workload = clients.apply(this);
    }

    private Workload streamsComeAndGo() {
        int address = SimulatedCluster.NODES;
        for (int i = 0; i < OPERATORS; i++) {
            new SimulatedOperator(this, address++).begin();
        }
        for (int i = 0; i < PUBLISHERS; i++) {
            new NamedPublisher(this, address++).begin();
        }
        return () -> null;
    }

    ClientLink link(int address) {
        return new ClientLink(cluster, members, address);
    }

    /** Whether faults have stopped, after which clients send no new requests. */
    boolean isCalm() {
        return faults.isCalm();
    }

    @Override
    public RunResult run() {
        cluster.nodes.forEach(SimulatedNode::boot);
        timeline.after(CALM_NANOS, faults::end);
        timeline.after(CALM_NANOS, this::checkEnd);
        return RunLoop.run(timeline, invariants.violations(), () -> isOver, invariants::summary);
    }

    private void checkEnd() {
        String unsettled = invariants.unsettled();
        if (unsettled == null) {
            unsettled = workload.unsettled();
        }
        if (unsettled == null) {
            isOver = true;
            invariants.atTheEnd();
        } else if (timeline.nowNanos() > END_NANOS) {
            int colon = unsettled.indexOf(':');
            invariants.violate(unsettled.substring(0, colon), unsettled.substring(colon + 2));
        } else {
            timeline.after(SECOND / 2, this::checkEnd);
        }
    }
}
