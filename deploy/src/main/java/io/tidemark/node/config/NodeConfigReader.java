package io.tidemark.node.config;

import io.tidemark.gateway.access.jwt.TrustedOperators;
import io.tidemark.gateway.listener.ClientProtocol;
import io.tidemark.gateway.listener.SyslogSocket;
import io.tidemark.meta.image.Templates;
import io.tidemark.node.config.ConfigDraft.ClusterDraft;
import io.tidemark.node.config.ConfigDraft.UserDraft;
import io.tidemark.node.config.NodeConfig.Listen;
import io.tidemark.node.config.NodeConfig.User;
import io.tidemark.node.config.syntax.ConfigFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Turns a configuration file and a command line into a {@link NodeConfig}: the blocks' rows fill in a {@link ConfigDraft}, flags
 * override them, and what is missing gets its default.
 */
final class NodeConfigReader {
    private final ConfigDraft draft = new ConfigDraft();

    private NodeConfigReader() {}

    static NodeConfig read(
            CommandLine flags, Function<String, @Nullable String> environment, NodeConfig.Defaults defaults) {
        NodeConfigReader reader = new NodeConfigReader();
        String file = flags.text("c");
        String digest = "";
        Problems problems = new Problems(ConfigFile.Variables.NONE);
        if (file != null) {
            ConfigFile.Parsed parsed = ConfigFile.read(Path.of(file), environment);
            problems = new Problems(parsed.referenced());
            ServerKeys.block().read(parsed.root(), problems, reader.draft);
            AuthorizationKeys.checkEmptyPasswords(reader.draft);
            digest = parsed.digest();
        }
        problems.check();
        if (defaults == NodeConfig.Defaults.STORE) {
            reader.storeByDefault();
        }
        new FlagOverrides(flags, problems).apply(reader.draft);
        StartChecks.ofDraft(reader.draft);
        NodeConfig config = reader.config(
                new NodeConfig.Files(
                        file == null ? null : Path.of(file), digest, reader.draft.pidFile, reader.draft.portsDirectory),
                TemplateKeys.of(reader.draft, problems),
                problems);
        StartChecks.ofConfig(config, reader.draft);
        return config;
    }

    /** The blocks of the file, for the documentation. */
    static List<ConfigSection<?>> blocks() {
        return List.of(
                ServerKeys.block(),
                AuthorizationKeys.block(),
                AuthorizationKeys.users(),
                CalloutKeys.block(),
                AccountKeys.block(),
                TlsKeys.block(),
                WebSocketKeys.block(),
                LeafNodeKeys.block(),
                RemoteKeys.block(),
                JetStreamKeys.block(),
                JetStreamKeys.limits(),
                ClusterKeys.block(),
                ClusterKeys.authorization());
    }

    private void storeByDefault() {
        if (!draft.jetStream.given) {
            draft.jetStream.enabled = true;
        }
        if (draft.jetStream.storeDirectory == null && draft.topStoreDirectory == null) {
            draft.jetStream.storeDirectory = Path.of("tidemark-data");
        }
    }

    private NodeConfig config(NodeConfig.Files files, Templates templates, Problems problems) {
        Integer monitorPort = draft.monitorPort;
        Listen monitor = monitorPort == null || monitorPort == 0
                ? null
                : new Listen(draft.monitorHost == null ? draft.host : draft.monitorHost, monitorPort);
        return new NodeConfig(
                draft.serverName,
                new Listen(draft.host, draft.port),
                draft.clientAdvertise,
                new ClientProtocol(draft.proxyProtocol, !draft.noHeaders),
                new NodeConfig.Encryption(
                        draft.tls == null ? null : draft.tls.settings(), draft.allowNonTls, draft.isMonitorEncrypted),
                draft.webSocket == null ? null : draft.webSocket.config(),
                draft.leafNodes.config(),
                monitor,
                draft.monitorBasePath,
                draft.monitorUsers,
                new NodeConfig.Logging(
                        draft.debug,
                        draft.trace,
                        draft.logTime,
                        draft.logUtc,
                        draft.logFile,
                        new NodeConfig.Rotation(draft.logSizeLimit, draft.logMaxFiles),
                        syslog()),
                files,
                limits(),
                authorization(),
                draft.operators.isEmpty() && draft.trustedKeys.isEmpty()
                        ? null
                        : new NodeConfig.Operators(
                                draft.operators,
                                draft.trustedKeys,
                                draft.resolver,
                                draft.preloaded,
                                draft.pinnedAccounts,
                                draft.sentinel),
                jetStream(),
                draft.defaultDomains,
                templates,
                draft.cluster == null ? "" : draft.cluster.name,
                StandaloneLeaf.isConfigured(draft, jetStream(), problems) ? null : cluster(),
                problems.warnings());
    }

    /**
     * Zero means the default, as in nats-server. A negative {@code max_payload} means {@code max_pending}, up to that
     * key's default.
     */
    private NodeConfig.Limits limits() {
        long maxPending = draft.maxPending > 0 ? draft.maxPending : ConfigDraft.MAX_PENDING;
        long maxPayload = draft.maxPayload < 0 ? Math.min(maxPending, ConfigDraft.MAX_PENDING) : draft.maxPayload;
        return new NodeConfig.Limits(
                draft.maxControlLine > 0 ? draft.maxControlLine : ConfigDraft.MAX_CONTROL_LINE,
                maxPayload == 0 ? ConfigDraft.MAX_PAYLOAD : (int) maxPayload,
                maxPending,
                draft.maxConnections,
                draft.maxSubscriptions,
                draft.maxSubTokens,
                positive(draft.pingInterval, ConfigDraft.PING_INTERVAL),
                draft.pingMax > 0 ? draft.pingMax : ConfigDraft.PING_MAX,
                positive(draft.writeDeadline, ConfigDraft.WRITE_DEADLINE),
                draft.lameDuckDuration,
                draft.lameDuckGrace);
    }

    /** A log file takes precedence over a remote daemon, and that over the local one. */
    private NodeConfig.@Nullable Syslog syslog() {
        if (draft.logFile != null) {
            return null;
        }
        if (draft.remoteSyslog != null) {
            return new NodeConfig.Syslog(draft.remoteSyslog, true);
        }
        return draft.syslog
                ? new NodeConfig.Syslog(new SyslogSocket.Address(SyslogSocket.Network.UNIX, "/dev/log", 0), false)
                : null;
    }

    private static Duration positive(Duration given, Duration otherwise) {
        return given.isNegative() || given.isZero() ? otherwise : given;
    }

    private NodeConfig.Authorization authorization() {
        List<User> users = new ArrayList<>();
        if (!draft.user.isEmpty()) {
            UserDraft single = new UserDraft();
            single.name = draft.user;
            single.password = draft.password;
            users.add(user(single, draft.defaultPermissions));
        }
        draft.users.forEach(user -> users.add(user(user, draft.defaultPermissions)));
        return new NodeConfig.Authorization(
                positive(draft.authTimeout, ConfigDraft.AUTH_TIMEOUT),
                draft.token,
                users,
                draft.accounts,
                draft.noAuthUser,
                systemAccount(),
                draft.authorizationGiven,
                AccountSharing.of(draft.sharing, draft.mappings),
                draft.callout);
    }

    /** If the file names no system account, the operator JWT may. JetStream needs one despite {@code no_system_account}. */
    private String systemAccount() {
        if (draft.systemAccountGiven) {
            return draft.systemAccount;
        }
        if (!draft.operators.isEmpty()) {
            return TrustedOperators.systemAccount(draft.operators.get(0));
        }
        return draft.noSystemAccount && !draft.jetStream.enabled ? "" : draft.systemAccount;
    }

    static User user(UserDraft user, NodeConfig.@Nullable Permissions ofDefaultAccount) {
        return new User(
                user.name,
                user.password,
                !user.nkey.isEmpty(),
                user.account,
                user.permissions == null && user.account.equals("$G") ? ofDefaultAccount : user.permissions,
                user.connections);
    }

    private NodeConfig.JetStream jetStream() {
        Path store = draft.jetStream.storeDirectory != null ? draft.jetStream.storeDirectory : draft.topStoreDirectory;
        Path directory = store == null ? Path.of(System.getProperty("java.io.tmpdir"), "nats") : store;
        return new NodeConfig.JetStream(
                draft.jetStream.enabled,
                directory.resolve("jetstream"),
                store == null,
                draft.jetStream.maxMemory,
                draft.jetStream.maxFile,
                draft.jetStream.strict,
                draft.jetStream.maxAckPending,
                draft.jetStream.maxRequestBatch,
                draft.jetStream.duplicateWindow,
                draft.jetStream.domain,
                draft.jetStream.tags,
                draft.jetStream.uniqueTag,
                draft.jetStream.maxBufferedMessages,
                draft.jetStream.maxBufferedBytes,
                draft.jetStream.maxRequests,
                draft.jetStream.defaultMaxConsumers);
    }

    private NodeConfig.@Nullable Cluster cluster() {
        ClusterDraft cluster = draft.cluster;
        if (cluster == null) {
            return null;
        }
        return new NodeConfig.Cluster(
                cluster.name,
                cluster.listen,
                cluster.advertise,
                cluster.routes,
                cluster.raftPort,
                cluster.initialMembers,
                cluster.advertiseClients,
                cluster.credentials(),
                cluster.tls == null ? null : cluster.tls.settings());
    }
}
