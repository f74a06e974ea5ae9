package io.tidemark.stream.leader;

import io.tidemark.stream.leader.ModelRun.Pace;
import io.tidemark.stream.model.config.ChainRules;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import io.tidemark.stream.model.config.StreamConfig.StreamPermissions;
import io.tidemark.stream.model.config.StreamFeatures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs random client operations, operator actions and failures on one stream and its consumers, and compares them with
 * a {@link ReferenceStream}. A failing seed is reported with its shrunk run. {@code -Dmodel.seeds=N -Dmodel.first=M}
 * runs N other seeds, starting at M.
 */
final class WholeStreamModelTest {
    private static final int STEPS = 100;
    private static final List<Retention> RETENTIONS = List.of(Retention.values());

    @Test
    void theStreamMatchesTheReferenceModel() {
        long first = Long.getLong("model.first", 1);
        long last = first + Long.getLong("model.seeds", 200) - 1;
        for (long seed = first; seed <= last; seed++) {
            passes(seed);
        }
    }

    /** Each of these seeds has found a bug. */
    @ParameterizedTest
    @ValueSource(longs = {3170, 4055, 4144, 4364, 4455, 4457, 40_848})
    void passes(long seed) {
        List<ModelStep> steps = steps(seed);
        if (failure(seed, steps) != null) {
            List<ModelStep> fewest = shrunk(seed, steps);
            throw new AssertionError(
                    "seed " + seed + fewest.stream().map(step -> "\n  " + step).collect(Collectors.joining()),
                    failure(seed, fewest));
        }
    }

    private static List<ModelStep> steps(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Retention retention = config(seed).retention();
        List<ModelStep> steps = new ArrayList<>();
        for (int i = 0; i < STEPS; i++) {
            steps.add(ModelStep.random(random, retention));
        }
        return steps;
    }

    private static @Nullable Throwable failure(long seed, List<ModelStep> steps) {
        try {
            ModelRun run = new ModelRun(config(seed), seed % 2 == 0 ? Pace.QUICK : Pace.SLOW);
            steps.forEach(run::take);
            return null;
        } catch (AssertionError | RuntimeException e) {
            return e;
        }
    }

    /** Shrinks a failing run by dropping ever smaller chunks of steps while it still fails. */
    private static List<ModelStep> shrunk(long seed, List<ModelStep> steps) {
        List<ModelStep> fewest = steps;
        for (int length = steps.size() / 2;
                length > 0;
                length = length == 1 && fewest.size() < steps.size() ? 0 : length / 2) {
            int from = 0;
            while (from < fewest.size()) {
                List<ModelStep> fewer = new ArrayList<>(fewest);
                fewer.subList(from, Math.min(from + length, fewer.size())).clear();
                if (failure(seed, fewer) != null) {
                    fewest = fewer;
                } else {
                    from += length;
                }
            }
        }
        return fewest;
    }

    /** Every tenth stream has a hash chain, which must link the messages whatever removes some of them. */
    private static StreamConfig config(long seed) {
        SplittableRandom random = new SplittableRandom(-seed);
        Retention retention = RETENTIONS.get(random.nextInt(RETENTIONS.size()));
        Discard discard = random.nextInt(5) == 0 ? Discard.NEW : Discard.OLD;
        StreamConfig config = TestConfigs.stream(
                retention, new StreamLimits(-1, -1, -1, 0, -1, -1, discard, false), 5 * LeaderHarness.SECOND);
        if (seed % 10 == 9) {
            return TestConfigs.stream(Retention.LIMITS, config.limits(), config.duplicateWindowNanos())
                    .withPermissions(new StreamPermissions(false, false, false, true, false, false, true, true))
                    .withMetadata(Map.of(ChainRules.KEY, "sha256"));
        }
        long markerTtlNanos = random.nextInt(4) == 0 ? 3 * LeaderHarness.SECOND : 0;
        return config.withPermissions(new StreamPermissions(false, false, false, true, false, false, true, true))
                .withFeatures(new StreamFeatures(
                        markerTtlNanos, null, null, false, false, false, StreamFeatures.PersistMode.DEFAULT));
    }
}
