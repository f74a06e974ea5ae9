package io.tidemark.node.config;

import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.node.config.syntax.ConfigValue;
import io.tidemark.node.config.syntax.ConfigValue.TextValue;
import io.tidemark.raft.ClusterSecret.Credentials;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Applies the command-line flags, which override the configuration file. */
final class FlagOverrides {
    private final CommandLine flags;
    private final Problems problems;

    FlagOverrides(CommandLine flags, Problems problems) {
        this.flags = flags;
        this.problems = problems;
    }

    void apply(ConfigDraft draft) {
        refuse("profile");
        ignore("max_traced_msg_len", "connect_retries");
        server(draft);
        log(draft);
        encryption(draft);
        if (flags.given("js")) {
            draft.jetStream.enabled = flags.has("js");
        }
        text("sd", value -> {
            draft.jetStream.storeDirectory = Path.of(value);
            draft.topStoreDirectory = null;
        });
        credentials(draft);
        cluster(draft);
        problems.check();
    }

    private void server(ConfigDraft draft) {
        text("a", value -> draft.host = value);
        text("p", value -> draft.port = Integer.parseInt(value) == 0 ? 4222 : Integer.parseInt(value));
        text("n", value -> draft.serverName = value);
        text("P", value -> draft.pidFile = Path.of(value));
        text("m", value -> draft.monitorPort = Integer.parseInt(value));
        text("ms", value -> {
            draft.monitorPort = Integer.parseInt(value);
            draft.isMonitorEncrypted = true;
        });
        text("client_advertise", value -> draft.clientAdvertise = value);
        text("ports_file_dir", value -> draft.portsDirectory = Path.of(value));
    }

    private void encryption(ConfigDraft draft) {
        if (flags.has("tls") || flags.has("tlsverify")) {
            draft.tls().verify |= flags.has("tlsverify");
        }
        text("tlscert", value -> draft.tls().certificate = Path.of(value));
        text("tlskey", value -> draft.tls().key = Path.of(value));
        text("tlscacert", value -> draft.tls().authorities = Path.of(value));
    }

    private void log(ConfigDraft draft) {
        text("l", value -> draft.logFile = Path.of(value));
        text("log_size_limit", value -> draft.logSizeLimit = Long.parseLong(value));
        text("s", value -> draft.syslog = Boolean.parseBoolean(value));
        text("r", value -> draft.remoteSyslog = Addresses.syslog(cell("remote_syslog", value)));
        text("T", value -> draft.logTime = Boolean.parseBoolean(value));
        text("logtime_utc", value -> draft.logUtc = Boolean.parseBoolean(value));
        draft.debug |= flags.has("D") || flags.has("DV") || flags.has("DVV");
        draft.trace |= flags.has("V") || flags.has("VV") || flags.has("DV") || flags.has("DVV");
    }

    private void credentials(ConfigDraft draft) {
        if (flags.given("user") || flags.given("auth")) {
            draft.users.clear();
            draft.usersGiven = false;
            draft.token = "";
            draft.user = "";
        }
        text("user", value -> {
            draft.user = value;
            String password = flags.text("pass");
            draft.password = password == null ? "" : password;
        });
        text("auth", value -> {
            draft.token = value;
            draft.user = "";
        });
    }

    private void cluster(ConfigDraft draft) {
        text("cluster", value -> {
            String address = value.replaceFirst("^[a-z-]+://", "").replaceFirst("^[^@]*@", "");
            draft.cluster().listenAt(Addresses.parse(cell("cluster", value), address, "0.0.0.0"));
            Credentials given =
                    Addresses.credentials(cell("cluster", value), value).orElse(Credentials.NONE);
            draft.cluster().user = given.user();
            draft.cluster().password = given.password();
        });
        text("cluster_name", value -> draft.cluster().name = value);
        text("cluster_advertise", value -> draft.cluster().advertise = value);
        if (flags.given("no_advertise")) {
            draft.cluster().advertiseClients = !flags.has("no_advertise");
        }
        text("routes", value -> {
            if (draft.cluster == null) {
                throw new ConfigException("solicited routes require cluster capabilities, e.g. --cluster");
            }
            draft.cluster().routes.clear();
            draft.cluster().routeCredentials.clear();
            for (String route : value.strip().split("\\s*,\\s*", -1)) {
                draft.cluster().routes.add(Addresses.route(cell("routes", route), route));
                Addresses.routeCredentials(cell("routes", route), route)
                        .ifPresent(draft.cluster().routeCredentials::add);
            }
        });
    }

    private Cell cell(String flag, String value) {
        return new Cell(new ConfigValue.Place("--" + flag, 0, 0), flag, new TextValue(value), problems);
    }

    private void refuse(String... names) {
        for (String name : names) {
            if (flags.given(name) && !"false".equals(flags.text(name))) {
                throw new ConfigException("flag -" + name + " is not supported yet");
            }
        }
    }

    private void ignore(String... names) {
        for (String name : names) {
            if (flags.given(name)) {
                problems.warn("Flag --" + name + " has no effect");
            }
        }
    }

    private void text(String name, Consumer<String> set) {
        String value = flags.text(name);
        if (value == null) {
            return;
        }
        try {
            set.accept(value);
        } catch (Problems.Noted noted) {
            // The error is already recorded; go on to check the remaining flags.
            return;
        }
    }
}
