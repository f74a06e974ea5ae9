package io.tidemark.node.config;

import io.tidemark.gateway.access.Callout;
import io.tidemark.gateway.access.ClientLimits;
import io.tidemark.gateway.json.api.AccountInfoJson.AccountCaps;
import io.tidemark.gateway.listener.SyslogSocket;
import io.tidemark.gateway.subject.SubjectMappings;
import io.tidemark.node.config.LeafNodeKeys.LeafNodesDraft;
import io.tidemark.node.config.NodeConfig.Account;
import io.tidemark.node.config.NodeConfig.Listen;
import io.tidemark.node.config.SharingKeys.ExportDraft;
import io.tidemark.node.config.SharingKeys.ImportDraft;
import io.tidemark.node.config.TlsKeys.TlsDraft;
import io.tidemark.node.config.WebSocketKeys.WebSocketDraft;
import io.tidemark.raft.ClusterSecret.Credentials;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The mutable configuration that is filled in while the file and the flags are read. */
final class ConfigDraft {
    static final int MAX_CONTROL_LINE = 4096;
    static final int MAX_PAYLOAD = 1 << 20;
    static final long MAX_PENDING = 64L << 20;
    static final Duration PING_INTERVAL = Duration.ofMinutes(2);
    static final int PING_MAX = 2;
    static final Duration WRITE_DEADLINE = Duration.ofSeconds(10);
    static final Duration AUTH_TIMEOUT = Duration.ofSeconds(2);

    String serverName = "";
    String host = "0.0.0.0";
    int port = 4222;
    String clientAdvertise = "";

    @Nullable
    String monitorHost;

    @Nullable
    Integer monitorPort;

    String monitorBasePath = "";
    boolean isMonitorEncrypted;
    NodeConfig.ListenerUsers monitorUsers = new NodeConfig.ListenerUsers("", "", "", "");

    @Nullable
    TlsDraft tls;

    boolean allowNonTls;
    boolean proxyProtocol;
    boolean noHeaders;

    @Nullable
    WebSocketDraft webSocket;

    final LeafNodesDraft leafNodes = new LeafNodesDraft();
    boolean debug;
    boolean trace;
    boolean logTime = true;
    boolean logUtc;
    long logSizeLimit;
    long logMaxFiles;
    boolean syslog;
    SyslogSocket.@Nullable Address remoteSyslog;

    @Nullable
    Path logFile;

    @Nullable
    Path pidFile;

    @Nullable
    Path portsDirectory;

    int maxControlLine = MAX_CONTROL_LINE;
    int maxPayload = MAX_PAYLOAD;
    long maxPending = MAX_PENDING;
    int maxConnections = 65536;
    int maxSubscriptions;
    int maxSubTokens;
    Duration pingInterval = PING_INTERVAL;
    int pingMax = PING_MAX;
    Duration writeDeadline = WRITE_DEADLINE;
    Duration lameDuckDuration = Duration.ofMinutes(2);
    Duration lameDuckGrace = Duration.ofSeconds(10);
    Duration authTimeout = AUTH_TIMEOUT;
    boolean authorizationGiven;
    String user = "";
    String password = "";
    String token = "";
    boolean usersGiven;

    @Nullable
    Callout callout;

    final List<UserDraft> users = new ArrayList<>();
    NodeConfig.@Nullable Permissions defaultPermissions;
    final List<Account> accounts = new ArrayList<>();
    final Map<String, AccountDraft> sharing = new LinkedHashMap<>();
    SubjectMappings mappings = SubjectMappings.NONE;
    String noAuthUser = "";
    String systemAccount = "$SYS";
    boolean systemAccountGiven;
    boolean noSystemAccount;
    Set<String> trustedKeys = Set.of();
    Map<String, String> defaultDomains = Map.of();
    final List<String> operators = new ArrayList<>();
    NodeConfig.Resolver resolver = NodeConfig.Resolver.MEMORY;
    Map<String, String> preloaded = Map.of();
    Set<String> pinnedAccounts = Set.of();
    String sentinel = "";
    final JetStreamDraft jetStream = new JetStreamDraft();

    @Nullable
    Path topStoreDirectory;

    @Nullable
    ClusterDraft cluster;

    /** The {@code jetstream} block. */
    static final class JetStreamDraft {
        boolean given;
        boolean enabled;

        @Nullable
        Path storeDirectory;

        long maxMemory = -1;
        long maxFile = -1;
        boolean strict = true;
        int maxAckPending = -1;
        int maxRequestBatch = -1;
        Duration duplicateWindow = Duration.ZERO;
        String domain = "";
        List<String> tags = List.of();
        String uniqueTag = "";
        int maxBufferedMessages;
        long maxBufferedBytes;
        int maxRequests;
        int defaultMaxConsumers;
        List<ConfigSection.Cell> templates = List.of();
    }

    /** The {@code cluster} block. */
    static final class ClusterDraft {
        String name = "";
        Listen listen = new Listen("0.0.0.0", 6222);
        boolean listenGiven;
        String advertise = "";
        final List<String> routes = new ArrayList<>();
        int raftPort;
        final List<String> initialMembers = new ArrayList<>();
        boolean advertiseClients = true;
        String user = "";
        String password = "";

        @Nullable
        TlsDraft tls;

        /** The credentials in the route URLs. */
        final Set<Credentials> routeCredentials = new LinkedHashSet<>();

        void listenAt(Listen address) {
            listen = address;
            listenGiven = true;
        }

        boolean hasOnlyName() {
            return !name.isEmpty()
                    && !listenGiven
                    && advertise.isEmpty()
                    && routes.isEmpty()
                    && raftPort == 0
                    && initialMembers.isEmpty()
                    && user.isEmpty()
                    && password.isEmpty()
                    && tls == null;
        }

        /**
         * The credentials accepted from other nodes. Without an {@code authorization} block, a node also links to nodes
         * that have no credentials, even if its route URLs contain some.
         */
        List<Credentials> credentials() {
            if (!user.isEmpty() || !password.isEmpty()) {
                return List.of(new Credentials(user, password));
            }
            List<Credentials> accepted = new ArrayList<>(routeCredentials);
            accepted.add(Credentials.NONE);
            return accepted;
        }
    }

    /** A user entry. */
    static final class UserDraft {
        String name = "";
        String password = "";

        /** Where the password is given as empty; null if it isn't. */
        ConfigSection.@Nullable Cell emptyPassword;

        String nkey = "";
        String account = "$G";
        List<String> connections = List.of();
        NodeConfig.@Nullable Permissions permissions;
    }

    /** An {@code accounts} entry. */
    static final class AccountDraft {
        boolean jetStream;
        ClientLimits connections = ClientLimits.NONE;
        AccountCaps limits = AccountCaps.UNLIMITED;
        List<ConfigSection.Cell> templates = List.of();
        final List<UserDraft> users = new ArrayList<>();
        NodeConfig.@Nullable Permissions defaultPermissions;
        final List<ExportDraft> exports = new ArrayList<>();
        final List<ImportDraft> imports = new ArrayList<>();
        SubjectMappings mappings = SubjectMappings.NONE;
    }

    TlsDraft tls() {
        TlsDraft present = tls;
        if (present == null) {
            present = new TlsDraft();
            tls = present;
        }
        return present;
    }

    ClusterDraft cluster() {
        ClusterDraft present = cluster;
        if (present == null) {
            present = new ClusterDraft();
            cluster = present;
        }
        return present;
    }
}
