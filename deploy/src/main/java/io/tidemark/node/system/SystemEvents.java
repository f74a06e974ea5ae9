package io.tidemark.node.system;

import io.tidemark.gateway.json.api.AdvisoryJson.ClientView;
import io.tidemark.gateway.json.api.SystemEventJson;
import io.tidemark.gateway.json.api.SystemEventJson.Ended;
import io.tidemark.gateway.session.info.SessionInfo;
import io.tidemark.node.monitor.AccountTraffic;
import io.tidemark.storage.Bytes;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Publishes client connect and disconnect events in the system account. Called on the clients' event loops. */
final class SystemEvents {
    private final SystemMessages messages;
    private final AccountTraffic use;

    SystemEvents(SystemMessages messages, AccountTraffic use) {
        this.messages = messages;
        this.use = use;
    }

    void connected(SessionInfo session) {
        counts(session.account());
        ofAccount(session.account(), "CONNECT", () -> connect(session));
    }

    void disconnected(SessionInfo session) {
        counts(session.account());
        ofAccount(session.account(), "DISCONNECT", () -> disconnect(session));
    }

    void authenticationFailed(SessionInfo session) {
        messages.publish("$SYS.SERVER." + messages.serverId() + ".CLIENT.AUTH.ERR", () -> disconnect(session));
        ofAccount("$G", "DISCONNECT", () -> disconnect(session));
    }

    private void ofAccount(String account, String what, java.util.function.Supplier<Bytes> event) {
        messages.publish("$SYS.ACCOUNT." + account + "." + what, event);
    }

    /** Publishes the account's current connection count, except for the default account, which is unmanaged. */
    void counts(String account) {
        if (account.equals("$G")) {
            return;
        }
        Function<String, Bytes> event = name -> messages.connections(name, use.recent(name));
        messages.publish("$SYS.SERVER.ACCOUNT." + account + ".CONNS", () -> event.apply(account));
        messages.publish("$SYS.ACCOUNT." + account + ".SERVER.CONNS", () -> event.apply(account));
    }

    private Bytes connect(SessionInfo session) {
        return SystemEventJson.connected(
                messages.event(),
                messages::server,
                client(session),
                session.transport().type());
    }

    private Bytes disconnect(SessionInfo session) {
        SessionInfo.Traffic traffic = session.traffic();
        return SystemEventJson.disconnected(
                messages.event(),
                messages::server,
                client(session),
                session.transport().type(),
                new Ended(
                        nanos(session.stoppedAtMillis()),
                        session.rttNanos(),
                        traffic.messagesOut(),
                        traffic.bytesOut(),
                        traffic.messagesIn(),
                        traffic.bytesIn(),
                        session.reason()));
    }

    private ClientView client(SessionInfo session) {
        return new ClientView(
                nanos(session.startedAtMillis()),
                session.address(),
                session.id(),
                session.account().isEmpty() ? "$G" : session.account(),
                session.user(),
                session.software().name(),
                session.software().language(),
                session.software().version(),
                messages.serverName(),
                messages.clusterName());
    }

    private static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
