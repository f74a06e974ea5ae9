package io.tidemark.stream.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.FeatureLevels;
import org.junit.jupiter.api.Test;

final class ApplyVersionTest {
    @Test
    void anEntryCarriesTheApplyVersionOfTheClustersLevel() {
        FeatureLevels build = new FeatureLevels(5, 6);

        assertThat(rules(build.inUse(5))).isEqualTo(ApplyVersion.UP_TO_FORMAT_5);
        assertThat(rules(build.inUse(6))).isEqualTo(ApplyVersion.FORMAT_6);
    }

    @Test
    void theApplyVersionOfFormat7WaitsForTheClustersLevel() {
        assertThat(rules(FeatureLevels.BUILD.inUse(0))).isEqualTo(ApplyVersion.FORMAT_6);
        assertThat(rules(FeatureLevels.BUILD.inUse(6))).isEqualTo(ApplyVersion.FORMAT_6);
        assertThat(rules(FeatureLevels.BUILD.inUse(7))).isEqualTo(ApplyVersion.FORMAT_7);
    }

    @Test
    void repairsDoNotWaitForTheLevelOfAClusterThatWasUpgradedAtOnce() {
        for (int stored = 0; stored <= 5; stored++) {
            assertThat(rules(FeatureLevels.BUILD.inUse(stored))).isGreaterThanOrEqualTo(ApplyVersion.FORMAT_6);
        }
    }

    private static ApplyVersion rules(int level) {
        StreamEntry entry = new StreamEntry(7, new StreamCommand.Maintain(10));
        return StreamCodec.decodeEntry(entry.atLevel(level).encode()).rules();
    }
}
