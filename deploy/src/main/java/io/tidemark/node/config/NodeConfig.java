package io.tidemark.node.config;

import io.tidemark.gateway.access.AccountOutline;
import io.tidemark.gateway.access.Callout;
import io.tidemark.gateway.access.ClientLimits;
import io.tidemark.gateway.access.resolver.DirectoryJwtResolver;
import io.tidemark.gateway.json.api.AccountInfoJson.AccountCaps;
import io.tidemark.gateway.listener.ClientProtocol;
import io.tidemark.gateway.listener.LeafSettings;
import io.tidemark.gateway.listener.SyslogSocket;
import io.tidemark.gateway.listener.TlsSettings;
import io.tidemark.gateway.listener.WebSocketSettings;
import io.tidemark.gateway.session.link.LeafRemote;
import io.tidemark.gateway.subject.AccountImports;
import io.tidemark.meta.image.Templates;
import io.tidemark.raft.ClusterSecret.Credentials;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A node's complete configuration, from the file and the command line.
 *
 * @param serverName empty if none was given
 * @param monitor null if monitoring is off
 * @param defaultDomains the JetStream domain that serves an account, by account
 * @param clusterName empty for none; a {@link StandaloneLeaf} has one too
 * @param cluster null for a standalone node
 * @param warnings about settings that were accepted but have no effect; logged at startup
 */
public record NodeConfig(
        String serverName,
        Listen client,
        String clientAdvertise,
        ClientProtocol protocol,
        Encryption encryption,
        @Nullable WebSocket webSocket,
        @Nullable LeafNodes leafNodes,
        @Nullable Listen monitor,
        String monitorBasePath,
        ListenerUsers monitorUsers,
        Logging logging,
        Files files,
        Limits limits,
        Authorization authorization,
        @Nullable Operators operators,
        JetStream jetStream,
        Map<String, String> defaultDomains,
        Templates templates,
        String clusterName,
        @Nullable Cluster cluster,
        List<String> warnings) {
    public NodeConfig {
        warnings = List.copyOf(warnings);
        defaultDomains = Map.copyOf(defaultDomains);
    }

    /** A listen address; port -1 selects a free port. */
    public record Listen(String host, int port) {
        public static final int MAX_PORT = 65_535;

        @Override
        public String toString() {
            return host + ":" + port;
        }
    }

    /**
     * The TLS settings for clients and monitoring.
     *
     * @param tls null if TLS is off
     * @param allowPlain whether clients may also connect without TLS
     * @param monitor whether monitoring uses TLS too
     */
    public record Encryption(@Nullable TlsSettings tls, boolean allowPlain, boolean monitor) {}

    /**
     * The listener for WebSocket clients.
     *
     * @param tls null if TLS is off
     * @param users the credentials specific to this listener
     */
    public record WebSocket(
            Listen listen,
            String advertise,
            @Nullable TlsSettings tls,
            WebSocketSettings settings,
            ListenerUsers users) {}

    /**
     * The settings for incoming leaf nodes and for connections to hubs.
     *
     * @param listen the leaf node listener; null if there is none
     * @param tls null if TLS is off
     * @param users the users that may connect as leaf nodes; if empty, leaf nodes authenticate like clients
     * @param account the account of leaf nodes that need no credentials; empty for the default account
     * @param remotes the hubs to which this node connects
     */
    public record LeafNodes(
            @Nullable Listen listen,
            String advertise,
            @Nullable TlsSettings tls,
            List<User> users,
            String account,
            List<LeafRemote> remotes,
            LeafSettings settings) {
        public LeafNodes {
            remotes = List.copyOf(remotes);
            users = List.copyOf(users);
        }
    }

    /**
     * Credentials that apply to one listener only. All are empty if the listener uses the general settings.
     *
     * @param noAuthUser the configured user assigned to clients that present no credentials
     */
    public record ListenerUsers(String user, String password, String token, String noAuthUser) {
        public boolean overridesDefaults() {
            return !user.isEmpty() || !token.isEmpty() || !noAuthUser.isEmpty();
        }

        /** Without secrets. */
        @Override
        public String toString() {
            return "ListenerUsers[user=" + user + ", noAuthUser=" + noAuthUser + "]";
        }
    }

    /** The log settings. At most one of {@code file} and {@code syslog} is set; standard error is the default. */
    public record Logging(
            boolean debug,
            boolean trace,
            boolean time,
            boolean utc,
            @Nullable Path file,
            Rotation rotation,
            @Nullable Syslog syslog) {
        /** Without rotation and syslog. */
        public Logging(boolean debug, boolean trace, boolean time, boolean utc, @Nullable Path file) {
            this(debug, trace, time, utc, file, new Rotation(0, 0), null);
        }
    }

    /** The limits of the log file; each applies only if positive. {@code maxFiles} includes the current file. */
    public record Rotation(long sizeLimitBytes, long maxFiles) {}

    /** A syslog daemon: that of {@code remote_syslog}, or else this machine's. */
    public record Syslog(SyslogSocket.Address address, boolean isRemote) {}

    /**
     * The configuration file, and the files that the node writes for other programs. {@code digest} is that of the
     * configuration file; empty if there is none.
     */
    public record Files(
            @Nullable Path config,
            String digest,
            @Nullable Path pid,
            @Nullable Path portsDirectory) {}

    /** Limits of client connections. Sizes are in bytes; -1 or 0 means unlimited if it does in nats-server. */
    public record Limits(
            int maxControlLine,
            int maxPayload,
            long maxPending,
            int maxConnections,
            int maxSubscriptions,
            int maxSubTokens,
            Duration pingInterval,
            int pingMax,
            Duration writeDeadline,
            Duration lameDuckDuration,
            Duration lameDuckGrace) {}

    /**
     * The authentication settings and the accounts.
     *
     * @param token empty if no token is required
     * @param users the users of all accounts and of the authorization block
     * @param noAuthUser empty if there is none
     * @param systemAccount the name of the system account; empty if there is none
     * @param given whether there is an authorization block
     * @param imports the imports between accounts
     * @param callout null if there is no auth callout
     */
    public record Authorization(
            Duration timeout,
            String token,
            List<User> users,
            List<Account> accounts,
            String noAuthUser,
            String systemAccount,
            boolean given,
            AccountImports imports,
            @Nullable Callout callout) {
        public Authorization {
            users = List.copyOf(users);
            accounts = List.copyOf(accounts);
        }

        /** The accounts that may have streams; the global account if no accounts are configured. */
        public List<Account> jetStreamAccounts() {
            return hasOnlyDefaultAccount()
                    ? List.of(new Account("$G", true, AccountCaps.UNLIMITED, ClientLimits.NONE, AccountOutline.EMPTY))
                    : accounts.stream().filter(Account::jetStream).toList();
        }

        /** True if the only accounts are the default account and the system account. */
        public boolean hasOnlyDefaultAccount() {
            return accounts.stream().allMatch(account -> account.name().equals(systemAccount));
        }

        /** True if only the system account has users, so that other clients need no credentials. */
        public boolean isDefaultAccountOpen() {
            return hasOnlyDefaultAccount()
                    && !given
                    && token.isEmpty()
                    && users.stream().noneMatch(user -> user.account().equals("$G"));
        }

        /** Without the token and passwords. */
        @Override
        public String toString() {
            return "Authorization[users=" + users + ", accounts=" + accounts + "]";
        }
    }

    /**
     * A configured user.
     *
     * @param isKey whether the name is a public nkey; such a user authenticates by signature instead of by password
     * @param permissions null means everything is allowed
     * @param connections the allowed connection types; empty means all
     */
    public record User(
            String name,
            String password,
            boolean isKey,
            String account,
            @Nullable Permissions permissions,
            List<String> connections) {
        public User {
            connections = List.copyOf(connections);
        }

        /** Without the password. */
        @Override
        public String toString() {
            return account + "/" + name;
        }
    }

    /**
     * The settings of operator mode, in which operators sign accounts and accounts sign users.
     *
     * @param tokens the operators' JWTs
     * @param keys public keys that may sign accounts, given instead of JWTs
     * @param preloaded account JWTs by public key
     * @param pinnedAccounts the accounts whose users may connect; empty for all
     * @param sentinel the JWT assigned to clients that present none; empty if a JWT is required
     */
    public record Operators(
            List<String> tokens,
            Set<String> keys,
            Resolver resolver,
            Map<String, String> preloaded,
            Set<String> pinnedAccounts,
            String sentinel) {
        public Operators {
            tokens = List.copyOf(tokens);
            keys = Set.copyOf(keys);
            preloaded = Map.copyOf(preloaded);
            pinnedAccounts = Set.copyOf(pinnedAccounts);
        }

        /** Without the tokens, which are long. */
        @Override
        public String toString() {
            return tokens.size() + " operators, keys " + keys + ", " + resolver + " and " + preloaded.keySet();
        }
    }

    /** The source of account JWTs other than the preloaded ones. {@code place} is a URL or a directory. */
    public record Resolver(Kind kind, String place, boolean allowDelete, DirectoryJwtResolver.Bounds bounds) {
        public static final Resolver MEMORY = new Resolver(Kind.MEMORY, "", false, DirectoryJwtResolver.Bounds.NONE);

        public boolean hasDirectory() {
            return kind == Kind.DIRECTORY || kind == Kind.CACHE;
        }

        /** The resolver type. */
        public enum Kind {
            MEMORY,
            URL,
            DIRECTORY,
            /** A directory that caches JWTs on demand, fetched from nodes with a full resolver. */
            CACHE
        }
    }

    /** A configured account, which has its own subject namespace. */
    public record Account(
            String name, boolean jetStream, AccountCaps limits, ClientLimits connections, AccountOutline outline) {}

    /**
     * A user's permissions.
     *
     * @param publish null means everything is allowed
     * @param subscribe null means everything is allowed
     * @param responses null if replies need a publish permission like any other message
     */
    public record Permissions(
            @Nullable SubjectPermission publish,
            @Nullable SubjectPermission subscribe,
            @Nullable Responses responses) {}

    /** Allowed and denied subjects; {@code allow} null means all but the denied ones. */
    public record SubjectPermission(@Nullable List<String> allow, List<String> deny) {
        public SubjectPermission {
            allow = allow == null ? null : List.copyOf(allow);
            deny = List.copyOf(deny);
        }
    }

    /** How many replies to a delivered message may be sent, and for how long; negative means unlimited. */
    public record Responses(int max, Duration expires) {}

    /**
     * The JetStream settings.
     *
     * @param maxMemory bytes for memory streams; -1 if not configured
     * @param maxFile bytes for file streams; -1 if not configured
     * @param domain the JetStream domain; empty for none
     * @param temporaryStore true if the directory is nats-server's default, under the temporary directory
     * @param tags this node's placement tags, in lower case
     * @param uniqueTag a tag prefix: no two replicas of a stream may share a tag that starts with it; empty for none
     * @param maxBufferedMessages the limit of messages in flight to one stream, as {@code maxBufferedBytes} is of
     *     bytes; 0 if not configured
     * @param maxRequests the limit of unanswered API requests; 0 if not configured
     * @param defaultMaxConsumers the limit for streams without one of their own or their account; none unless positive
     */
    public record JetStream(
            boolean enabled,
            Path storeDirectory,
            boolean temporaryStore,
            long maxMemory,
            long maxFile,
            boolean strict,
            int maxAckPending,
            int maxRequestBatch,
            Duration duplicateWindow,
            String domain,
            List<String> tags,
            String uniqueTag,
            int maxBufferedMessages,
            long maxBufferedBytes,
            int maxRequests,
            int defaultMaxConsumers) {
        public JetStream {
            tags = List.copyOf(tags);
        }
    }

    /**
     * The cluster settings.
     *
     * @param routes host:port of other nodes' route listeners
     * @param advertise host:port at which other nodes reach the route listener; empty for the listen address
     * @param raftPort 0 means the route port + 1000, or a random port if the route port is random
     * @param initialMembers names of the nodes that bootstrap the cluster; if empty, as many nodes as the routes list
     * @param tls for links between nodes; null if they are unencrypted
     * @param credentials the accepted credentials; another node must prove that it knows one of them
     */
    public record Cluster(
            String name,
            Listen listen,
            String advertise,
            List<String> routes,
            int raftPort,
            List<String> initialMembers,
            boolean advertiseClients,
            List<Credentials> credentials,
            @Nullable TlsSettings tls) {
        public Cluster {
            routes = List.copyOf(routes);
            initialMembers = List.copyOf(initialMembers);
            credentials = List.copyOf(credentials);
        }

        /** The hosts of the routes. */
        public Set<String> routeHosts() {
            return routes.stream()
                    .map(route -> route.substring(0, route.lastIndexOf(':')))
                    .collect(Collectors.toUnmodifiableSet());
        }

        /** Whether any node that knows the cluster name can connect, even from another machine. */
        public boolean isOpen() {
            return tls == null
                    && credentials.contains(Credentials.NONE)
                    && !listen.host().startsWith("127.")
                    && !listen.host().equals("localhost")
                    && !listen.host().equals("::1");
        }

        /** Without the secret. */
        @Override
        public String toString() {
            return name + " at " + listen + " with " + routes;
        }
    }

    /** The defaults for settings that aren't given. */
    public enum Defaults {
        /** As in nats-server: JetStream is disabled. */
        ORIGINAL,
        /** JetStream is enabled, and stores in {@code tidemark-data} under the working directory. */
        STORE
    }

    /** Builds the configuration from the {@link CommandLine} and the file; see {@link NodeConfigReader}. */
    public static NodeConfig read(CommandLine commandLine, Map<String, String> environment, Defaults defaults) {
        return NodeConfigReader.read(commandLine, environment::get, defaults);
    }
}
