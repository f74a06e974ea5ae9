package io.tidemark.gateway.session;

import io.tidemark.gateway.access.User;
import io.tidemark.gateway.session.limit.GatewayReply;
import io.tidemark.gateway.session.loop.FlushBarrier;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.session.loop.LargeInput;
import io.tidemark.gateway.session.loop.ReadGate;
import io.tidemark.gateway.subject.Publisher;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.InternalService;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.MessageTrace;
import io.tidemark.gateway.subject.interest.Receiver;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.gateway.wire.NatsEncoder;
import io.tidemark.gateway.wire.NatsHeaders;
import io.tidemark.gateway.wire.WireText;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.subject.Subject;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Handles one client's publishes: checks permissions and routes the messages. Owned by the session's event loop. */
final class SessionPublisher implements Publisher {

    private final long id;
    private final Receiver receiver;
    private final ClientState client;
    private final ProtocolWriter writer;
    private final ReadGate gate;
    private final FlushBarrier flushes;
    private final LargeInput large;
    private final GatewayLoop loop;
    private final SubjectRouter router;

    /** The trace of the message that is being published. */
    private @Nullable MessageTrace trace;

    /** {@code id} is the session ID; {@code receiver} owns the client's subscriptions. */
    SessionPublisher(
            long id,
            Receiver receiver,
            ClientState client,
            ProtocolWriter writer,
            ReadGate gate,
            FlushBarrier flushes,
            LargeInput large,
            GatewayLoop loop,
            SubjectRouter router) {
        this.id = id;
        this.receiver = receiver;
        this.client = client;
        this.writer = writer;
        this.gate = gate;
        this.flushes = flushes;
        this.large = large;
        this.loop = loop;
        this.router = router;
    }

    void publish(ClientOp.Publish publish) {
        String subject = publish.subject();
        String reply = publish.reply();
        RouteCache cache = client.routes();
        String qualified = client.inDefaultDomain(subject);
        String mapped = router.mapped(cache, qualified);
        if (isReservedSubject(subject) || !mayPublish(subject, qualified, router.asServed(mapped))) {
            writer.error(
                    "Permissions Violation for Publish to " + ProtocolWriter.quoted(subject),
                    "Publish Violation - Subject " + ProtocolWriter.quoted(subject));
            return;
        }
        if (!reply.isEmpty() && isReservedReply(reply)) {
            writer.error(
                    "Permissions Violation for Publish with Reply of " + ProtocolWriter.quoted(reply),
                    "Publish Violation - Reply " + ProtocolWriter.quoted(reply));
            return;
        }
        if (client.options().delivery().pedantic() && !Subject.isLiteral(subject)) {
            writer.error("Invalid Publish Subject");
        }
        writer.ok();
        Message message = new Message(mapped, reply, publish.headers(), publish.payload());
        trace = message.headers().isEmpty() ? null : MessageTrace.of(message, cache.account(), receiver.connection());
        if (trace != null && !client.mayPublish(trace.destination())) {
            writer.error("Permissions Violation for Publish to " + ProtocolWriter.quoted(trace.destination()));
            return;
        }
        if (!router.publish(cache, message, this) && !reply.isEmpty()) {
            noResponders(subject, reply, cache);
        }
    }

    /** Domains and mappings give a message several subjects. One must be allowed, and none may be denied. */
    private boolean mayPublish(String published, String qualified, String served) {
        if (published.equals(qualified) && published.equals(served)) {
            return client.mayPublish(published);
        }
        List<String> subjects = List.of(published, qualified, served);
        return subjects.stream().noneMatch(Objects.requireNonNull(client.user()).publish()::deniesPublish)
                && subjects.stream().anyMatch(client::mayPublish);
    }

    /** A client responds to a gateway's reply subject only where a hub has asked for such responses. */
    private boolean isReservedSubject(String subject) {
        return GatewayReply.strip(subject).startsWith("$NRG.")
                || subject.startsWith(GatewayReply.PREFIX)
                        && !router.hasLeafInterest(client.account(), GatewayReply.PREFIX + ">");
    }

    /**
     * True if a response to this reply subject would reach the server's own subjects with the responder's permissions.
     */
    private static boolean isReservedReply(String reply) {
        return reply.startsWith("$JS.")
                || reply.startsWith("$GR.")
                || reply.startsWith("_R_.")
                || reply.startsWith("_GR_.");
    }

    private void noResponders(String subject, String reply, RouteCache cache) {
        if (!client.options().delivery().noResponders()) {
            return;
        }
        Subscription own = router.ownSubscription(cache, reply, receiver);
        if (own != null) {
            Bytes status = NatsHeaders.status(503, "", "Nats-Subject: " + subject);
            writer.write(out ->
                    NatsEncoder.message(out, new WireText.Repeated(), reply, own.sid(), "", status, Bytes.EMPTY));
        }
    }

    @Override
    public @Nullable MessageTrace trace() {
        return trace;
    }

    @Override
    public Receiver receiver() {
        return receiver;
    }

    @Override
    public void store(RouteCache account, List<StreamTarget> streams, Message message) {
        flushes.published(streams);
        large.published(streams);
        if (!loop.append(streams, account, message, gate.opening())) {
            gate.hold();
        }
    }

    @Override
    public boolean ask(InternalService service, String account, Message request) {
        loop.serviceOffered();
        if (!request.reply().isEmpty() && request.subject().contains(".CONSUMER.MSG.NEXT.")) {
            Subscription inbox = router.ownSubscription(client.routes(), request.reply(), receiver);
            if (inbox != null) {
                inbox.pulled();
            }
        }
        User user = Objects.requireNonNull(client.user());
        return service.offer(new InternalService.Request(
                request,
                new InternalService.Requester(
                        account,
                        user.name(),
                        id,
                        loop.number(),
                        subject ->
                                user.account().equals(account) && user.publish().permitsPublishToAll(subject))));
    }
}
