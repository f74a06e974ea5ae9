package io.tidemark.bench.sizes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Work that is done at two sizes. */
interface Case {
    String name();

    String about();

    /** Further fields of the stream's configuration. */
    String config();

    /** Does the work on an empty stream; {@code size} is how many messages come first. */
    void run(Session session, int size) throws IOException;

    default String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** @param ownsServer whether the server can be restarted, and its disk be seen */
    static List<Case> all(boolean ownsServer) {
        List<Case> all = new ArrayList<>(List.of(Cases.values()));
        all.addAll(List.of(FeatureCases.values()));
        if (ownsServer) {
            all.addAll(List.of(NodeCases.values()));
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
