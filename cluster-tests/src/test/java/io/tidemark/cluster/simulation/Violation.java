package io.tidemark.cluster.simulation;

/** A violated invariant: its name and the details. */
record Violation(String invariant, String what) {
    @Override
    public String toString() {
        return invariant + ": " + what;
    }
}
