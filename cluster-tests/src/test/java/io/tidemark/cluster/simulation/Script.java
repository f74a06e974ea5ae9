package io.tidemark.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Advances a timeline under a test's control; nothing is random except small delays. */
final class Script {
    private static final long TIMEOUT_NANOS = 60 * Timeline.SECOND;

    private final Timeline timeline;
    private final Violations violations;

    Script(Timeline timeline, Violations violations) {
        this.timeline = timeline;
        this.violations = violations;
    }

    /** Advances until the condition holds. */
    void until(String what, BooleanSupplier isSo) {
        run(what, isSo, TIMEOUT_NANOS);
    }

    /** Advances by this much time. */
    void pass(long nanos) {
        long end = timeline.nowNanos() + nanos;
        timeline.after(nanos, () -> {});
        run("time passes", () -> timeline.nowNanos() >= end, nanos);
    }

    private void run(String what, BooleanSupplier isSo, long timeoutNanos) {
        long deadline = timeline.nowNanos() + timeoutNanos;
        RunLoop.run(timeline, violations, () -> isSo.getAsBoolean() || timeline.nowNanos() > deadline, () -> what);
        assertThat(violations.first())
                .as("%s, after%n%s", what, String.join("\n", timeline.tail()))
                .isNull();
        assertThat(isSo.getAsBoolean())
                .as("%s, after%n%s", what, String.join("\n", timeline.tail()))
                .isTrue();
    }

    /** Advances until the future completes, and returns its result. */
    <T> T answer(CompletableFuture<T> future) {
        until("there is an answer", future::isDone);
        return future.join();
    }
}
