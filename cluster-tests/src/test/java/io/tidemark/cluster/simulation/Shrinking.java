package io.tidemark.cluster.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A failing seed's run, reduced to the faults needed for the failure. Faults are omitted in ever smaller chunks, until
 * omitting any other makes the violation disappear.
 *
 * @param faults the remaining faults
 */
record Shrinking(long seed, Defect defect, List<Fault> faults, RunResult result) {
    /** @param red the result with all faults */
    static Shrinking of(Simulation.Kind kind, long seed, Defect defect, RunResult red) {
        Shrinking shortest = new Shrinking(seed, defect, kind.faults(seed), red);
        for (int length = Math.max(1, shortest.faults.size() / 2); length > 1; length /= 2) {
            shortest = shortest.without(kind, length);
        }
        int before;
        do {
            before = shortest.faults.size();
            shortest = shortest.without(kind, 1);
        } while (shortest.faults.size() < before);
        return shortest;
    }

    /** Omits each chunk of {@code length} faults that the failure doesn't need. */
    private Shrinking without(Simulation.Kind kind, int length) {
        Shrinking shortest = this;
        int from = 0;
        while (from < shortest.faults.size()) {
            List<Fault> fewer = new ArrayList<>(shortest.faults);
            fewer.subList(from, Math.min(from + length, fewer.size())).clear();
            RunResult shorter = kind.build(seed, defect, fewer).run();
            if (shorter.violation() != null) {
                shortest = new Shrinking(seed, defect, fewer, shorter);
            } else {
                from += length;
            }
        }
        return shortest;
    }

    /** How to reproduce the run, the violation, and the events that led to it. */
    @Override
    public String toString() {
        String numbers =
                faults.stream().map(fault -> Integer.toString(fault.number())).collect(Collectors.joining(" "));
        return "seed " + seed + ", faults '" + numbers + "': " + result.violation() + "\n" + result.summary() + "\n"
                + String.join("\n", result.tail());
    }
}
