package io.tidemark.gateway.session;

import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.json.protocol.LeafJson;
import io.tidemark.gateway.session.link.HubAttempt;
import io.tidemark.gateway.session.link.LeafRemote;
import io.tidemark.gateway.wire.LeafCompression;
import io.tidemark.gateway.wire.LeafHello;
import io.tidemark.gateway.wire.LeafHello.Subjects;
import io.tidemark.gateway.wire.ServerInfo;
import java.util.ArrayList;
import java.util.List;

/**
 * The leaf side of the handshake with a hub: sends this node's credentials and applies the permissions that the hub
 * returns. Owned by its event loop.
 */
final class OutboundLeafHandshake {
    private final HubAttempt attempt;
    private final LeafRemote remote;

    OutboundLeafHandshake(HubAttempt attempt) {
        this.attempt = attempt;
        this.remote = attempt.remote();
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

    /** The connection's user with the permissions in the hub's INFO. */
    User permittedUser(LeafHello hello) {
        return user(hello.bound().receives(), hello.bound().sends());
    }

    /** The argument of CONNECT. {@code here} is this node's own INFO. */
    String connect(LeafHello hello, ServerInfo here, LeafCompression compression) {
        return LeafJson.connect(here, remote.account(), remote.denyImports(), json -> {
            attempt.credentials().write(json, hello.nonce());
            json.flagIfAny("is_hub", remote.has(LeafRemote.Option.HUB))
                    .flagIfAny("isolate", remote.has(LeafRemote.Option.REQUEST_ISOLATION))
                    .text("compress_mode", compression.mode().text());
        });
    }
}
