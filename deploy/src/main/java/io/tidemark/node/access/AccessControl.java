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
import io.tidemark.gateway.access.jwt.JwtAuthenticator.Admittance;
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

/** Decides which users may connect: those of the configuration, or those that an operator's accounts have signed. */
public final class AccessControl {
    private final PasswordChecks passwords = new PasswordChecks();
    private final @Nullable AccountResolver resolver;
    private final CalloutService service;
    private @Nullable Rules rules;
    private @Nullable Authenticator authenticate;
    private volatile AccountRequests requests = (account, subject, headers, payload, timeout) ->
            CompletableFuture.failedFuture(new IllegalStateException("the node hasn't started"));

    /** Throws {@link ConfigException} where an operator's JWT, or the directory for the accounts', can't be used. */
    public AccessControl(NodeConfig config, NodeFacts facts) {
        service = service(config, facts);
        Operators operators = config.operators();
        resolver = operators == null
                ? null
                : new AccountResolver(operators, config.authorization().systemAccount(), this::ask);
    }

    private CompletableFuture<Bytes> ask(
            String account, String subject, Bytes headers, Bytes payload, Duration timeout) {
        return requests.ask(account, subject, headers, payload, timeout);
    }

    private CalloutService service(NodeConfig config, NodeFacts facts) {
        NodeConfig.Cluster cluster = config.cluster();
        return new CalloutService(
                facts.id(),
                facts.exchange(),
                server -> server.text("name", facts.serverName())
                        .text("host", config.client().host())
                        .text("version", ApiLevel.SERVER_VERSION)
                        .textIfAny("cluster", cluster == null ? "" : cluster.name()),
                this::ask,
                AccessControl::now);
    }

    private static long now() {
        return TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
    }

    /** Empty without an operator. */
    public Optional<JwtAccounts> signedAccounts() {
        return Optional.ofNullable(resolver).map(AccountResolver::accounts);
    }

    /** What an authenticator is made of. */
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

    /** The same one for as long as the same rules hold: whoever came in by it needn't be judged again. */
    synchronized Authenticator authenticator(NodeConfig config) {
        Rules wanted = Rules.of(config);
        Authenticator present = authenticate;
        if (present == null || !wanted.equals(rules)) {
            present = newAuthenticator(config);
            authenticate = present;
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
                    new Admittance(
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
        if (webSocket != null && webSocket.users().areOthers()) {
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
            // An account alone opens nothing: if clients need credentials, leaf nodes log in as they do.
            own.put(ConnectionType.LEAFNODE, new ConfigAuthenticator(users, passwords, leafNodes.account()));
        }
        Authenticator others = configured(users, authorization);
        return own.isEmpty() ? others : new PerListenerAuthenticator(others, own);
    }

    /** Who may read the monitoring pages. */
    public Authenticator monitoring(NodeConfig config) {
        NodeConfig.ListenerUsers users = config.monitorUsers();
        return new ConfigAuthenticator(
                users.areOthers() ? GatewaySettings.only(users, AuthConfig.OPEN) : AuthConfig.OPEN, passwords);
    }

    private Authenticator configured(AuthConfig config, NodeConfig.Authorization authorization) {
        Authenticator users = new ConfigAuthenticator(config, passwords);
        Callout callout = authorization.callout();
        return callout == null ? users : new CalloutAuthenticator(users, callout, service, authorization.timeout());
    }

    /** Joins the accounts that share subjects, and lets the system account keep the directory of accounts' JWTs, where there is one. */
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

    /** From here on accounts are as this configuration describes them. */
    public void reload(NodeConfig config, Gateway gateway) {
        Operators operators = config.operators();
        if (resolver != null && operators != null) {
            resolver.reload(operators.preloaded(), gateway::accountChanged);
        } else {
            gateway.router().imports(config.authorization().imports());
        }
    }
}
