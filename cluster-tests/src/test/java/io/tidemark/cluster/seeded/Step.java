package io.tidemark.cluster.seeded;

import java.io.IOException;

/** One line of a schedule, and what it does. */
record Step(String text, Action action) {
    /** Runs on the schedule's thread. */
    interface Action {
        void run(SeededCluster cluster) throws IOException, InterruptedException;
    }
}
