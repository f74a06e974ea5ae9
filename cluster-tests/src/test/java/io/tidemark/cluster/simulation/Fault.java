package io.tidemark.cluster.simulation;

import static io.tidemark.cluster.simulation.Timeline.MILLISECOND;
import static io.tidemark.cluster.simulation.Timeline.SECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A fault of a node or its links.
 *
 * @param number the fault's position among its seed's faults, from 1
 * @param victim the affected node, unless the kind selects another
 * @param lastsNanos the time until the fault is undone; for a clock fault, the size of the jump
 */
record Fault(int number, long atNanos, Kind kind, int victim, long lastsNanos) {
    enum Kind {
        CRASH,
        CRASH_OF_THE_LEADER,
        CRASH_OF_ALL,
        PAUSE,
        ISOLATION,
        DEAFNESS,
        CLOCK,
        DISTURBANCE,
        /** No sync completes. */
        DISK_HANGS,
        /** The node returns as a new incarnation. Once per run. */
        DISK_LOSS
    }

    /** The number of disk hangs per run. */
    private static final int HANGS = 3;

    /** All kinds except disk loss and disk hangs. A kind that is listed more often is more likely. */
    static final List<Kind> LIKELY = List.of(
            Kind.CRASH,
            Kind.CRASH,
            Kind.CRASH,
            Kind.CRASH_OF_THE_LEADER,
            Kind.CRASH_OF_THE_LEADER,
            Kind.CRASH_OF_ALL,
            Kind.PAUSE,
            Kind.PAUSE,
            Kind.ISOLATION,
            Kind.ISOLATION,
            Kind.DEAFNESS,
            Kind.CLOCK,
            Kind.DISTURBANCE);

    /**
     * A seed's faults. They don't depend on the course of the run, so each can be omitted without shifting the others.
     *
     * @param kinds a kind that is listed more often is more likely
     */
    static List<Fault> of(long seed, List<Kind> kinds, long fromNanos, long untilNanos) {
        SplittableRandom random = new SplittableRandom(~seed);
        List<Fault> faults = new ArrayList<>();
        long atNanos = fromNanos;
        while (atNanos < untilNanos) {
            Kind drawn = kinds.get(random.nextInt(kinds.size()));
            boolean isSecondLoss =
                    drawn == Kind.DISK_LOSS && faults.stream().anyMatch(fault -> fault.kind == Kind.DISK_LOSS);
            Kind kind = isSecondLoss ? Kind.CRASH : drawn;
            int victim = random.nextInt(SimulatedCluster.NODES);
            faults.add(new Fault(faults.size() + 1, atNanos, kind, victim, duration(kind, random)));
            atNanos += random.nextLong(50 * MILLISECOND, 2500 * MILLISECOND);
        }
        for (int i = 0; i < HANGS; i++) {
            long hangsAtNanos = random.nextLong(fromNanos, untilNanos);
            int victim = random.nextInt(SimulatedCluster.NODES);
            long lastsNanos = duration(Kind.DISK_HANGS, random);
            faults.add(new Fault(faults.size() + 1, hangsAtNanos, Kind.DISK_HANGS, victim, lastsNanos));
        }
        return faults;
    }

    private static long duration(Kind kind, SplittableRandom random) {
        return switch (kind) {
            case CRASH, CRASH_OF_THE_LEADER, CRASH_OF_ALL, DISK_LOSS -> random.nextLong(10 * MILLISECOND, 3 * SECOND);
            case PAUSE -> random.nextLong(100 * MILLISECOND, 4 * SECOND);
            case ISOLATION, DEAFNESS -> random.nextLong(300 * MILLISECOND, 4 * SECOND);
            case CLOCK -> {
                long bound = random.nextInt(100) < 20 ? 3600 * SECOND : 10 * SECOND;
                yield random.nextLong(-bound, bound);
            }
            case DISK_HANGS -> random.nextLong(50 * MILLISECOND, 2 * SECOND);
            case DISTURBANCE -> random.nextLong(SECOND, 4 * SECOND);
        };
    }

    @Override
    public String toString() {
        return number + ": " + kind + " of n" + victim + " at " + atNanos / MILLISECOND + " ms for "
                + lastsNanos / MILLISECOND + " ms";
    }
}
