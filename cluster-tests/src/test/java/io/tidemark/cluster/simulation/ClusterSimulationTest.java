package io.tidemark.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * {@code -Dsimulation.seeds=N} runs the seeds 1 to N (500 by default); {@code -Dsimulation.first=M} starts at seed M.
 */
final class ClusterSimulationTest {
    private static final Simulation.Kind KIND = ClusterSimulation.KIND;

    @Test
    void invariantsHoldWhateverHappens() {
        assertThat(Seeds.red(KIND, 500)).isEmpty();
    }

    @Test
    void messagesPassFromStreamToStreamOnce() {
        assertThat(Seeds.red(Pipeline.KIND, 100)).isEmpty();
    }

    @Test
    void templatesCreateAndDeleteStreamsWithoutLosingMessages() {
        assertThat(Seeds.red(TemplateWorkload.KIND, 80)).isEmpty();
    }

    @ParameterizedTest(name = "seed {0}")
    @CsvSource({"1", "2", "3"})
    void aRunIsAFunctionOfItsSeed(long seed) {
        assertThat(KIND.run(seed, Defect.NONE)).isEqualTo(KIND.run(seed, Defect.NONE));
        assertThat(TemplateWorkload.KIND.run(seed, Defect.NONE))
                .isEqualTo(TemplateWorkload.KIND.run(seed, Defect.NONE));
    }
}
