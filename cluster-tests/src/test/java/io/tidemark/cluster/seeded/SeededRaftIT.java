package io.tidemark.cluster.seeded;

import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs fixed seeds, chosen for being short and for using many different activities. A change to how schedules are drawn
 * changes their activities.
 */
@Isolated("Ratis' injection points and the log are global")
class SeededRaftIT {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {113, 1001, 1003})
    void theShippedRaftKeepsItsInvariants(long seed) throws IOException, InterruptedException {
        Run.Result result = Run.of(seed, Run.Settings.DEFAULT);

        result.report().ifPresent(report -> fail("%s%n%s", result.summary(), report));
    }
}
