package io.tidemark.node.process;

import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Ends the process when a thread has met an error of the JVM's, unless a {@link MemoryWatch} takes it on: what that thread did,
 * nobody does any more. A supervisor starts the node again. The JVM itself ends when it finds no room in its heap. Errors of a
 * single request or stream don't get here: they fail that one.
 */
public final class FatalErrors implements Thread.UncaughtExceptionHandler {
    /** The JVM's own for a full heap. */
    public static final int EXIT_STATUS = 3;

    private static final Logger LOG = LogManager.getLogger(FatalErrors.class);

    private final IntConsumer end;
    private final Predicate<Throwable> isTakenOn;

    /** @param end ends the process at once with that status */
    FatalErrors(IntConsumer end, Predicate<Throwable> isTakenOn) {
        this.isTakenOn = isTakenOn;
        this.end = end;
    }

    public static FatalErrors ofProcess() {
        return new FatalErrors(Runtime.getRuntime()::halt, error -> false);
    }

    public static void install(MemoryWatch memory) {
        Thread.setDefaultUncaughtExceptionHandler(new FatalErrors(Runtime.getRuntime()::halt, memory::takeOn));
    }

    /** Ends the process for a reason that another start doesn't remove. Of threads that find one together, the first says it. */
    public void cannotGoOn(String reason) {
        synchronized (FatalErrors.class) {
            LOG.fatal("This node ends: {}", reason);
            end.accept(1);
        }
    }

    @Override
    public void uncaughtException(Thread thread, Throwable error) {
        if (!(error instanceof VirtualMachineError)) {
            LOG.error("{} has died", thread.getName(), error);
            return;
        }
        if (isTakenOn.test(error)) {
            return;
        }
        try {
            LOG.fatal(
                    "{} has failed, so this node ends and has to be started again: {}",
                    thread.getName(),
                    error.toString());
        } finally {
            end.accept(EXIT_STATUS);
        }
    }
}
