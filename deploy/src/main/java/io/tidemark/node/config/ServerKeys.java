package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.ignored;
import static io.tidemark.node.config.ConfigSection.refused;
import static io.tidemark.node.config.ConfigSection.used;

import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.NodeConfig.Listen;
import io.tidemark.node.config.WebSocketKeys.WebSocketDraft;
import io.tidemark.node.config.syntax.ConfigValue.TextValue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The top-level keys: listeners, logging, files, connection limits and the nested blocks. */
final class ServerKeys {
    private ServerKeys() {}

    /** The top level of the file. */
    static ConfigSection<ConfigDraft> block() {
        return new ConfigSection<>(
                "",
                List.of(
                        used("listen", "0.0.0.0:4222", "Host and port for clients.", (draft, value) -> {
                            Listen listen = Addresses.read(value, draft.host);
                            draft.host = listen.host();
                            draft.port = listen.port();
                        }),
                        used("host/net", "0.0.0.0", "Host for clients.", (draft, value) -> draft.host = value.text()),
                        used(
                                "port",
                                "4222",
                                "Port for clients; -1 selects a free port.",
                                (draft, value) -> draft.port = value.count()),
                        used(
                                "server_name",
                                "the server id",
                                "Name of the node; required in a cluster with JetStream.",
                                (draft, value) -> {
                                    draft.serverName = value.word();
                                    if (draft.serverName.indexOf(' ') >= 0) {
                                        throw value.problems().at(value.place(), "server name cannot contain spaces");
                                    }
                                }),
                        used(
                                "client_advertise",
                                "",
                                "Address (`host:port`) advertised to clients.",
                                (draft, value) -> draft.clientAdvertise = value.word()),
                        used("http", "off", "Host and port of the HTTP monitoring endpoints.", (draft, value) -> {
                            Listen listen = Addresses.read(value, draft.host);
                            draft.monitorHost = listen.host();
                            draft.monitorPort = listen.port();
                        }),
                        used(
                                "http_port/monitor_port",
                                "off",
                                "Port of the HTTP monitoring endpoints; -1 selects a free port.",
                                (draft, value) -> draft.monitorPort = value.count()),
                        used(
                                "http_base_path",
                                "",
                                "Path prefix of the monitoring endpoints.",
                                (draft, value) -> draft.monitorBasePath = value.text()),
                        used(
                                "+http_authorization",
                                "none",
                                "Credentials required by the monitoring endpoints: `{ user: …, password: …"
                                        + " }` or `{ token: … }`.",
                                (draft, value) -> draft.monitorUsers = AuthorizationKeys.monitoring(value)),
                        used(
                                "https",
                                "off",
                                "Host and port for monitoring over HTTPS, with the certificates of the `tls` block.",
                                (draft, value) -> {
                                    Listen listen = Addresses.read(value, draft.host);
                                    draft.monitorHost = listen.host();
                                    draft.monitorPort = listen.port();
                                    draft.isMonitorEncrypted = true;
                                }),
                        used(
                                "https_port",
                                "off",
                                "Port for monitoring over HTTPS; -1 selects a free port.",
                                (draft, value) -> {
                                    draft.monitorPort = value.count();
                                    draft.isMonitorEncrypted = true;
                                }),
                        used(
                                "debug",
                                "false",
                                "Log debugging information.",
                                (draft, value) -> draft.debug = value.flag()),
                        used("trace", "false", "Log protocol traffic.", (draft, value) -> draft.trace = value.flag()),
                        used("logtime", "true", "Timestamp log lines.", (draft, value) -> draft.logTime = value.flag()),
                        used(
                                "logtime_utc",
                                "false",
                                "Write log timestamps in UTC.",
                                (draft, value) -> draft.logUtc = value.flag()),
                        used(
                                "log_file/logfile",
                                "standard error",
                                "File to log to.",
                                (draft, value) -> draft.logFile = value.optionalPath()),
                        used(
                                "logfile_size_limit/log_size_limit",
                                "unlimited",
                                "Size at which the log file is [rotated](#logging).",
                                (draft, value) -> draft.logSizeLimit = value.sizeOrWarning()),
                        used(
                                "logfile_max_num/log_max_num",
                                "unlimited",
                                "Number of log files that rotation keeps, including the current one.",
                                (draft, value) -> draft.logMaxFiles = value.sizeOrWarning()),
                        used(
                                "syslog",
                                "false",
                                "Log to this machine's syslog daemon, at `/dev/log`.",
                                (draft, value) -> draft.syslog = value.flag()),
                        used(
                                "remote_syslog",
                                "",
                                "Log to the syslog daemon at `udp://HOST:PORT`, `tcp://HOST:PORT` or `unix:///PATH`.",
                                (draft, value) -> draft.remoteSyslog = Addresses.syslog(value)),
                        used(
                                "pid_file/pidfile",
                                "",
                                "File to write the process id to.",
                                (draft, value) -> draft.pidFile = value.optionalPath()),
                        used(
                                "ports_file_dir",
                                "",
                                "Directory for the ports file, which lists the node's listen addresses.",
                                (draft, value) -> draft.portsDirectory = Path.of(value.text())),
                        used(
                                "max_control_line",
                                "4096",
                                "Maximum length of a protocol control line, in bytes.",
                                (draft, value) -> draft.maxControlLine = (int) value.size()),
                        used(
                                "max_payload",
                                "1048576",
                                "Maximum size of a message in bytes, including headers.",
                                (draft, value) -> {
                                    if (value.number() > Integer.MAX_VALUE) {
                                        throw value.problems().at(value.place(), "max_payload value is too big");
                                    }
                                    draft.maxPayload = value.count();
                                }),
                        used(
                                "max_pending",
                                "67108864",
                                "Maximum outbound bytes buffered for one client.",
                                (draft, value) -> draft.maxPending = value.number()),
                        used(
                                "max_connections/max_conn",
                                "65536",
                                "Maximum number of client connections.",
                                (draft, value) -> draft.maxConnections = value.count()),
                        used(
                                "max_subscriptions/max_subs",
                                "0",
                                "Maximum number of subscriptions per connection; 0 means unlimited.",
                                (draft, value) -> draft.maxSubscriptions = Math.max(0, value.count())),
                        used(
                                "max_sub_tokens/+max_subscription_tokens",
                                "0",
                                "Maximum number of tokens in a subscription's subject, from 1 to 255;"
                                        + " unlimited if not set.",
                                (draft, value) -> {
                                    long tokens = value.number();
                                    if (tokens > 255) {
                                        throw value.problems().at(value.place(), "max_sub_tokens value is too big");
                                    } else if (tokens <= 0) {
                                        throw value.problems()
                                                .at(value.place(), "max_sub_tokens value can not be negative");
                                    }
                                    draft.maxSubTokens = (int) tokens;
                                }),
                        used(
                                "ping_interval",
                                "2m",
                                "Interval between pings to a client.",
                                (draft, value) -> draft.pingInterval = value.duration()),
                        used(
                                "ping_max",
                                "2",
                                "Number of unanswered pings after which a connection is closed as stale.",
                                (draft, value) -> draft.pingMax = value.count()),
                        used(
                                "write_deadline",
                                "10s",
                                "Timeout for a blocked write to a client.",
                                (draft, value) -> draft.writeDeadline = value.duration()),
                        used(
                                "lame_duck_duration",
                                "2m",
                                "Period over which lame duck mode closes client connections; at least 30s.",
                                (draft, value) -> {
                                    Duration duration = goDuration(value);
                                    if (duration.compareTo(Duration.ofSeconds(30)) < 0) {
                                        throw value.problems()
                                                .at(
                                                        value.place(),
                                                        "invalid lame_duck_duration of " + value.text()
                                                                + ", minimum is 30 seconds");
                                    }
                                    draft.lameDuckDuration = duration;
                                }),
                        used(
                                "lame_duck_grace_period",
                                "10s",
                                "Delay before lame duck mode closes the first client connection.",
                                (draft, value) -> draft.lameDuckGrace = goDuration(value)),
                        used(
                                "authorization",
                                "none",
                                "Client authentication: see the `authorization` block.",
                                (draft, value) -> {
                                    draft.authorizationGiven = true;
                                    AuthorizationKeys.block().read(value, draft);
                                }),
                        used(
                                "accounts",
                                "$G",
                                "Accounts by name, each with its own subject namespace: see the `accounts` block.",
                                (draft, value) -> AccountKeys.read(draft, value)),
                        used(
                                "no_auth_user",
                                "",
                                "Configured user assigned to clients that present no credentials.",
                                (draft, value) -> draft.noAuthUser = value.word()),
                        used("system_account/system", "$SYS", "Name of the system account.", (draft, value) -> {
                            draft.systemAccount = value.word();
                            draft.systemAccountGiven = true;
                        }),
                        used(
                                "no_system_account/+no_system/+no_sys_acc",
                                "false",
                                "Run without a system account, unless one is named or JetStream is enabled. Clients can still ask about their own user and account.",
                                (draft, value) -> draft.noSystemAccount = value.flag()),
                        used(
                                "no_header_support",
                                "false",
                                "Offer clients no message headers. Routes and leaf nodes keep them.",
                                (draft, value) -> draft.noHeaders = value.flag()),
                        used(
                                "proxy_protocol",
                                "false",
                                "Take a client's address from its [PROXY header](security.md#proxy-protocol).",
                                (draft, value) -> draft.proxyProtocol = value.flag()),
                        used(
                                "tls",
                                "off",
                                "TLS for client connections: see the `tls` block.",
                                (draft, value) -> TlsKeys.block().read(value, draft.tls())),
                        used(
                                "allow_non_tls",
                                "false",
                                "Also accept clients without TLS when `tls` is configured.",
                                (draft, value) -> draft.allowNonTls = value.flag()),
                        used(
                                "websocket/ws",
                                "off",
                                "Listener for WebSocket clients: see the `websocket` block.",
                                (draft, value) -> {
                                    draft.webSocket = new WebSocketDraft();
                                    WebSocketKeys.block().read(value, draft.webSocket);
                                }),
                        used(
                                "operator/operators/+root/+roots/+root_operator/+root_operators",
                                "",
                                "Trusted operators, each given as a JWT or as the path of a JWT file."
                                        + " Enables operator mode.",
                                (draft, value) ->
                                        value.list().forEach(cell -> draft.operators.add(OperatorKeys.token(cell)))),
                        used(
                                "trusted_keys/trusted",
                                "",
                                "Public operator keys that may sign accounts. Enables operator mode without `operator`.",
                                (draft, value) -> draft.trustedKeys = OperatorKeys.trustedKeys(value)),
                        used(
                                "resolver/+account_resolver/+accounts_resolver",
                                "MEMORY",
                                "Source of account JWTs: `MEMORY`, `URL(…)`, or `{ type: full or cache, dir: … }`.",
                                (draft, value) -> draft.resolver = OperatorKeys.resolver(value)),
                        used(
                                "resolver_preload",
                                "",
                                "Account JWTs to preload, keyed by the account's public key.",
                                (draft, value) -> draft.preloaded = value.words()),
                        used(
                                "resolver_pinned_accounts",
                                "all",
                                "Public keys of the accounts whose users may connect to this node. The"
                                        + " system account is always allowed.",
                                (draft, value) -> draft.pinnedAccounts = OperatorKeys.accounts(value)),
                        used(
                                "default_sentinel",
                                "",
                                "Bearer user JWT for clients that present no JWT.",
                                (draft, value) -> draft.sentinel = OperatorKeys.sentinel(value)),
                        used(
                                "mappings/maps",
                                "",
                                "Subject mappings of the default account; same format as in `accounts`.",
                                (draft, value) -> draft.mappings = SharingKeys.mappings(value)),
                        used(
                                "jetstream",
                                "off",
                                "JetStream: `enabled`, `disabled`, or a `jetstream` block.",
                                (draft, value) -> JetStreamKeys.read(draft.jetStream, value)),
                        used(
                                "store_dir/storedir",
                                "",
                                "Same as `jetstream.store_dir`; set only one of the two.",
                                (draft, value) -> draft.topStoreDirectory = Path.of(value.text())),
                        used(
                                "default_js_domain",
                                "",
                                "The [domain](#default-jetstream-domain) that serves an account: `{ ACCOUNT: DOMAIN }`.",
                                (draft, value) -> draft.defaultDomains = value.isOff() ? Map.of() : value.words()),
                        used(
                                "cluster",
                                "off",
                                "Clustering: see the `cluster` block.",
                                (draft, value) -> ClusterKeys.block().read(value, draft.cluster())),
                        used(
                                "leafnodes/leaf",
                                "off",
                                "Leaf node connections, incoming and outgoing: see the `leafnodes` block.",
                                (draft, value) -> LeafNodeKeys.block().read(value, draft.leafNodes)),
                        used(
                                "server_tags",
                                "",
                                "This node's tags for stream placement (`nats stream add --tag`).",
                                (draft, value) -> draft.jetStream.tags = value.list().stream()
                                        .map(tag -> tag.word().strip().toLowerCase(Locale.ROOT))
                                        .distinct()
                                        .toList()),
                        ignored("server_metadata", ""),
                        ignored("connect_error_reports", ""),
                        ignored("reconnect_error_reports", ""),
                        ignored("disable_sublist_cache/+no_sublist_cache", ""),
                        ignored("no_fast_producer_stall", ""),
                        ignored("prof_port", ""),
                        ignored("prof_block_rate", ""),
                        ignored("max_closed_clients", ""),
                        ignored("max_traced_msg_len", ""),
                        ignored("trace_verbose", ""),
                        ignored("trace_headers", ""),
                        ignored("feature_flags", ""),
                        ignored("write_timeout", ""),
                        refused("resolver_tls"),
                        refused("gateway"),
                        refused("mqtt"),
                        refused("ocsp"),
                        refused("ocsp_cache"),
                        refused("proxies")));
    }

    private static Duration goDuration(Cell cell) {
        if (!(cell.value() instanceof TextValue)) {
            throw cell.problems().wrongType(cell, "string");
        }
        return cell.duration();
    }
}
