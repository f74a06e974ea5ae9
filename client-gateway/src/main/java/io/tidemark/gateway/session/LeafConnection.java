package io.tidemark.gateway.session;

import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.session.info.CloseReason;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.session.loop.SessionOutput;
import io.tidemark.gateway.subject.Publisher;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.InternalService;
import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.MessageTrace;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.gateway.subject.latency.ClientInfo;
import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.gateway.wire.LeafHello;
import io.tidemark.gateway.wire.NatsEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The remote server of a leaf node connection. Both sides exchange the account's subscription interest, and messages
 * flow in both directions. Owned by the session's event loop, except for {@link #deliver}.
 */
final class LeafConnection implements Leaf, Publisher {
    private static final Logger LOG = LoggerFactory.getLogger(LeafConnection.class);
    /** Subject prefixes that stay local to each side. The remote JetStream API is reached through its domain prefix. */
    private static final List<String> OWN_SUBJECTS = List.of("$JS.API.", "$KV.", "$OBJ.", "$SYS.");

    private static final String ACKS = "$JS.ACK.";
    private static final String ALL_ACKS = ACKS + ">";
    private static final String LOOPS = "$LDS.";
    private static final String SUBJECT_IMPORT_REPLIES = "_R_.";

    private final LeafSession session;
    private final ClientState client;
    private final SessionPublisher publishing;
    private final ProtocolWriter writer;
    private final SessionOutput output;
    private final GatewayLoop loop;
    private final SessionSetup setup;
    /** The remote server's interest: counts by subject and queue. */
    private final Map<List<String>, Integer> theirs = new HashMap<>();

    /** The trace of the message that is being published. */
    private @Nullable MessageTrace trace;

    private volatile @Nullable LeafHello hello;
    private volatile String origin = "";
    /** The subjects that the remote server accepts, regardless of its interest. */
    private volatile SubjectPermissions wanted = SubjectPermissions.ALL;

    private volatile @Nullable LeafInterestSender feed;

    LeafConnection(
            LeafSession session,
            ClientState client,
            SessionPublisher publishing,
            ProtocolWriter writer,
            SessionOutput output,
            GatewayLoop loop,
            SessionSetup setup) {
        this.session = session;
        this.client = client;
        this.publishing = publishing;
        this.writer = writer;
        this.output = output;
        this.loop = loop;
        this.setup = setup;
    }

    /** The remote server's name; empty until it is known. Any thread. */
    String server() {
        LeafHello received = hello;
        return received == null ? "" : received.server();
    }

    /** The remote server's version; empty until it is known. */
    String version() {
        LeafHello received = hello;
        return received == null ? "" : received.version();
    }

    /** The subjects in which the remote server has registered interest. Any thread. */
    List<String> listensTo() {
        synchronized (theirs) {
            return theirs.keySet().stream().map(kind -> kind.get(0)).toList();
        }
    }

    /** True if both connections come from the same server and bind the same accounts. Any thread. */
    boolean isSameAs(LeafConnection other) {
        LeafHello one = hello;
        LeafHello two = other.hello;
        return one != null
                && two != null
                && !one.server().isEmpty()
                && one.server().equals(two.server())
                && one.cluster().equals(two.cluster())
                && one.bound().account().equals(two.bound().account())
                && client.account().equals(other.client.account());
    }

    /** Identifies the remote side. All servers of one cluster have the same origin. */
    @Override
    public String origin() {
        return origin;
    }

    // --- setup and teardown

    /** The other server has sent its CONNECT or first INFO. {@code deliverable} are the subjects that it accepts. */
    void identified(LeafHello received, String itsOrigin, SubjectPermissions deliverable) {
        hello = received;
        origin = itsOrigin;
        wanted = deliverable;
    }

    boolean isIdentified() {
        return hello != null;
    }

    /** Starts to exchange interest. Call after the account is known. */
    void establish() {
        String account = client.account();
        LOG.info("{} - Leafnode connection created for account: {}", session, account);
        writer.write(out -> NatsEncoder.interest(out, setup.sessions().loopSubject(account), "", 1));
        feed = new LeafInterestSender(
                setup.router().interestOf(account, origin(), session.settings.isolatesInterest()),
                this::mayHearOf,
                writer,
                output,
                loop);
    }

    boolean isEstablished() {
        return feed != null;
    }

    /** Stops sending interest and removes the remote server's interest from the router. */
    void ended() {
        if (feed != null) {
            feed.end();
            synchronized (theirs) {
                theirs.keySet()
                        .forEach(kind ->
                                setup.router().leafInterest(this, client.account(), kind.get(0), kind.get(1), 0));
                theirs.clear();
            }
        }
    }

    // --- interest

    private boolean mayHearOf(String subject) {
        return !subject.equals(ALL_ACKS)
                && !isOwn(subject)
                && Objects.requireNonNull(client.user()).publish().permitsSubscription(subject, "");
    }

    private boolean isOwn(String subject) {
        return OWN_SUBJECTS.stream().anyMatch(subject::startsWith)
                && (subject.startsWith("$SYS.") || !setup.defaultDomains().sharesApi(client.account()));
    }

    void listen(ClientOp.Interest interest) {
        String account = client.account();
        String subject = interest.subject();
        if (subject.equals(setup.sessions().loopSubject(account))) {
            session.onPersistentError();
            session.fail(
                    "Loop detected for leafnode account=" + ProtocolWriter.quoted(account)
                            + ". Delaying attempt to reconnect for 30s",
                    CloseReason.PROTOCOL_VIOLATION);
        } else if (interest.count() > 0 && !mayListen(subject)) {
            session.onPermissionViolation(
                    "Permissions Violation for Subscription to " + ProtocolWriter.quoted(subject),
                    "Subscription Violation on " + ProtocolWriter.quoted(subject));
        } else if (interest.count() > 0 && !client.maySubscribeMore(theirs.size())) {
            writer.error("maximum subscriptions exceeded");
        } else {
            List<String> kind = List.of(subject, interest.queue());
            synchronized (theirs) {
                if (interest.count() == 0) {
                    theirs.remove(kind);
                } else {
                    theirs.put(kind, interest.count());
                }
            }
            setup.router().leafInterest(this, account, subject, interest.queue(), interest.count());
        }
    }

    /** Whether the subscription is accepted. A wildcard always is, but only its permitted subjects are delivered. */
    private boolean mayListen(String subject) {
        return subject.startsWith(LOOPS)
                || subject.indexOf('*') >= 0
                || subject.endsWith(">")
                || client.subscribing().permitsSubscription(subject, "");
    }

    // --- messages

    void publish(ClientOp.Routed routed) {
        ClientOp.Publish message = routed.message();
        session.stats().in(message.headers().size() + message.payload().size());
        String subject = message.subject();
        if (!subject.startsWith(SUBJECT_IMPORT_REPLIES) && !subject.startsWith(ACKS) && !client.mayPublish(subject)) {
            refusePublish(subject);
            return;
        }
        SubjectRouter router = setup.router();
        RouteCache cache = client.routes();
        String reply = message.reply();
        int shown = reply.startsWith(ACKS) ? reply.indexOf('@') : -1;
        if (shown >= 0) {
            // A consumer delivery: the reply field is the ack subject, then '@', then the subject under which the
            // message was stored.
            Message delivered = new Message(
                    reply.substring(shown + 1), reply.substring(0, shown), message.headers(), message.payload());
            router.deliver(cache, subject, delivered, routed.queues(), origin());
        } else {
            Message published = new Message(router.mapped(cache, subject), reply, message.headers(), message.payload());
            trace = MessageTrace.of(published, cache.account(), connection());
            if (trace != null && !client.mayPublish(trace.destination())) {
                refusePublish(trace.destination());
                return;
            }
            router.publish(cache, published, routed.queues(), this);
        }
    }

    private void refusePublish(String subject) {
        session.onPermissionViolation(
                "Permissions Violation for Publish to " + ProtocolWriter.quoted(subject),
                "Publish Violation on " + ProtocolWriter.quoted(subject));
    }

    /** Any thread. */
    @Override
    public boolean deliver(String to, Message message, List<String> queues) {
        User user = client.user();
        if (isOwn(to) || user == null || !user.subscribe().permitsPublish(to) || !wanted.permitsPublish(to)) {
            return false;
        }
        if (!output.count(session.stats(), message.size())) {
            return false;
        }
        LeafInterestSender present = feed;
        if (present != null) {
            present.catchUp();
        }
        boolean showsAnother = !message.subject().equals(to) && !message.reply().isEmpty();
        String reply = showsAnother ? message.reply() + "@" + message.subject() : message.reply();
        writer.write(out -> NatsEncoder.leafMessage(out, to, reply, queues, message.headers(), message.payload()));
        client.replies().delivered(message.reply());
        return true;
    }

    @Override
    public MessageTrace.Connection connection() {
        LeafHello from = hello;
        return new MessageTrace.Connection(MessageTrace.Kind.LEAF, session.id(), from == null ? "" : from.server());
    }

    @Override
    public ClientInfo clientInfo() {
        return session.clientInfo(connection().name());
    }

    @Override
    public @Nullable MessageTrace trace() {
        return trace;
    }

    @Override
    public String leaf() {
        return origin();
    }

    @Override
    public void store(RouteCache account, List<StreamTarget> streams, Message message) {
        publishing.store(account, streams, message);
    }

    @Override
    public boolean ask(InternalService service, String account, Message request) {
        return publishing.ask(service, account, request);
    }
}
