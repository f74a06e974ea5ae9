package io.tidemark.cluster.seeded;

/** The kinds of work and faults that a schedule draws from. Each seed uses only some, so that those coincide often. */
enum Activity {
    PUBLISH(false, 40),
    BULK(false, 50),
    SCALE(false, 45),
    MOVE(false, 60),
    STEP_DOWN(false, 35),
    CONSUME(false, 20),
    BACKUP(false, 15),

    /** An idle period at the end of a round, while its faults are still active. */
    IDLE(false, 35),

    PARTITION(true, 45),
    HOLD(true, 30),
    STALL(true, 40),
    END(true, 20),
    TRAP(true, 40),
    PAUSE(true, 25),
    SLOW_SYNCS(true, 20),
    FAILING_SYNCS(true, 15),
    FAILING_VOTES(true, 25),
    FULL_DISK(true, 10),
    FAILING_TRANSFERS(true, 25),
    STOP(true, 30),
    RESTART(true, 20),

    /** These two start a round, since they need a fault-free cluster. */
    WIPE(true, 15),
    OLDER_COPY(true, 15),
    /** Ends a round: nodes are lost for good while its faults are still active, and the operator recovers the cluster. */
    DISASTER(true, 15);

    final boolean isFault;

    /** How many of 100 seeds use it. */
    final int percent;

    Activity(boolean isFault, int percent) {
        this.isFault = isFault;
        this.percent = percent;
    }
}
