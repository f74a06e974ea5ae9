package io.tidemark.cluster.seeded;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The permanent loss of some nodes, and the operator's recovery.
 *
 * @param scalesTo the replica count that some streams get just before the loss; 0 for none
 * @param interruptedAfterMillis when the survivors are stopped during the first attempt; negative for never
 * @param returns whether the lost nodes come back together after the recovery
 * @param isReplacedEarly whether empty nodes are started under the lost names before the recovery
 */
record Disaster(
        List<Integer> lost, int scalesTo, int interruptedAfterMillis, boolean returns, boolean isReplacedEarly) {
    static Disaster draw(Dice dice, int nodes) {
        List<Integer> all = IntStream.rangeClosed(1, nodes).boxed().toList();
        boolean returns = dice.chance(70);
        return new Disaster(
                dice.some(all, dice.oneOf(1, 2, nodes / 2 + 1, nodes / 2 + 1, nodes - 1)),
                dice.oneOf(0, 0, 1, 2, nodes),
                dice.oneOf(-1, dice.between(0, 200), dice.between(0, 1000)),
                returns,
                !returns && dice.chance(50));
    }

    List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        if (scalesTo > 0) {
            steps.add(new Step("scale every other stream to " + scalesTo + " replicas", this::scale));
        }
        steps.add(new Step(
                "lose nodes " + lost + (isReplacedEarly ? ", replace them," : "") + " and recover"
                        + (interruptedAfterMillis < 0 ? "" : ", interrupted after " + interruptedAfterMillis + " ms"),
                cluster -> cluster.loseAndRecover(this)));
        if (returns) {
            steps.add(new Step("the lost nodes come back together", cluster -> cluster.bringBack(lost)));
        }
        if (!isReplacedEarly) {
            steps.add(new Step(
                    "wipe the lost nodes",
                    cluster -> lost.forEach(node -> cluster.node(node).wipe())));
        }
        return steps;
    }

    private void scale(SeededCluster cluster) {
        List<String> streams = cluster.workload().streams();
        for (int i = 0; i < streams.size(); i += 2) {
            cluster.workload().scale(streams.get(i), scalesTo, 3);
        }
        cluster.pause(100 * scalesTo);
    }
}
