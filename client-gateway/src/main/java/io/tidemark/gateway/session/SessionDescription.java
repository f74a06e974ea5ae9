package io.tidemark.gateway.session;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.tidemark.gateway.access.jwt.Jwt;
import io.tidemark.gateway.access.jwt.JwtAuthenticator;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.listener.ProxyHeader;
import io.tidemark.gateway.session.info.CloseReason;
import io.tidemark.gateway.session.info.ClosedSubscriptions;
import io.tidemark.gateway.session.info.OpenSubscriptions;
import io.tidemark.gateway.session.info.SessionInfo;
import io.tidemark.gateway.session.info.SessionStats;
import io.tidemark.gateway.session.loop.ProtocolTrace;
import io.tidemark.gateway.session.loop.SessionOutput;
import io.tidemark.gateway.subject.latency.ClientInfo;
import io.tidemark.gateway.wire.ConnectOptions.ClientSoftware;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Describes one connection for monitoring and logs. Any thread; values may be slightly stale. */
final class SessionDescription {
    private final long id;
    private final Channel channel;
    private final Admission admission;
    private final ClientState client;
    private final SessionStats stats;
    private final SessionOutput output;
    private final SessionSubscriptions subscriptions;
    private final SessionSetup setup;
    private final long startedAtMillis;
    private volatile ReadJwt readJwt = new ReadJwt("", Optional.empty(), false);

    /** Kept because reading a JWT verifies its signature. */
    private record ReadJwt(String text, Optional<Jwt> claims, boolean mayBeBearer) {}

    SessionDescription(
            long id,
            Channel channel,
            Admission admission,
            ClientState client,
            SessionStats stats,
            SessionOutput output,
            SessionSubscriptions subscriptions,
            SessionSetup setup) {
        this.id = id;
        this.channel = channel;
        this.admission = admission;
        this.client = client;
        this.stats = stats;
        this.output = output;
        this.subscriptions = subscriptions;
        this.setup = setup;
        startedAtMillis = setup.wallMillis().getAsLong();
        stats.lastActivityMillis = startedAtMillis;
    }

    /** {@code reason} is the close reason; null while the connection is open. */
    SessionInfo describe(@Nullable CloseReason reason) {
        return new SessionInfo(
                id,
                address(),
                port(),
                startedAtMillis,
                stats.lastActivityMillis,
                reason == null ? 0 : setup.wallMillis().getAsLong(),
                reason == null ? "" : reason.text(),
                stats.rttNanos,
                output.pendingBytes(),
                new SessionInfo.Traffic(
                        stats.messagesIn, stats.bytesIn, stats.messagesOut, stats.bytesOut, stats.stalls),
                client.options().software(),
                client.userName(),
                client.account(),
                reason == null
                        ? new OpenSubscriptions(subscriptions.all())
                        : ClosedSubscriptions.of(subscriptions.all()),
                transport());
    }

    ClientInfo clientInfo(String server) {
        return new ClientInfo(client.account(), stats.rttNanos, json -> {
            ClientSoftware software = client.options().software();
            boolean isLeaf = admission.isLeafListener();
            json.time("start", TimeUnit.MILLISECONDS.toNanos(startedAtMillis))
                    .textIfAny("host", address())
                    .number("id", id)
                    .textIfAny("user", client.userName())
                    .textIfAny("name", software.name())
                    .textIfAny("lang", software.language())
                    .textIfAny("ver", software.version())
                    .textIfAny("server", server)
                    .textIfAny("cluster", setup.sessions().info().cluster().name())
                    .text("kind", isLeaf ? "Leafnode" : "Client")
                    .textIfAny("client_type", isLeaf ? "" : transport().type());
            writeClaims(json);
        });
    }

    /** A bearer token is left out, because its reader could log in with it. */
    private void writeClaims(Json json) {
        String text = client.options().credentials().jwt();
        ReadJwt read = readJwt;
        if (!read.text.equals(text)) {
            read = new ReadJwt(text, Jwt.read(text), JwtAuthenticator.mayBeBearer(text));
            readJwt = read;
        }
        String shown = read.mayBeBearer ? "" : text;
        read.claims
                .filter(jwt -> jwt.subject().equals(client.userName()))
                .ifPresent(jwt -> json.textIfAny("jwt", shown)
                        .text("issuer_key", jwt.issuer())
                        .textIfAny("name_tag", jwt.name())
                        .textsIfAny("tags", jwt.nats().texts("tags")));
    }

    private SessionInfo.Transport transport() {
        SslHandler encrypted = channel.pipeline().get(SslHandler.class);
        if (encrypted == null || !encrypted.handshakeFuture().isSuccess()) {
            return new SessionInfo.Transport(admission.type(), "", "");
        }
        SSLSession tls = encrypted.engine().getSession();
        return new SessionInfo.Transport(admission.type(), tls.getProtocol().replace("TLSv", ""), tls.getCipherSuite());
    }

    /** The log prefix: remote address, connection ID and, once known, client software and user. */
    @Override
    public String toString() {
        String user = client.userName();
        String software = client.user() == null ? "" : software(client.options().software());
        return address() + ":" + port() + " - " + admission.label() + ":" + id
                + (software.isEmpty() ? "" : " - " + ProtocolTrace.quoted(software))
                + (user.isEmpty() ? "" : " - " + ProtocolTrace.quoted(client.account() + "/user:" + user));
    }

    private static String software(ClientSoftware software) {
        return Stream.of(
                        software.version().isEmpty() ? "" : "v" + software.version(),
                        software.language(),
                        software.name())
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(":"));
    }

    private int port() {
        return ProxyHeader.clientOf(channel) instanceof InetSocketAddress inet ? inet.getPort() : 0;
    }

    String address() {
        return ListenerConfig.addressOf(channel);
    }
}
