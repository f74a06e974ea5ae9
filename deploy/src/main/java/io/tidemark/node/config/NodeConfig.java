package io.tidemark.node.config;

import io.tidemark.gateway.access.AccountOutline;
import io.tidemark.gateway.access.Callout;
import io.tidemark.gateway.access.ClientLimits;
import io.tidemark.gateway.access.resolver.DirectoryJwtResolver;
import io.tidemark.gateway.json.api.AccountInfoJson.AccountCaps;
import io.tidemark.gateway.listener.TlsSettings;
import io.tidemark.gateway.listener.WebSocketSettings;
import io.tidemark.gateway.session.LeafRemote;
import io.tidemark.gateway.subject.AccountImports;
import io.tidemark.raft.ClusterSecret.Credentials;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a node was told, from the file and the command line.
 *
 * @param serverName empty where none was given
 * @param monitor null where monitoring is off
 * @param cluster null for a node on its own
 * @param warnings what was accepted and has no effect; logged at start
 */
public record NodeConfig(
        String serverName,
        Listen client,
        String clientAdvertise,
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
        @Nullable Cluster cluster,
        List<String> warnings) {
    public NodeConfig {
        warnings = List.copyOf(warnings);
    }

    /** Where to listen; port -1 means a free one. */
    public record Listen(String host, int port) {
        @Override
        public String toString() {
            return host + ":" + port;
        }
    }

    /**
     * TLS.
     *
     * @param tls null where it is off
     * @param allowPlain clients may do without
     * @param monitor monitoring is over TLS, too
     */
    public record Encryption(@Nullable TlsSettings tls, boolean allowPlain, boolean monitor) {}

    /**
     * The listener for WebSocket clients.
     *
     * @param tls null where it does without
     * @param users who may come in there
     */
    public record WebSocket(
            Listen listen,
            String advertise,
            @Nullable TlsSettings tls,
            WebSocketSettings settings,
            ListenerUsers users) {}

    /**
     * Leaf nodes, and hubs.
     *
     * @param listen where leaf nodes come in; null where they don't
     * @param tls null where it does without
     * @param users who may come in there; empty: who may come in as a client
     * @param account of those who need no credentials; empty for the default one
     * @param remotes the hubs that this node links itself to
     * @param hubFiles what the remotes' {@code tls} blocks name
     */
    public record LeafNodes(
            @Nullable Listen listen,
            String advertise,
            @Nullable TlsSettings tls,
            List<User> users,
            String account,
            List<LeafRemote> remotes,
            List<HubFiles> hubFiles) {
        public LeafNodes {
            remotes = List.copyOf(remotes);
            hubFiles = List.copyOf(hubFiles);
            users = List.copyOf(users);
        }
    }

    /** Where a remote's certificates are; null for what it doesn't name. */
    public record HubFiles(
            @Nullable Path authorities,
            @Nullable Path certificate,
            @Nullable Path key) {}

    /**
     * Who may come in by one listener, where that isn't the same as by the others; texts are empty where it is.
     *
     * @param noAuthUser one of the configured users: whoever shows no credentials
     */
    public record ListenerUsers(String user, String password, String token, String noAuthUser) {
        public boolean areOthers() {
            return !user.isEmpty() || !token.isEmpty() || !noAuthUser.isEmpty();
        }

        /** Without secrets. */
        @Override
        public String toString() {
            return "DoorUsers[user=" + user + ", noAuthUser=" + noAuthUser + "]";
        }
    }

    /** What is logged, and where to: standard error where {@code file} is null. */
    public record Logging(
            boolean debug,
            boolean trace,
            boolean time,
            boolean utc,
            @Nullable Path file) {}

    /** Files that the node writes for others. {@code digest} is that of the configuration file, empty without one. */
    public record Files(
            @Nullable Path config,
            String digest,
            @Nullable Path pid,
            @Nullable Path portsDirectory) {}

    /** Limits of client connections; sizes in bytes, -1 or 0 means unlimited where nats-server has it so. */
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
     * Who may connect.
     *
     * @param token empty where none is asked for
     * @param users of the accounts and of the authorization block
     * @param noAuthUser empty where there is none
     * @param systemAccount the name of the system account
     * @param given there is an authorization block
     * @param imports between accounts
     * @param callout null where nobody is asked who may come in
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

        /** The accounts that may have streams; the global one where none is configured. */
        public List<Account> jetStreamAccounts() {
            return hasOnlyDefaultAccount()
                    ? List.of(new Account("$G", true, AccountCaps.UNLIMITED, ClientLimits.NONE, AccountOutline.EMPTY))
                    : accounts.stream().filter(Account::jetStream).toList();
        }

        /** True where there is no account but the default one and the system account. */
        public boolean hasOnlyDefaultAccount() {
            return accounts.stream().allMatch(account -> account.name().equals(systemAccount));
        }

        /** True where only the system account was given users: everybody else needs no credentials. */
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
     * A user.
     *
     * @param isKey the name is a public key, which signs instead of a password
     * @param permissions null means everything is allowed
     * @param connections by which types of connection it may come; empty means by all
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
     * Who signs accounts, which sign their users.
     *
     * @param tokens the operators' JWTs
     * @param preloaded accounts' JWTs by public key
     * @param pinnedAccounts whose users may come in; empty for all accounts'
     * @param sentinel the JWT of whoever shows none; empty where one is needed
     */
    public record Operators(
            List<String> tokens,
            Resolver resolver,
            Map<String, String> preloaded,
            Set<String> pinnedAccounts,
            String sentinel) {
        public Operators {
            tokens = List.copyOf(tokens);
            preloaded = Map.copyOf(preloaded);
            pinnedAccounts = Set.copyOf(pinnedAccounts);
        }

        /** Without the tokens, which are long. */
        @Override
        public String toString() {
            return tokens.size() + " operators, " + resolver + " and " + preloaded.keySet();
        }
    }

    /** Where accounts' JWTs are found, beside those of the configuration: {@code place} is a URL or a directory. */
    public record Resolver(Kind kind, String place, boolean allowDelete, DirectoryJwtResolver.Bounds bounds) {
        public static final Resolver MEMORY = new Resolver(Kind.MEMORY, "", false, DirectoryJwtResolver.Bounds.NONE);

        /** The ways to find them. */
        public enum Kind {
            MEMORY,
            URL,
            DIRECTORY,
            /** A directory with the tokens that were needed, fetched from nodes that have all. */
            CACHE
        }
    }

    /** An account with its own subjects. */
    public record Account(
            String name, boolean jetStream, AccountCaps limits, ClientLimits connections, AccountOutline outline) {}

    /**
     * What a user may do.
     *
     * @param publish null means everything
     * @param subscribe null means everything
     * @param responses null where replies need a permission like any message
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
     * The store.
     *
     * @param maxMemory bytes for memory streams, -1 where not configured
     * @param maxFile bytes for file streams, -1 where not configured
     * @param domain its name; empty for none
     * @param temporaryStore true where the directory is the default one of nats-server
     * @param tags of this node, by which streams are placed; in small letters
     * @param uniqueTag what a tag begins with that no two replicas of a stream have in common; empty for none
     * @param maxBufferedMessages on their way to one stream, like {@code maxBufferedBytes}; 0 where not configured
     * @param maxRequests to the API that are unanswered; 0 where not configured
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
            int maxRequests) {
        public JetStream {
            tags = List.copyOf(tags);
        }
    }

    /**
     * The cluster.
     *
     * @param routes host:port of other nodes' route listeners
     * @param advertise host:port that others reach the route listener at; empty for the listen address
     * @param raftPort 0 means the route port + 1000, or a drawn one where that is random
     * @param initialMembers names of the nodes that found the cluster; empty: as many as the routes name
     * @param tls for links between nodes; null: in the clear
     * @param credentials what another node may prove that it knows, one of them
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

        /** Whether any node that knows the cluster's name is let in, from other machines too. */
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

    /** What holds where nothing is said. */
    public enum Defaults {
        /** As nats-server: the store is off. */
        ORIGINAL,
        /** The store is on, in {@code tidemark-data} below the working directory. */
        STORE
    }

    /** Parses what {@link CommandLine} and the file say; see {@link NodeConfigReader}. */
    public static NodeConfig read(CommandLine commandLine, Map<String, String> environment, Defaults defaults) {
        return NodeConfigReader.read(commandLine, environment::get, defaults);
    }
}
