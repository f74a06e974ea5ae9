package io.tidemark.gateway.session.link;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.tidemark.gateway.access.key.HubCredentials;
import io.tidemark.gateway.listener.HubTls;
import io.tidemark.gateway.listener.LeafSettings;
import io.tidemark.gateway.listener.Sockets;
import io.tidemark.gateway.session.link.LeafRemote.Hub;
import io.tidemark.gateway.session.link.LeafRemote.Option;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.wire.LeafHello;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One attempt to connect to a hub, through which the session reports to its {@link HubLink}. Owned by their event loop. */
public final class HubAttempt {
    /** The reconnect delay after an error that an immediate retry would hit again. */
    private static final Duration LONG_PAUSE = Duration.ofSeconds(30);

    /** The contents of a remote's files. {@code tls} is null if the remote has no such block. */
    record Secrets(HubCredentials login, @Nullable HubTls tls) {}

    private final LeafRemote remote;
    private final LeafSettings settings;
    private final HubAddresses addresses;
    private final HubAddresses.Target target;
    private final Secrets secrets;
    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
    private boolean isEncrypted;
    private boolean wasEstablished;
    private Duration pause = Duration.ZERO;

    HubAttempt(
            LeafRemote remote,
            LeafSettings settings,
            HubAddresses addresses,
            HubAddresses.Target target,
            Secrets secrets) {
        this.remote = remote;
        this.settings = remote.has(Option.ISOLATE) ? settings.isolated() : settings;
        this.addresses = addresses;
        this.target = target;
        this.secrets = secrets;
    }

    public LeafRemote remote() {
        return remote;
    }

    public LeafSettings settings() {
        return settings;
    }

    /** A URL without credentials has those of the remote's first URL with some. */
    public HubCredentials credentials() {
        Hub named = Stream.concat(Stream.of(target.hub()), remote.hubs().stream())
                .filter(hub -> !hub.user().isEmpty())
                .findFirst()
                .orElse(target.hub());
        return secrets.login().as(named.user(), named.password());
    }

    ChannelFuture dial(GatewayLoop loop, HubLinks.SessionFactory sessions) {
        Duration timeout = Objects.requireNonNullElse(
                remote.dialTimeout(), settings.timing().dialTimeout());
        return new Bootstrap()
                .group(loop.eventLoop())
                .channel(Sockets.dialling())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.min(Integer.MAX_VALUE, timeout.toMillis()))
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        addStages(channel);
                        channel.pipeline().addLast(sessions.create(channel, loop, HubAttempt.this));
                    }
                })
                .connect(target.address());
    }

    private void addStages(Channel channel) {
        if (wantsTls() && (target.hub().isWebSocket() || remote.has(Option.TLS_HANDSHAKE_FIRST))) {
            encrypt(channel);
        }
        if (target.hub().isWebSocket()) {
            WebSocketRequest.addTo(channel.pipeline(), remote, target.hub(), isEncrypted);
        }
    }

    private boolean wantsTls() {
        return target.hub().isEncrypted() || remote.tls() != null;
    }

    /** Whether the connection switches to TLS after the hub's first INFO. */
    public boolean startsTlsAfter(LeafHello hello) {
        return !isEncrypted && !target.hub().isWebSocket() && (hello.tlsRequired() || wantsTls());
    }

    public void encrypt(Channel channel) {
        HubTls tls = secrets.tls();
        (tls == null ? HubTls.of(null, null, null) : tls)
                .encrypt(channel, target.tlsName(), target.hub().port());
        isEncrypted = true;
    }

    public void established() {
        wasEstablished = true;
        addresses.connected();
    }

    boolean wasEstablished() {
        return wasEstablished;
    }

    /** Remembers the hub's other servers for later attempts. */
    public void discover(LeafHello.Offer offer) {
        addresses.discover(target.hub().isWebSocket() ? offer.webSocketUrls() : offer.urls(), isEncrypted);
    }

    /** Delays the next attempt by {@code LONG_PAUSE}. */
    public void pauseLong() {
        pause = LONG_PAUSE;
    }

    Duration pause() {
        return pause;
    }

    void cancel() {
        cancelled.complete(null);
    }

    /** Runs {@code close} as soon as the connection is no longer wanted. */
    public void whenCancelled(Runnable close) {
        cancelled.thenRun(close);
    }
}
