package io.tidemark.cluster.simulation;

/** The software that a simulated node runs. A crash discards all its in-memory state. */
interface Program {
    /** The node starts: nothing runs on it yet, but its disk has kept its contents. */
    void boot();

    /** The node has lost power. */
    void crashed();
}
