package io.tidemark.bench.sizes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A workload that is run at two sizes.
 *
 * @param config further fields of the stream's configuration
 */
record Case(String label, String about, String config, Steps steps) {
    interface Steps {
        /** Runs the workload on an empty stream; {@code size} is the number of messages to preload. */
        void run(Session session, int size) throws IOException;
    }

    /** @param ownsServer whether the server can be restarted and its disk usage measured */
    static List<Case> all(boolean ownsServer) {
        List<Case> all = new ArrayList<>(Cases.ALL);
        all.addAll(FeatureCases.ALL);
        if (ownsServer) {
            all.addAll(NodeCases.ALL);
        }
        return all;
    }

    static Case named(String label) {
        return all(true).stream()
                .filter(each -> each.label().equals(label))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("no case " + label));
    }
}
