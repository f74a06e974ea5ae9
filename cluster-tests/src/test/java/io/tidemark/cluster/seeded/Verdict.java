package io.tidemark.cluster.seeded;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.logging.log4j.LogManager;
import org.jspecify.annotations.Nullable;

/** Records the first violation of a run. Any thread. */
final class Verdict {
    /** A violated invariant. Throwing it stops the run. */
    static final class Violation extends RuntimeException {
        Violation(Invariant invariant, String evidence) {
            super(invariant + ": " + evidence, null, false, false);
        }
    }

    private final Set<Invariant> ignored;
    private final AtomicReference<@Nullable Violation> first = new AtomicReference<>();

    Verdict(Set<Invariant> ignored) {
        this.ignored = ignored;
    }

    void violated(Invariant invariant, String evidence) {
        if (!ignored.contains(invariant) && first.compareAndSet(null, new Violation(invariant, evidence))) {
            LogManager.getLogger(Verdict.class).error("violated {}: {}", invariant, evidence);
        }
    }

    void violated(Invariant invariant, String what, Throwable cause) {
        StringWriter trace = new StringWriter();
        cause.printStackTrace(new PrintWriter(trace));
        violated(invariant, what + ": " + trace);
    }

    Optional<Violation> violation() {
        return Optional.ofNullable(first.get());
    }

    /** Throws the violation, if there is one. */
    void check() {
        Violation found = first.get();
        if (found != null) {
            throw found;
        }
    }

    /** Starts a daemon thread whose failure fails the run. */
    Thread spawn(String name, Runnable task) {
        Thread thread = new Thread(task, "seeded-" + name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((dead, cause) -> {
            if (!(cause instanceof Violation)) {
                violated(Invariant.HARNESS_WORKS, name, cause);
            }
        });
        thread.start();
        return thread;
    }
}
