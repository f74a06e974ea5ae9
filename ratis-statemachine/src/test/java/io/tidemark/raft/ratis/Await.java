package io.tidemark.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.raft.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/** Awaitility with this module's timeouts. A failure shows the state of the nodes. */
public final class Await {
    private static final long DEADLINE_SECONDS = 60;

    private Await() {}

    public static void until(BooleanSupplier condition, Supplier<?> state) {
        within(Duration.ofSeconds(DEADLINE_SECONDS), condition, state);
    }

    static void within(Duration time, BooleanSupplier condition, Supplier<?> state) {
        try {
            polling().atMost(time).until(condition::getAsBoolean);
        } catch (ConditionTimeoutException late) {
            throw new AssertionError("not within " + time.toSeconds() + " s: " + state.get(), late);
        }
    }

    /** Fails if the condition becomes true within the given time. */
    static void never(Duration time, BooleanSupplier condition, Supplier<?> state) {
        polling().during(time).atMost(time.plusSeconds(DEADLINE_SECONDS)).until(() -> {
            assertThat(condition.getAsBoolean())
                    .withFailMessage(() -> "came true: " + state.get())
                    .isFalse();
            return true;
        });
    }

    private static ConditionFactory polling() {
        return await().pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2));
    }

    /** Retries the attempt while it is unavailable, for example during an election, and returns its result. */
    static <T> T available(Supplier<T> attempt, Supplier<?> state) {
        List<T> results = new ArrayList<>();
        until(
                () -> {
                    try {
                        return results.add(attempt.get());
                    } catch (UnavailableException e) {
                        return false;
                    }
                },
                state);
        return results.get(0);
    }

    static <T> T result(CompletableFuture<T> future) {
        try {
            return future.get(DEADLINE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new AssertionError(e.getCause());
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }
}
