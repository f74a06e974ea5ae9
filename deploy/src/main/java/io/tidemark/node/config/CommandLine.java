package io.tidemark.node.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The command line, parsed as Go does: one dash or two, {@code -x v} or {@code -x=v}; boolean flags only as {@code -x}
 * or {@code -x=false}. Parsing stops at the first argument that isn't a flag.
 *
 * @param values keyed by the flag's first name
 * @param words the arguments after the flags
 */
public record CommandLine(Map<String, String> values, List<String> words) {
    /**
     * An invalid command line. The message goes to standard error and the usage to standard output; the exit code is 0.
     */
    public static final class UsageException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        UsageException(String message) {
            super(message);
        }
    }

    /** The type of a flag's value. */
    private enum Takes {
        SWITCH,
        TEXT,
        NUMBER,
        BYTES
    }

    private record Flag(Takes takes, String description, List<String> names) {}

    private static final List<Flag> FLAGS = List.of(
            flag(Takes.TEXT, "Host to bind to (default 0.0.0.0)", "a", "addr", "net"),
            flag(Takes.NUMBER, "Port for clients (default 4222, -1 for a random one)", "p", "port"),
            flag(Takes.TEXT, "Server name", "n", "name", "server_name"),
            flag(Takes.TEXT, "File to write the process id to", "P", "pid"),
            flag(Takes.NUMBER, "Port for HTTP monitoring", "m", "http_port"),
            flag(Takes.NUMBER, "Port for HTTPS monitoring", "ms", "https_port"),
            flag(Takes.TEXT, "Configuration file", "c", "config"),
            flag(Takes.SWITCH, "Check the configuration file and exit", "t"),
            flag(
                    Takes.TEXT,
                    "Send a signal to a running server: ldm, stop, quit, term, reopen, reload",
                    "sl",
                    "signal"),
            flag(Takes.TEXT, "Client URL to advertise to other servers", "client_advertise"),
            flag(Takes.TEXT, "Directory for the ports file", "ports_file_dir"),
            flag(Takes.TEXT, "File to log to", "l", "log"),
            flag(Takes.SWITCH, "Timestamp log lines (default true)", "T", "logtime"),
            flag(Takes.SWITCH, "Timestamp log lines in UTC", "logtime_utc"),
            flag(Takes.SWITCH, "Log to syslog", "s", "syslog"),
            flag(Takes.TEXT, "Log to a syslog server", "r", "remote_syslog"),
            flag(Takes.BYTES, "Size in bytes at which the log file is rotated", "log_size_limit"),
            flag(Takes.NUMBER, "Maximum traced message length", "max_traced_msg_len"),
            flag(Takes.SWITCH, "Log debugging information", "D", "debug"),
            flag(Takes.SWITCH, "Trace the protocol", "V", "trace"),
            flag(Takes.SWITCH, "Trace verbosely", "VV"),
            flag(Takes.SWITCH, "Debug and trace", "DV"),
            flag(Takes.SWITCH, "Debug and trace verbosely", "DVV"),
            flag(Takes.SWITCH, "Enable JetStream", "js", "jetstream"),
            flag(Takes.TEXT, "Store directory", "sd", "store_dir"),
            flag(Takes.TEXT, "User that clients must name", "user"),
            flag(Takes.TEXT, "Password that clients must give", "pass"),
            flag(Takes.TEXT, "Token that clients must give", "auth"),
            flag(Takes.SWITCH, "Enable TLS", "tls"),
            flag(Takes.SWITCH, "Enable TLS and verify clients", "tlsverify"),
            flag(Takes.TEXT, "Certificate file", "tlscert"),
            flag(Takes.TEXT, "Private key file", "tlskey"),
            flag(Takes.TEXT, "CA file", "tlscacert"),
            flag(Takes.TEXT, "Routes to solicit and connect", "routes"),
            flag(Takes.TEXT, "Cluster URL to listen on", "cluster", "cluster_listen"),
            flag(Takes.TEXT, "Cluster name", "cluster_name"),
            flag(Takes.TEXT, "Cluster URL to advertise to other servers", "cluster_advertise"),
            flag(Takes.SWITCH, "Don't advertise known cluster addresses to clients", "no_advertise"),
            flag(Takes.NUMBER, "Connect retries for routes", "connect_retries"),
            flag(Takes.NUMBER, "Profiling port", "profile"),
            flag(Takes.SWITCH, "Print the version and exit", "v", "version"),
            flag(Takes.SWITCH, "Print this and exit", "h", "help"),
            flag(Takes.SWITCH, "Print the TLS help and exit", "help_tls"));

    /** The further flags of each command. */
    private static final Map<String, List<Flag>> COMMAND_FLAGS = Map.of(
            "recover",
            List.of(flag(Takes.TEXT, "", "lost"), flag(Takes.SWITCH, "", "confirm"), flag(Takes.SWITCH, "", "empty")),
            "backup",
            List.of(flag(Takes.TEXT, "", "stream"), flag(Takes.TEXT, "", "account")),
            "verify",
            Stream.of("stream", "head", "server", "creds", "domain")
                    .map(name -> flag(Takes.TEXT, "", name))
                    .toList());

    private static final String COMMANDS = """

            Commands:
                recover -c FILE [--lost NODE,...] [--empty] [--confirm]
                    Recover a cluster that has lost a majority. FILE is the configuration of a running node.
                    Without --confirm, only shows the plan. With --empty, streams without a replica continue empty.
                backup (-c FILE | --store_dir DIRECTORY) [--account NAME] [--stream NAME] [TARGET]
                    Write the streams of a stopped node to the directory TARGET. Without TARGET, only lists them.
                verify (--stream NAME [--server URL] [--creds FILE] [--domain NAME] | BACKUP) [--head SEQUENCE:HASH,...]
                    Check the hash chain of a tamper-evident stream, or of its backup in the directory BACKUP.
                    Takes --tlscacert, --tlscert and --tlskey for the connection.
            """;

    public CommandLine {
        values = Map.copyOf(values);
        words = List.copyOf(words);
    }

    /** Throws {@link UsageException}. */
    public static CommandLine parse(String... arguments) {
        CommandLine line = parse(byName(List.of()), arguments);
        List<Flag> further = line.words.isEmpty() ? null : COMMAND_FLAGS.get(line.words.get(0));
        if (further == null) {
            return line;
        }
        // A command's flags and words may come in any order.
        Map<String, String> values = new LinkedHashMap<>(line.values);
        List<String> words = new ArrayList<>();
        while (!line.words.isEmpty()) {
            words.add(line.words.get(0));
            line = parse(byName(further), line.words.stream().skip(1).toArray(String[]::new));
            values.putAll(line.values);
        }
        return new CommandLine(values, words);
    }

    private static CommandLine parse(Map<String, Flag> flags, String[] arguments) {
        Map<String, String> values = new LinkedHashMap<>();
        int next = 0;
        while (next < arguments.length) {
            String argument = arguments[next];
            if (argument.length() < 2 || argument.charAt(0) != '-') {
                break;
            }
            next++;
            if (argument.equals("--")) {
                break;
            }
            String body = argument.substring(argument.startsWith("--") ? 2 : 1);
            int equals = body.indexOf('=');
            String name = equals < 0 ? body : body.substring(0, equals);
            Flag flag = flags.get(name);
            if (flag == null) {
                throw new UsageException("flag provided but not defined: -" + name);
            }
            String value;
            if (equals >= 0) {
                value = body.substring(equals + 1);
            } else if (flag.takes() == Takes.SWITCH) {
                value = "true";
            } else if (next < arguments.length) {
                value = arguments[next++];
            } else {
                throw new UsageException("flag needs an argument: -" + name);
            }
            values.put(flag.names().get(0), check(flag, name, value));
        }
        return new CommandLine(values, List.of(arguments).subList(next, arguments.length));
    }

    /** The flag's value as text; null if it wasn't given. */
    public @Nullable String text(String firstName) {
        return values.get(firstName);
    }

    /** True if the boolean flag was given and isn't false. */
    public boolean has(String firstName) {
        return "true".equals(values.get(firstName));
    }

    public boolean given(String firstName) {
        return values.containsKey(firstName);
    }

    /** The help text: the flags with their descriptions. */
    public static String usage(String program) {
        StringBuilder usage = new StringBuilder("\nUsage: " + program + " [options]\n\nOptions:\n");
        for (Flag flag : FLAGS) {
            List<String> names = new ArrayList<>();
            for (String name : flag.names()) {
                names.add((name.length() <= 3 && flag.names().indexOf(name) == 0 ? "-" : "--") + name);
            }
            String left = String.join(", ", names)
                    + (flag.takes() == Takes.SWITCH ? "" : flag.takes() == Takes.TEXT ? " <value>" : " <n>");
            usage.append(String.format("    %-38s %s%n", left, flag.description()));
        }
        return usage.append(COMMANDS).toString();
    }

    private static String check(Flag flag, String name, String value) {
        if (flag.takes() == Takes.SWITCH) {
            return switch (value) {
                case "1", "t", "T", "true", "TRUE", "True" -> "true";
                case "0", "f", "F", "false", "FALSE", "False" -> "false";
                default ->
                    throw new UsageException("invalid boolean value \"" + value + "\" for -" + name + ": parse error");
            };
        }
        if (flag.takes() != Takes.TEXT) {
            try {
                return Long.toString(flag.takes() == Takes.BYTES ? Long.parseLong(value) : Integer.parseInt(value));
            } catch (NumberFormatException bad) {
                throw new UsageException("invalid value \"" + value + "\" for flag -" + name + ": parse error");
            }
        }
        return value;
    }

    /** The first name of each flag. */
    static List<String> names() {
        return FLAGS.stream().map(flag -> flag.names().get(0)).toList();
    }

    private static Flag flag(Takes takes, String description, String... names) {
        return new Flag(takes, description, List.of(names));
    }

    private static Map<String, Flag> byName(List<Flag> further) {
        Map<String, Flag> byName = new HashMap<>();
        for (Flag flag : Stream.concat(FLAGS.stream(), further.stream()).toList()) {
            for (String name : flag.names()) {
                byName.put(name, flag);
            }
        }
        return Map.copyOf(byName);
    }
}
