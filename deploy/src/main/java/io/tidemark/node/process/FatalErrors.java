package io.tidemark.node.process;

import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Halts the process when a thread dies of a {@code VirtualMachineError}, unless a {@link MemoryWatch} handles the
 * error, because that thread's work is no longer done. A supervisor is expected to restart the node. The JVM exits on
 * its own when the heap is exhausted. Errors of a single request or stream don't get here; they fail only that request
 * or stream.
 */
public final class FatalErrors implements Thread.UncaughtExceptionHandler {
    /** The status with which the JVM itself exits on a full heap. */
    public static final int EXIT_STATUS = 3;

    private static final Logger LOG = LogManager.getLogger(FatalErrors.class);

    private final IntConsumer end;
    private final Predicate<Throwable> isHandled;

    /** @param end halts the process immediately with the given status */
    FatalErrors(IntConsumer end, Predicate<Throwable> isHandled) {
        this.isHandled = isHandled;
        this.end = end;
    }

    public static FatalErrors ofProcess() {
        return new FatalErrors(Runtime.getRuntime()::halt, error -> false);
    }

    public static void install(MemoryWatch memory) {
        Thread.setDefaultUncaughtExceptionHandler(new FatalErrors(Runtime.getRuntime()::halt, memory::handle));
    }

    /**
     * Halts the process for a reason that a restart won't fix. If several threads call this at once, only the first one
     * logs.
     */
    public void reportAndHalt(String reason) {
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
        if (isHandled.test(error)) {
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
