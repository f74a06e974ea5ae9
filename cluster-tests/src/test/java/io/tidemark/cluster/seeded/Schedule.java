package io.tidemark.cluster.seeded;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Everything that a seed determines: the cluster, the weights of the activities, and rounds of steps. Each round
 * finishes with a calm: a fault-free phase in which recovery is checked.
 *
 * @param latencyMillis of each direction between two nodes, during the whole run
 * @param weights of the activities that this seed uses
 */
record Schedule(int nodes, int latencyMillis, int streams, Map<Activity, Integer> weights, List<Step> steps) {
    private static final int ROUNDS = 4;

    /** A node has this many groups before new streams share them, on up to eight processors. */
    private static final int GROUPS_PER_NODE = 16;

    /** @param only the activities to use; if empty, the seed chooses */
    static Schedule of(long seed, Set<Activity> only) {
        Dice dice = new Dice(seed);
        int nodes = dice.oneOf(3, 5);
        Map<Activity, Integer> weights = weights(dice, nodes, only);
        // Disasters have their own dice, so that they don't change the other steps of a seed.
        Dice fate = new Dice(~seed);
        boolean hasDisasters = only.isEmpty()
                ? fate.chance(Activity.DISASTER.percent) && !weights.containsKey(Activity.BACKUP)
                : only.contains(Activity.DISASTER);
        int own = dice.oneOf(2, 4, 8, GROUPS_PER_NODE * nodes / 3 + 1);
        int sharing = own > GROUPS_PER_NODE ? dice.oneOf(4, 12) : 0;
        Steps steps = new Steps(dice, nodes, own + sharing);
        steps.add("start all nodes", SeededCluster::calm);
        create(steps, IntStream.range(0, own), dice, sharing > 0 ? new int[] {3} : new int[] {1, 3, 3, 3, 3, nodes});
        create(steps, IntStream.range(own, own + sharing), dice, dice.chance(50) ? new int[] {3} : new int[] {1, 3});
        int every = dice.oneOf(10, 40, 200);
        steps.add("publish every " + every + " ms from now on", cluster -> cluster.publishEvery(every, seed));
        steps.calm();
        for (int round = 0; round < ROUNDS; round++) {
            round(steps, dice, weights);
            if (hasDisasters && round % 2 == 1) {
                steps.disaster(Disaster.draw(fate, nodes));
            }
            steps.calm();
        }
        if (hasDisasters) {
            weights.put(Activity.DISASTER, 1);
        }
        return new Schedule(nodes, dice.chance(25) ? 50 : 0, own + sharing, weights, steps.list());
    }

    private static Map<Activity, Integer> weights(Dice dice, int nodes, Set<Activity> only) {
        Map<Activity, Integer> weights = new EnumMap<>(Activity.class);
        for (Activity activity : EnumSet.complementOf(EnumSet.of(Activity.DISASTER))) {
            boolean isDrawn = dice.chance(activity.percent) && (activity != Activity.MOVE || nodes > 3);
            int weight = dice.oneOf(1, 2, 4);
            if (only.isEmpty() ? isDrawn : only.contains(activity)) {
                weights.put(activity, weight);
            }
        }
        return weights;
    }

    private static void create(Steps steps, IntStream numbers, Dice dice, int[] choices) {
        Map<String, Integer> replicas = new LinkedHashMap<>();
        numbers.forEach(number -> replicas.put("S" + number, dice.oneOf(choices)));
        if (!replicas.isEmpty()) {
            steps.add("create streams with replicas " + replicas, cluster -> cluster.create(replicas));
        }
    }

    private static void round(Steps steps, Dice dice, Map<Activity, Integer> weights) {
        List<Activity> faults = new ArrayList<>();
        List<Activity> work = new ArrayList<>();
        weights.forEach((activity, weight) ->
                IntStream.range(0, weight).forEach(i -> (activity.isFault ? faults : work).add(activity)));
        List<Activity> diskLosses = faults.stream()
                .filter(fault -> fault == Activity.WIPE || fault == Activity.OLDER_COPY)
                .toList();
        faults.removeAll(diskLosses);
        boolean mayIdle = work.removeIf(Activity.IDLE::equals);
        if (!diskLosses.isEmpty() && dice.chance(70)) {
            steps.add(dice.oneOf(diskLosses));
        }
        steps.fill();
        int count = dice.between(4, 8);
        for (int i = 0; i < count; i++) {
            List<Activity> choices = i == 0 || dice.chance(50) ? faults : work;
            steps.add(choices.isEmpty() ? Activity.PUBLISH : dice.oneOf(choices));
            steps.pause(dice.oneOf(0, 0, 20, 200, 1000));
        }
        steps.add("wait a while for requests and moves to end", SeededCluster::awaitWork);
        if (mayIdle && dice.chance(50)) {
            steps.add(Activity.IDLE);
        } else {
            steps.pause(dice.oneOf(200, 1000, 3000));
        }
    }

    @Override
    public String toString() {
        return nodes + " nodes" + (latencyMillis > 0 ? " " + latencyMillis + " ms apart, " : ", ") + streams
                + " streams, " + weights;
    }
}
