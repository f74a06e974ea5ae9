package io.tidemark.node.access;

import io.tidemark.gateway.Gateway;
import io.tidemark.gateway.InboxRequests;
import io.tidemark.gateway.access.AuthConfig;
import io.tidemark.gateway.access.Authenticator;
import io.tidemark.gateway.access.Callout;
import io.tidemark.gateway.access.ConfigAuthenticator;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.access.PasswordChecks;
import io.tidemark.gateway.access.PerListenerAuthenticator;
import io.tidemark.gateway.access.jwt.AccountRequests;
import io.tidemark.gateway.access.jwt.CalloutAuthenticator;
import io.tidemark.gateway.access.jwt.CalloutService;
import io.tidemark.gateway.access.jwt.JwtAccounts;
import io.tidemark.gateway.access.jwt.JwtAuthenticator;
import io.tidemark.gateway.access.jwt.JwtAuthenticator.OperatorSettings;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.config.NodeConfig.Operators;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.node.process.NodeFacts;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.ApiLevel;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Builds the authenticators that decide which users may connect: configured users or, in operator mode, users with a
 * JWT signed by one of the operator's accounts.
 */
public final class AccessControl {
    private final PasswordChecks passwords = new PasswordChecks();
    private final @Nullable AccountResolver resolver;
    private final CalloutService service;
    private @Nullable Rules rules;
    private @Nullable Authenticator authenticator;
    private volatile AccountRequests requests = (account, subject, headers, payload, timeout) ->
            CompletableFuture.failedFuture(new IllegalStateException("the node hasn't started"));

    /** Throws {@link ConfigException} if an operator JWT or the resolver directory can't be used. */
    public AccessControl(NodeConfig config, NodeFacts facts) {
        service = service(config, facts);
        Operators operators = config.operators();
        resolver = operators == null
                ? null
                : new AccountResolver(operators, config.authorization().systemAccount(), this::ask);
    }

    /** Throws {@link ConfigException} if an operator JWT can't be used. Writes nothing. */
    public static void check(Operators operators, String systemAccount) {
        AccountResolver.trusted(operators, systemAccount);
    }

    private CompletableFuture<Bytes> ask(
            String account, String subject, Bytes headers, Bytes payload, Duration timeout) {
        return requests.ask(account, subject, headers, payload, timeout);
    }

    private CalloutService service(NodeConfig config, NodeFacts facts) {

        return new CalloutService(
                facts.id(),
                facts.exchange(),
                server -> server.text("name", facts.serverName())
                        .text("host", config.client().host())
                        .text("version", ApiLevel.SERVER_VERSION)
                        .textIfAny("cluster", config.clusterName()),
                this::ask,
                AccessControl::now);
    }

    private static long now() {
        return TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
    }

    /** Empty unless in operator mode. */
    public Optional<JwtAccounts> signedAccounts() {
        return Optional.ofNullable(resolver).map(AccountResolver::accounts);
    }

    /** The settings from which an authenticator is built. */
    private record Rules(
            NodeConfig.Authorization authorization,
            @Nullable Operators operators,
            NodeConfig.@Nullable ListenerUsers webSocket,
            @Nullable List<NodeConfig.User> leafNodes,
            String leafAccount,
            Set<ConnectionType> mappingCertificates) {
        static Rules of(NodeConfig config) {
            NodeConfig.WebSocket webSocket = config.webSocket();
            NodeConfig.LeafNodes leafNodes = config.leafNodes();
            return new Rules(
                    config.authorization(),
                    config.operators(),
                    webSocket == null ? null : webSocket.users(),
                    leafNodes == null ? null : leafNodes.users(),
                    leafNodes == null ? "" : leafNodes.account(),
                    GatewaySettings.mappingCertificates(config));
        }
    }

    /**
     * Returns the same instance while the settings are unchanged, so that connected clients needn't be authenticated
     * again.
     */
    synchronized Authenticator authenticator(NodeConfig config) {
        Rules wanted = Rules.of(config);
        Authenticator present = authenticator;
        if (present == null || !wanted.equals(rules)) {
            present = newAuthenticator(config);
            authenticator = present;
            rules = wanted;
        }
        return present;
    }

    private Authenticator newAuthenticator(NodeConfig config) {
        NodeConfig.Authorization authorization = config.authorization();
        Operators operators = config.operators();
        if (resolver != null && operators != null) {
            return new JwtAuthenticator(
                    resolver.accounts(),
                    new OperatorSettings(
                            authorization.systemAccount(),
                            operators.pinnedAccounts(),
                            operators.sentinel(),
                            authorization.timeout()),
                    service,
                    AccessControl::now);
        }
        AuthConfig users = GatewaySettings.authorization(authorization, GatewaySettings.mappingCertificates(config));
        Map<ConnectionType, Authenticator> own = new EnumMap<>(ConnectionType.class);
        NodeConfig.WebSocket webSocket = config.webSocket();
        if (webSocket != null && webSocket.users().overridesDefaults()) {
            own.put(
                    ConnectionType.WEBSOCKET,
                    configured(GatewaySettings.only(webSocket.users(), users), authorization));
        }
        NodeConfig.LeafNodes leafNodes = config.leafNodes();
        if (leafNodes != null && !leafNodes.users().isEmpty()) {
            own.put(
                    ConnectionType.LEAFNODE,
                    new ConfigAuthenticator(GatewaySettings.leafNodes(leafNodes, users), passwords));
        } else if (leafNodes != null
                && !leafNodes.account().isEmpty()
                && users.isOpen()
                && authorization.callout() == null) {
            // Setting only an account doesn't disable authentication: if clients need credentials, so do leaf nodes.
            own.put(ConnectionType.LEAFNODE, new ConfigAuthenticator(users, passwords, leafNodes.account()));
        }
        // Without users of their own, leaf nodes must not bypass the credentials of the WebSocket listener.
        boolean hasLeafUsers = leafNodes != null && !leafNodes.users().isEmpty();
        Authenticator overWebSocket = own.get(
                hasLeafUsers || !own.containsKey(ConnectionType.WEBSOCKET)
                        ? ConnectionType.LEAFNODE
                        : ConnectionType.WEBSOCKET);
        if (overWebSocket != null) {
            own.put(ConnectionType.LEAFNODE_WS, overWebSocket);
        }
        Authenticator others = configured(users, authorization);
        return own.isEmpty() ? others : new PerListenerAuthenticator(others, own);
    }

    /** The authenticator for the monitoring endpoints. */
    public Authenticator monitoring(NodeConfig config) {
        NodeConfig.ListenerUsers users = config.monitorUsers();
        return new ConfigAuthenticator(
                users.overridesDefaults() ? GatewaySettings.only(users, AuthConfig.OPEN) : AuthConfig.OPEN, passwords);
    }

    private Authenticator configured(AuthConfig config, NodeConfig.Authorization authorization) {
        Authenticator users = new ConfigAuthenticator(config, passwords);
        Callout callout = authorization.callout();
        return callout == null ? users : new CalloutAuthenticator(users, callout, service, authorization.timeout());
    }

    /**
     * Installs the imports between accounts and, in operator mode, serves the resolver's requests in the system
     * account.
     */
    public void serve(NodeConfig config, NodeFacts facts, Gateway gateway) {
        requests = new InboxRequests(gateway.router());
        if (resolver == null) {
            gateway.router().imports(config.authorization().imports());
        } else {
            resolver.serve(
                    gateway,
                    server -> server.text("name", facts.serverName())
                            .text("host", config.client().host())
                            .text("id", facts.serverId())
                            .text("ver", ApiLevel.SERVER_VERSION)
                            .flag("jetstream", config.jetStream().enabled()));
        }
    }

    /** Applies the accounts of a reloaded configuration. */
    public void reload(NodeConfig config, Gateway gateway) {
        Operators operators = config.operators();
        if (resolver != null && operators != null) {
            resolver.reload(operators.preloaded(), gateway::accountChanged);
        } else {
            gateway.router().imports(config.authorization().imports());
        }
    }
}
