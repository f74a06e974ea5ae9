package io.tidemark.node;

import io.tidemark.node.config.CommandLine;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.node.process.FatalErrors;
import io.tidemark.node.process.Logs;
import io.tidemark.node.process.MemoryWatch;
import io.tidemark.node.process.StartException;
import io.tidemark.node.process.Version;
import io.tidemark.node.recovery.BackupCommand;
import io.tidemark.node.recovery.CommandException;
import io.tidemark.node.recovery.RecoverCommand;
import io.tidemark.node.verify.VerifyCommand;
import io.tidemark.stream.model.ApiLevel;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;

/**
 * The entry point. Invoked as {@code nats-server}, it has that server's defaults; as {@code tidemark}, it has JetStream
 * enabled.
 */
public final class Main {
    /** The name under which the launcher was invoked. */
    static final String PROGRAM = System.getProperty("tidemark.program", "nats-server");

    private static final NodeConfig.Defaults DEFAULTS =
            System.getProperty("tidemark.defaults", "").equals("store")
                    ? NodeConfig.Defaults.STORE
                    : NodeConfig.Defaults.ORIGINAL;

    private Main() {}

    /** Reads the current configuration from the command line, the configuration file and the environment. */
    public static NodeConfig read(CommandLine commandLine) {
        return NodeConfig.read(commandLine, System.getenv(), DEFAULTS);
    }

    public static void main(String[] arguments) {
        int code = run(arguments, System.out, System.err);
        LogManager.shutdown();
        System.out.flush();
        System.exit(code);
    }

    /** Returns the exit status. */
    static int run(String[] arguments, PrintStream out, PrintStream err) {
        CommandLine commandLine;
        try {
            commandLine = CommandLine.parse(arguments);
        } catch (CommandLine.UsageException usage) {
            err.println(usage.getMessage());
            out.print(CommandLine.usage(PROGRAM));
            // nats-server exits with 0 here, but a script must not take a mistyped recovery for a successful one.
            return Stream.of(arguments).anyMatch(List.of("recover", "backup", "verify")::contains) ? 1 : 0;
        }
        String word = commandLine.words().isEmpty() ? "" : commandLine.words().get(0);
        if (commandLine.has("v") || word.equals("version")) {
            out.println(PROGRAM + ": v" + ApiLevel.SERVER_VERSION);
            err.println("Tidemark " + Version.text());
            return 0;
        }
        if (commandLine.has("h") || commandLine.has("help_tls") || word.equals("help")) {
            out.print(CommandLine.usage(PROGRAM));
            return 0;
        }
        try {
            return switch (word) {
                case "" -> serve(commandLine, err);
                case "recover" ->
                    new RecoverCommand(commandLine, readForCommand(commandLine), List.of(arguments), out).run();
                case "backup" -> new BackupCommand(commandLine, readForCommand(commandLine), out).run();
                case "verify" -> {
                    Logs.configureForCommand();
                    yield new VerifyCommand(commandLine, out).run();
                }
                default -> throw new ConfigException("unrecognized command: \"" + word + "\"");
            };
        } catch (ConfigException | CommandException mistake) {
            err.println(PROGRAM + ": " + mistake.getMessage());
            return 1;
        }
    }

    /** A command logs only errors, and never into the node's log file. */
    private static NodeConfig readForCommand(CommandLine commandLine) {
        Logs.configureForCommand();
        return NodeConfig.read(commandLine, System.getenv(), NodeConfig.Defaults.STORE);
    }

    private static int serve(CommandLine commandLine, PrintStream err) {
        if (commandLine.has("t") && !commandLine.given("c")) {
            throw new ConfigException("must specify [-c, --config] option to check configuration file syntax");
        }
        NodeConfig config = read(commandLine);
        if (commandLine.has("t")) {
            DryRun.check(config);
            err.println(PROGRAM + ": configuration file " + commandLine.text("c") + " is valid ("
                    + config.files().digest() + ")");
            return 0;
        }
        Logs.configure(config.logging());
        return runNodes(config, commandLine);
    }

    /** Runs a node, and a new one after each in-process restart, until the final shutdown. Returns the exit status. */
    private static int runNodes(NodeConfig config, CommandLine commandLine) {
        MemoryWatch memory = new MemoryWatch(Runtime.getRuntime()::halt);
        FatalErrors.install(memory);
        NodeConfig current = config;
        AtomicBoolean shutdownRequested = new AtomicBoolean();
        while (true) {
            Node node;
            try {
                node = new Node(current, () -> read(commandLine));
            } catch (StartException refused) {
                LogManager.getLogger(Main.class).fatal(refused.getMessage());
                return 1;
            }
            int status = run(node, new Lifecycle(node, shutdownRequested), memory);
            if (status != Lifecycle.START_AGAIN) {
                return status;
            }
            current = node.config();
        }
    }

    /** Returns the exit status, or {@link Lifecycle#START_AGAIN}. */
    private static int run(Node node, Lifecycle lifecycle, MemoryWatch memory) {
        lifecycle.install();
        try {
            node.start();
        } catch (StartException failed) {
            LogManager.getLogger(Main.class).fatal(failed.getMessage());
            node.close();
            return 1;
        } catch (RuntimeException failed) {
            // Exit, or threads that have already started would keep a useless process alive.
            LogManager.getLogger(Main.class).fatal("Can't start", failed);
            return 1;
        }
        if (Boolean.getBoolean("tidemark.training")) {
            lifecycle.endAfter(() -> train(node));
        }
        return lifecycle.awaitEnd(memory);
    }

    /** Returns the exit status. */
    private static int train(Node node) {
        try {
            CdsTrainingRun.of(node, 1);
            ClusterTrainingRun.in(node.config().jetStream().storeDirectory().resolveSibling("cluster"));
            return 0;
        } catch (IOException failed) {
            LogManager.getLogger(Main.class).fatal("The training run failed", failed);
            return 1;
        }
    }
}
