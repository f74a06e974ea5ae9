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

/** How this node comes in at a hub: what it shows there, and what it is told that it may do. Owned by its event loop. */
final class LeafHandshake {
    /** After an error that a new attempt would meet again. */
    static final Duration LONG_PAUSE = Duration.ofSeconds(30);

    private final LeafRemote remote;
    private final Hub hub;
    private boolean hasConnected;
    private Duration pause = Duration.ZERO;

    LeafHandshake(LeafRemote remote, Hub hub) {
        this.remote = remote;
        this.hub = hub;
    }

    /** The user of the connection here, before the hub has said anything. */
    User user() {
        return user(Subjects.ALL, Subjects.ALL);
    }

    /** The hub as a user here: it may publish the imports and subscribe to the exports. */
    private User user(Subjects imports, Subjects exports) {
        return new User(
                "", remote.account(), rules(imports, remote.denyImports()), rules(exports, remote.denyExports()), null);
    }

    private static SubjectPermissions rules(Subjects subjects, List<String> denied) {
        List<String> deny = new ArrayList<>(subjects.deny());
        deny.addAll(denied);
        return new SubjectPermissions(subjects.allow().isEmpty() ? null : subjects.allow(), deny);
    }

    /** Whether all that follows the hub's first INFO is encrypted. */
    boolean needsTls(LeafHello hello) {
        return hello.tlsRequired() || hub.isEncrypted() || remote.tls() != null;
    }

    /**
     * The hub says what it is: answers the first time. Returns who the connection acts for once that is known; null before.
     *
     * @param here what this node says of itself
     */
    @Nullable
    User heard(LeafHello hello, ServerInfo here, Channel channel, ProtocolWriter writer) {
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
            writer.say(out -> NatsEncoder.connect(out, connect));
        }
        return hello.isAnswer() || isFirst && !hello.isAnswered()
                ? user(hello.bound().receives(), hello.bound().sends())
                : null;
    }

    /** The next attempt has to wait. */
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
