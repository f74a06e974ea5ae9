package io.tidemark.cluster.simulation;

import java.util.List;

/** A simulation run that is built but not yet started. */
interface Simulation {
    RunResult run();

    /** Builds runs of one kind. */
    interface Kind {
        /** A one-word name for what is simulated. */
        String name();

        /** The faults in the run of this seed. */
        List<Fault> faults(long seed);

        /** Builds the seed's run with only the given faults. */
        Simulation build(long seed, Defect defect, List<Fault> faults);

        default RunResult run(long seed, Defect defect) {
            return build(seed, defect, faults(seed)).run();
        }
    }
}
