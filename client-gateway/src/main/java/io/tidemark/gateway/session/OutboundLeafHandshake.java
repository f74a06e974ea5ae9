package io.tidemark.gateway.session;

import io.netty.channel.Channel;
import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.access.key.HubCredentials;
import io.tidemark.gateway.json.protocol.LeafJson;
import io.tidemark.gateway.listener.HubTls;
import io.tidemark.gateway.session.LeafRemote.Hub;
import io.tidemark.gateway.wire.LeafHello;
import io.tidemark.gateway.wire.LeafHello.Subjects;
import io.tidemark.gateway.wire.NatsEncoder;
import io.tidemark.gateway.wire.ServerInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leaf side of the handshake with a hub: sends this node's credentials and applies the permissions that the hub
 * returns. Owned by its event loop.
 */
final class OutboundLeafHandshake {
    /** The reconnect delay after an error that an immediate retry would hit again. */
    static final Duration LONG_PAUSE = Duration.ofSeconds(30);

    private final LeafRemote remote;
    private final Hub hub;
    private boolean hasConnected;
    private Duration pause = Duration.ZERO;

    OutboundLeafHandshake(LeafRemote remote, Hub hub) {
        this.remote = remote;
        this.hub = hub;
    }

    /** The connection's local user until the hub has sent its permissions. */
    User user() {
        return user(Subjects.ALL, Subjects.ALL);
    }

    /** Represents the hub as a local user that may publish the imports and subscribe to the exports. */
    private User user(Subjects imports, Subjects exports) {
        return new User(
                "", remote.account(), rules(imports, remote.denyImports()), rules(exports, remote.denyExports()), null);
    }

    private static SubjectPermissions rules(Subjects subjects, List<String> denied) {
        List<String> deny = new ArrayList<>(subjects.deny());
        deny.addAll(denied);
        return new SubjectPermissions(subjects.allow().isEmpty() ? null : subjects.allow(), deny);
    }

    /** Whether the connection switches to TLS after the hub's first INFO. */
    boolean needsTls(LeafHello hello) {
        return hello.tlsRequired() || hub.isEncrypted() || remote.tls() != null;
    }

    /**
     * Handles an INFO from the hub and answers the first one with CONNECT. Returns the connection's user once the
     * permissions are known, otherwise null.
     *
     * @param here this node's own INFO
     */
    @Nullable
    User onInfo(LeafHello hello, ServerInfo here, Channel channel, ProtocolWriter writer) {
        boolean isFirst = !hasConnected;
        if (isFirst) {
            hasConnected = true;
            if (needsTls(hello)) {
                HubTls tls = remote.tls();
                (tls == null ? HubTls.of(null, null, null) : tls).encrypt(channel, hub.host(), hub.port());
            }
            HubCredentials login = remote.login().as(hub.user(), hub.password());
            String connect = LeafJson.connect(
                    here, remote.account(), remote.denyImports(), json -> login.write(json, hello.nonce()));
            writer.write(out -> NatsEncoder.connect(out, connect));
        }
        return hello.connectInfo() || isFirst && !hello.infoOnConnect()
                ? user(hello.bound().receives(), hello.bound().sends())
                : null;
    }

    /** Delays the next connection attempt by {@code LONG_PAUSE}. */
    void pauseLong() {
        pause = LONG_PAUSE;
    }

    Duration pause() {
        return pause;
    }

    /** The hub's address. */
    @Override
    public String toString() {
        return hub.toString();
    }
}
