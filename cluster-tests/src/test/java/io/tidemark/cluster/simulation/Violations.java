package io.tidemark.cluster.simulation;

import org.jspecify.annotations.Nullable;

/** Remembers the first violation of a run. */
final class Violations {
    private @Nullable Violation first;

    void violate(String invariant, String what) {
        if (first == null) {
            first = new Violation(invariant, what);
        }
    }

    /** Null while all invariants hold. */
    @Nullable
    Violation first() {
        return first;
    }
}
