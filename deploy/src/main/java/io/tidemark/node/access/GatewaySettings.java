package io.tidemark.node.access;

import io.tidemark.gateway.GatewayConfig;
import io.tidemark.gateway.GatewayConfig.ListenerSpec;
import io.tidemark.gateway.access.Account;
import io.tidemark.gateway.access.AuthConfig;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.listener.ClientProtocol;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.listener.Tls;
import io.tidemark.gateway.listener.TlsException;
import io.tidemark.gateway.listener.TlsSettings;
import io.tidemark.gateway.session.limit.DefaultDomains;
import io.tidemark.gateway.session.limit.SessionLimits;
import io.tidemark.gateway.session.limit.SessionSettings;
import io.tidemark.gateway.wire.ServerInfo;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.node.process.NodeFacts;
import io.tidemark.node.process.Version;
import io.tidemark.stream.model.ApiLevel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Derives the client gateway's settings from the node's configuration. */
public final class GatewaySettings {
    private GatewaySettings() {}

    /** Throws {@link TlsException} if a certificate can't be used. */
    public static GatewayConfig of(NodeConfig config, NodeFacts facts, AccessControl access) {

        return new GatewayConfig(
                listenerSpecs(config),
                GatewayConfig.DEFAULT_EVENT_LOOPS,
                new ServerInfo.Identity(
                        facts.serverId(),
                        facts.serverName(),
                        ApiLevel.SERVER_VERSION,
                        Version.word(),
                        "java" + Runtime.version().feature()),
                facts.exchange().publicKey(),
                config.clusterName(),
                config.jetStream().domain(),
                config.jetStream().enabled(),
                sessions(config, access));
    }

    /** The settings of client sessions, at startup and on reload. */
    public static SessionSettings sessions(NodeConfig config, AccessControl access) {
        return new SessionSettings(
                limits(config), access.authenticator(config), new DefaultDomains(config.defaultDomains()));
    }

    /** The listeners, with the standard client listener first. Reads the certificates; throws {@link TlsException}. */
    public static List<ListenerSpec> listenerSpecs(NodeConfig config) {
        NodeConfig.Encryption encryption = config.encryption();
        List<ListenerSpec> listenerSpecs = new ArrayList<>();
        listenerSpecs.add(new ListenerSpec(
                new ListenerConfig(
                        config.client().host(),
                        config.client().port(),
                        tls(encryption.tls()),
                        encryption.allowPlain(),
                        null,
                        null,
                        config.protocol()),
                config.clientAdvertise()));
        NodeConfig.WebSocket webSocket = config.webSocket();
        if (webSocket != null) {
            NodeConfig.Listen listen = webSocket.listen();
            listenerSpecs.add(new ListenerSpec(
                    new ListenerConfig(
                            listen.host(),
                            listen.port(),
                            tls(webSocket.tls()),
                            false,
                            webSocket.settings(),
                            null,
                            new ClientProtocol(false, config.protocol().headers())),
                    webSocket.advertise()));
        }
        NodeConfig.LeafNodes leafNodes = config.leafNodes();
        NodeConfig.Listen leafs = leafNodes == null ? null : leafNodes.listen();
        if (leafNodes != null && leafs != null) {
            listenerSpecs.add(new ListenerSpec(
                    new ListenerConfig(
                            leafs.host(), leafs.port(), tls(leafNodes.tls()), false, null, leafNodes.settings()),
                    leafNodes.advertise()));
        }
        listenerSpecs.forEach(listener -> checkPort(listener.advertise()));
        return listenerSpecs;
    }

    private static void checkPort(String advertise) {
        if (advertise.contains(":") && !advertise.matches(".*:-?[0-9]{1,5}")) {
            throw new ConfigException("the advertised address \"" + advertise + "\" has no valid port");
        }
    }

    public static @Nullable Tls tls(@Nullable TlsSettings settings) {
        return settings == null ? null : Tls.of(settings);
    }

    private static SessionLimits limits(NodeConfig config) {
        NodeConfig.Limits limits = config.limits();
        return new SessionLimits(
                limits.maxControlLine(),
                limits.maxPayload(),
                limits.maxPending(),
                limits.maxConnections(),
                limits.maxSubscriptions(),
                limits.maxSubTokens(),
                limits.pingMax(),
                new SessionLimits.Times(
                        limits.pingInterval(),
                        limits.writeDeadline(),
                        config.authorization().timeout()));
    }

    /** The connection types whose listeners map client certificates to users. */
    static Set<ConnectionType> mappingCertificates(NodeConfig config) {
        Map<ConnectionType, Optional<TlsSettings>> listeners = Map.of(
                ConnectionType.STANDARD,
                Optional.ofNullable(config.encryption().tls()),
                ConnectionType.WEBSOCKET,
                Optional.ofNullable(config.webSocket()).map(NodeConfig.WebSocket::tls),
                ConnectionType.LEAFNODE_WS,
                Optional.ofNullable(config.webSocket()).map(NodeConfig.WebSocket::tls),
                ConnectionType.LEAFNODE,
                Optional.ofNullable(config.leafNodes())
                        .filter(leafs -> leafs.users().isEmpty())
                        .map(NodeConfig.LeafNodes::tls));
        return listeners.keySet().stream()
                .filter(type -> listeners
                        .getOrDefault(type, Optional.empty())
                        .filter(TlsSettings::mapToUser)
                        .isPresent())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** @param mapping see {@link #mappingCertificates} */
    static AuthConfig authorization(NodeConfig.Authorization authorization, Set<ConnectionType> mapping) {
        Map<String, AuthConfig.Login> logins = new LinkedHashMap<>();
        Map<String, AuthConfig.Login> nkeys = new LinkedHashMap<>();
        for (NodeConfig.User user : authorization.users()) {
            Set<ConnectionType> connections = connections(user);
            boolean isMappable = !Collections.disjoint(connections, mapping);
            (user.isKey() ? nkeys : logins)
                    .put(user.name(), new AuthConfig.Login(user.password(), user(user), connections, isMappable));
        }
        return new AuthConfig(
                logins,
                nkeys,
                authorization.token(),
                authorization.noAuthUser(),
                authorization.systemAccount(),
                authorization.isDefaultAccountOpen(),
                accounts(authorization));
    }

    /** The users of {@code leafnodes.authorization}. */
    static AuthConfig leafNodes(NodeConfig.LeafNodes leafNodes, AuthConfig others) {
        Map<String, AuthConfig.Login> logins = new LinkedHashMap<>();
        Map<String, AuthConfig.Login> nkeys = new LinkedHashMap<>();
        for (NodeConfig.User user : leafNodes.users()) {
            (user.isKey() ? nkeys : logins)
                    .put(user.name(), new AuthConfig.Login(user.password(), User.of(user.name(), user.account())));
        }
        return new AuthConfig(logins, nkeys, "", "", others.systemAccount(), false, others.accounts());
    }

    /** The authentication settings for a listener that has its own user, token or {@code no_auth_user}. */
    static AuthConfig only(NodeConfig.ListenerUsers users, AuthConfig others) {
        if (users.user().isEmpty() && users.token().isEmpty()) {
            return others.withNoAuthUser(users.noAuthUser());
        }
        User user = User.of(users.user(), AuthConfig.DEFAULT_ACCOUNT);
        return new AuthConfig(
                users.user().isEmpty() ? Map.of() : Map.of(users.user(), new AuthConfig.Login(users.password(), user)),
                Map.of(),
                users.token(),
                users.noAuthUser(),
                others.systemAccount(),
                false,
                others.accounts());
    }

    private static Map<String, Account> accounts(NodeConfig.Authorization authorization) {
        Map<String, Account> accounts = new LinkedHashMap<>();
        for (NodeConfig.Account account : authorization.accounts()) {
            accounts.put(account.name(), new Account(account.name(), account.connections(), null));
        }
        return accounts;
    }

    /** The supported connection types that the user may use; all of them if the user lists none. */
    private static Set<ConnectionType> connections(NodeConfig.User user) {
        Set<ConnectionType> types = EnumSet.allOf(ConnectionType.class);
        if (!user.connections().isEmpty()) {
            types.removeIf(type -> !user.connections().contains(type.name()));
        }
        return types;
    }

    private static User user(NodeConfig.User user) {
        NodeConfig.Permissions permissions = user.permissions();
        if (permissions == null) {
            return User.of(user.name(), user.account());
        }
        NodeConfig.Responses responses = permissions.responses();
        return new User(
                user.name(),
                user.account(),
                rules(permissions.publish()),
                rules(permissions.subscribe()),
                responses == null ? null : new User.Responses(responses.max(), responses.expires()));
    }

    private static SubjectPermissions rules(NodeConfig.@Nullable SubjectPermission permission) {
        return permission == null
                ? new SubjectPermissions(null, List.of())
                : new SubjectPermissions(permission.allow(), permission.deny());
    }
}
