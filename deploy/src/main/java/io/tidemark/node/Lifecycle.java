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
 * What signals do to a running node: end it, end it gently, open its log again, read its configuration again. A node whose
 * store is of no use any more, or whose memory has run out, ends by itself, to be started again.
 */
final class Lifecycle {
    /** Instead of an exit status: the process goes on, with a new start of the node. */
    static final int START_AGAIN = -1;

    private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

    private final Node node;
    private final AtomicBoolean endWanted;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<Integer> exitStatus = new CompletableFuture<>();
    private final AtomicBoolean ending = new AtomicBoolean();
    private final AtomicBoolean lameDuck = new AtomicBoolean();

    /** @param endWanted whether the process was told to end; the same one for all nodes that it starts in turn */
    Lifecycle(Node node, AtomicBoolean endWanted) {
        this.node = node;
        this.endWanted = endWanted;
    }

    /** Before the node starts: who reads in its log that it is ready may send a signal at once. */
    void install() {
        Signals.on("INT", () -> ending("interrupt", this::end));
        Signals.on("TERM", () -> {
            if (!Signals.isHandling("USR2") && !lameDuck.get()) {
                ending("terminated", this::end);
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
                    ending("user defined signal 2", this::lameDuck);
                }
            });
        }
        if (endWanted.get()) { // The signal came too late for the node before.
            ending(this::end);
        }
    }

    /** Does what signals asked for meanwhile, and waits for the end: the process' exit status, or {@link #START_AGAIN}. */
    int awaitEnd(MemoryWatch memory) {
        started.complete(null);
        Backend backend = node.backend();
        if (backend != null) {
            backend.store()
                    .ifPresent(store ->
                            store.needsRestart().thenAccept(reason -> run("restart", () -> endToStartAgain(reason))));
        }
        memory.await(exitStatus).ifPresent(lack -> abandon(memory, lack));
        return exitStatus.join();
    }

    /** Runs {@code work} beside the node, and then ends with the exit status that it returns. */
    void endAfter(IntSupplier work) {
        run("work", () -> {
            int status = 1;
            try {
                status = work.getAsInt();
            } finally {
                end(status);
            }
        });
    }

    private void ending(String name, Runnable action) {
        trapped(name);
        ending(action);
    }

    private void ending(Runnable action) {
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

    private void end() {
        end(0);
    }

    private void end(int status) {
        endWanted.set(true);
        if (!ending.compareAndSet(false, true)) {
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

    /** What was acknowledged and isn't in the store is in the Raft logs, as after a crash. */
    private void endToStartAgain(String reason) {
        if (!ending.compareAndSet(false, true)) {
            return;
        }
        LOG.error("{}: this node starts again", reason);
        try {
            node.close();
        } catch (RuntimeException failed) {
            LOG.warn("The store couldn't be closed cleanly: {}", failed.toString());
        }
        exitStatus.complete(endWanted.get() ? 0 : START_AGAIN);
    }

    private void abandon(MemoryWatch memory, String lack) {
        if (!ending.compareAndSet(false, true)) {
            memory.awaitClosing(exitStatus);
            return;
        }
        memory.clear(node::abandon, lack, this::isEndWanted);
        exitStatus.complete(isEndWanted() ? 0 : START_AGAIN);
    }

    private boolean isEndWanted() {
        return endWanted.get() || lameDuck.get();
    }

    private void lameDuck() {
        LOG.info("Entering lame duck mode, stop accepting new clients");
        node.lameDuck();
        end();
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
