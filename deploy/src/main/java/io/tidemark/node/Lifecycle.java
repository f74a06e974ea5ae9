package io.tidemark.node;

import io.tidemark.node.backend.Backend;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.node.process.Logs;
import io.tidemark.node.process.MemoryWatch;
import io.tidemark.node.process.Signals;
import io.tidemark.storage.runtime.DaemonThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles signals for a running node: shutdown, lame duck mode, reopening the log file and reloading the configuration.
 * Also closes the node for an in-process restart if its store becomes unusable or memory runs out.
 */
final class Lifecycle {
    /** Returned instead of an exit status: the process keeps running and restarts the node. */
    static final int START_AGAIN = -1;

    private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

    private final Node node;
    private final AtomicBoolean shutdownRequested;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<Integer> exitStatus = new CompletableFuture<>();
    private final AtomicBoolean requestShutdown = new AtomicBoolean();
    private final AtomicBoolean lameDuck = new AtomicBoolean();

    /** @param shutdownRequested whether shutdown was requested; shared by all nodes that the process starts in turn */
    Lifecycle(Node node, AtomicBoolean shutdownRequested) {
        this.node = node;
        this.shutdownRequested = shutdownRequested;
    }

    /** Call before the node starts: a script may send a signal as soon as the log says that the server is ready. */
    void install() {
        Signals.on("INT", () -> requestShutdown("interrupt", this::shutDown));
        Signals.on("TERM", () -> {
            if (!Signals.isHandling("USR2") && !lameDuck.get()) {
                requestShutdown("terminated", this::shutDown);
            }
        });
        Signals.on("USR1", () -> trapped("user defined signal 1", this::reopenLog));
        Signals.on("HUP", () -> trapped("hangup", node::reload));
        if (System.getenv("_JAVA_SR_SIGNUM") == null) {
            LOG.warn("SIGUSR2 is left to the JVM: start through the launcher, which sets _JAVA_SR_SIGNUM, for lame duck"
                    + " mode");
        } else {
            Signals.on("USR2", () -> {
                if (lameDuck.compareAndSet(false, true)) {
                    requestShutdown("user defined signal 2", this::lameDuck);
                }
            });
        }
        if (shutdownRequested.get()) { // The signal arrived too late for the previous node to handle.
            requestShutdown(this::shutDown);
        }
    }

    /**
     * Handles the signals received during startup, then waits until the node stops. Returns the exit status of the
     * process, or {@link #START_AGAIN}.
     */
    int awaitEnd(MemoryWatch memory) {
        started.complete(null);
        Backend backend = node.backend();
        if (backend != null) {
            backend.store().ifPresent(store -> {
                store.needsRestart().thenAccept(reason -> run("restart", () -> restart(reason)));
                store.declaredLost().thenAccept(message -> run("declared-lost", () -> exitAsLost(message)));
            });
        }
        memory.await(exitStatus).ifPresent(lack -> abandon(memory, lack));
        return exitStatus.join();
    }

    /** Runs {@code work} on its own thread, then shuts down with the exit status that {@code work} returns. */
    void endAfter(IntSupplier work) {
        run("work", () -> {
            int status = 1;
            try {
                status = work.getAsInt();
            } finally {
                shutDown(status);
            }
        });
    }

    private void requestShutdown(String name, Runnable action) {
        trapped(name);
        requestShutdown(action);
    }

    private void requestShutdown(Runnable action) {
        node.cancelStart();
        onceStarted(action);
    }

    private void trapped(String name, Runnable action) {
        trapped(name);
        onceStarted(action);
    }

    private static void trapped(String name) {
        LOG.info("Trapped \"{}\" signal", name);
    }

    private void onceStarted(Runnable action) {
        run("signal", () -> {
            started.join();
            action.run();
        });
    }

    private static void run(String name, Runnable action) {
        DaemonThreads.named(name).newThread(action).start();
    }

    private void shutDown() {
        shutDown(0);
    }

    private void shutDown(int status) {
        shutdownRequested.set(true);
        if (!requestShutdown.compareAndSet(false, true)) {
            return;
        }
        LOG.info("Initiating Shutdown...");
        try {
            node.close();
            LOG.info("Server Exiting..");
            exitStatus.complete(status);
        } catch (RuntimeException failed) {
            LOG.error("Shutdown failed; what was acknowledged is in the Raft logs", failed);
            exitStatus.complete(1);
        }
    }

    /** Acknowledged data that hasn't reached the store is recovered from the Raft logs, as after a crash. */
    private void restart(String reason) {
        if (!requestShutdown.compareAndSet(false, true)) {
            return;
        }
        LOG.error("{}: this node starts again", reason);
        try {
            node.close();
        } catch (RuntimeException failed) {
            LOG.warn("The store couldn't be closed cleanly: {}", failed.toString());
        }
        exitStatus.complete(shutdownRequested.get() ? 0 : START_AGAIN);
    }

    /** The Raft groups stop first, so that the node acknowledges nothing more. */
    private void exitAsLost(String message) {
        LOG.error(message);
        shutdownRequested.set(true);
        if (!requestShutdown.compareAndSet(false, true)) {
            return;
        }
        try {
            node.abandon(message, () -> {});
        } finally {
            exitStatus.complete(1);
        }
    }

    private void abandon(MemoryWatch memory, String lack) {
        if (!requestShutdown.compareAndSet(false, true)) {
            memory.awaitClosing(exitStatus);
            return;
        }
        memory.recover(node::abandon, lack, this::isShutdownRequested);
        exitStatus.complete(isShutdownRequested() ? 0 : START_AGAIN);
    }

    private boolean isShutdownRequested() {
        return shutdownRequested.get() || lameDuck.get();
    }

    private void lameDuck() {
        LOG.info("Entering lame duck mode, stop accepting new clients");
        node.lameDuck();
        shutDown();
    }

    private void reopenLog() {
        NodeConfig.Logging logging = node.config().logging();
        if (logging.file() == null) {
            return;
        }
        try {
            Logs.configure(logging);
            LOG.info("File log re-opened");
        } catch (ConfigException mistake) {
            LOG.error("File log not re-opened: {}", mistake.getMessage());
        }
    }
}
