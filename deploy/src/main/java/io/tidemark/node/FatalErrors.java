package io.tidemark.node;

import java.util.function.IntConsumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Ends the process when one of its threads has died of an error of the JVM's, such as a lack of direct memory or of threads:
 * what that thread did, nobody does any more. A supervisor starts the node again. The JVM itself does so for a full heap.
 * Errors of a single request or stream don't get here: they fail that one.
 */
final class FatalErrors implements Thread.UncaughtExceptionHandler {
    /** The JVM's own for a full heap. */
    static final int EXIT_STATUS = 3;

    private static final Logger LOG = LogManager.getLogger(FatalErrors.class);

    private final IntConsumer end;

    /** @param end ends the process at once with that status */
    FatalErrors(IntConsumer end) {
        this.end = end;
    }

    static FatalErrors ofProcess() {
        return new FatalErrors(Runtime.getRuntime()::halt);
    }

    static void install() {
        Thread.setDefaultUncaughtExceptionHandler(ofProcess());
    }

    /** Ends the process for a reason that another start doesn't remove. Of threads that find one together, the first says it. */
    void cannotGoOn(String reason) {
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
        try {
            LOG.fatal(
                    "{} has died, so this node ends and has to be started again: {}",
                    thread.getName(),
                    error.toString());
        } finally {
            end.accept(EXIT_STATUS);
        }
    }
}
