package io.tidemark.gateway.session;

import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.session.info.CloseReason;
import io.tidemark.gateway.session.limit.LeafSubjects;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.session.loop.SessionOutput;
import io.tidemark.gateway.subject.DroppedMessages;
import io.tidemark.gateway.subject.LeafRouting;
import io.tidemark.gateway.subject.Publisher;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.interest.InternalService;
import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.MessageTrace;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.gateway.subject.latency.ClientInfo;
import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.gateway.wire.LeafHello;
import io.tidemark.gateway.wire.NatsEncoder;
import io.tidemark.gateway.wire.NatsHeaders;
import io.tidemark.gateway.wire.ServerInfo;
import io.tidemark.storage.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The remote server of a leaf node connection. Both sides exchange the account's subscription interest, and messages
 * flow in both directions. Owned by the session's event loop, except for {@link #deliver}.
 */
final class LeafConnection implements Leaf, Publisher {
    private static final Logger LOG = LoggerFactory.getLogger(LeafConnection.class);
    private static final String ACKS = "$JS.ACK.";

    /** The number of dots in the shortest ack subject. */
    private static final int ACK_DOTS = 8;

    /** How long a former primary stays connected for the messages that the hub has sent it, and for their responses. */
    private static final Duration PRIMARY_DRAIN = Duration.ofMillis(750);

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

    /** Only this cluster announces this subject, so interest in it from the other side reveals a loop. */
    private String loopSubject = "";

    private volatile @Nullable LeafHello hello;
    private volatile String origin = "";
    /** The subjects that the remote server accepts, regardless of its interest. */
    private volatile SubjectPermissions wanted = SubjectPermissions.ALL;

    /** Null until the connection is established. */
    private volatile @Nullable Established established;

    private final DroppedMessages dropped = new DroppedMessages(Duration.ofMinutes(1));

    private record Established(LeafSubjects subjects, LeafRouting routing, LeafInterestSender interest) {}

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
    synchronized void establish() {
        String account = client.account();
        LeafRouting routing =
                LeafRouting.open(setup.router(), this, account, clusterQueue()).orElse(null);
        if (routing == null) {
            session.fail(
                    "another remote already connects this account to a hub with the same cluster name, domain and account",
                    CloseReason.DUPLICATE_LEAF);
            return;
        }
        LOG.info("{} - Leafnode connection created for account: {}", session, account);
        ServerInfo.Cluster cluster = setup.sessions().info().cluster();
        LeafSubjects subjects = new LeafSubjects(
                setup.authenticator().isSystemAccount(account),
                setup.defaultDomains().sharesApi(account),
                cluster.jetStream() ? cluster.domain() : "",
                wanted);
        loopSubject = Leaf.LOOP_PREFIX + idOf(account);
        writer.write(out -> NatsEncoder.interest(out, loopSubject, "", 1));
        LeafInterestSender interest = new LeafInterestSender(
                routing.localInterest(session.settings.isolatesInterest(), cluster.jetStream()),
                subject -> subjects.announces(user(), subject),
                writer,
                output,
                loop);
        established = new Established(subjects, routing, interest);
    }

    /** Waits for {@link #establish}, during which other threads can already find this connection in the router. */
    private synchronized @Nullable Established onceEstablished() {
        return established;
    }

    private String clusterQueue() {
        return "_cluster_"
                + idOf(client.account() + "/"
                        + setup.sessions().info().cluster().domain());
    }

    /** An identifier that all nodes of this cluster derive from the name, and no other cluster or server. */
    private UUID idOf(String name) {
        ServerInfo info = setup.sessions().info();
        String here = info.cluster().name()
                + (setup.router().isClustered() ? "" : info.identity().serverId());
        return UUID.nameUUIDFromBytes((here + "/" + name).getBytes(StandardCharsets.UTF_8));
    }

    private User user() {
        return Objects.requireNonNull(client.user());
    }

    boolean isEstablished() {
        return established != null;
    }

    /** The number of messages that weren't sent or accepted. Any thread. */
    long droppedMessages() {
        return dropped.total();
    }

    /** Prepares a shutdown. Runs {@code done} when no other node depends on this connection any more. */
    void stepDown(Runnable done) {
        Established link = established;
        boolean hasSuccessor = link != null && !session.isClosed() && link.routing.stepDown();
        loop.schedule(
                done,
                hasSuccessor
                        ? LeafInterestSender.PRIMARY_OVERLAP.plus(PRIMARY_DRAIN).toNanos()
                        : 0);
    }

    /** Stops sending interest and removes the remote server's interest from the router. */
    void ended() {
        Established link = established;
        if (link != null) {
            link.interest.end();
            synchronized (theirs) {
                theirs.keySet().forEach(kind -> link.routing.remoteInterest(kind.get(0), kind.get(1), 0));
                theirs.clear();
            }
            link.routing.close();
        }
    }

    // --- interest

    void listen(ClientOp.Interest interest) {
        String account = client.account();
        String subject = interest.subject();
        Established link = Objects.requireNonNull(established);
        List<String> kind = List.of(subject, interest.queue());
        if (subject.equals(loopSubject)) {
            session.onPersistentError();
            session.fail(
                    "Loop detected for leafnode account=" + ProtocolWriter.quoted(account)
                            + ". Delaying attempt to reconnect for 30s",
                    CloseReason.PROTOCOL_VIOLATION);
        } else if (interest.count() > 0 && !link.subjects.maySubscribe(user(), subject)) {
            session.onPermissionViolation(
                    "Permissions Violation for Subscription to " + ProtocolWriter.quoted(subject),
                    "Subscription Violation on " + ProtocolWriter.quoted(subject));
        } else if (interest.count() > 0 && !theirs.containsKey(kind) && !client.maySubscribeMore(theirs.size())) {
            writer.error("maximum subscriptions exceeded");
        } else {

            synchronized (theirs) {
                if (interest.count() == 0) {
                    theirs.remove(kind);
                } else {
                    theirs.put(kind, interest.count());
                }
            }
            link.routing.remoteInterest(subject, interest.queue(), interest.count());
        }
    }

    // --- messages

    void publish(ClientOp.Routed routed) {
        ClientOp.Publish message = routed.message();
        session.stats().in(message.headers().size() + message.payload().size());
        String subject = message.subject();
        if (!LeafSubjects.isImportReply(subject) && !client.mayPublish(subject)) {
            refusePublish(subject);
            return;
        }
        LeafRouting routing = Objects.requireNonNull(established).routing;
        RouteCache cache = client.routes();
        String reply = message.reply();
        int shown = storedSubjectAt(reply);
        if (shown >= 0) {
            // A consumer delivery: the reply field is the ack subject, then '@', then the subject under which the
            // message was stored.
            Message delivered = new Message(
                    reply.substring(shown + 1), reply.substring(0, shown), message.headers(), message.payload());
            if (!routing.deliver(cache, subject, delivered, routed.queues())
                    && !setup.router().streams(cache, subject).isEmpty()) {
                dropped.add(client.account(), subject, "a stream doesn't store a consumer's deliveries; use a source");
            }
        } else {
            Message published = new Message(
                    subject,
                    reply,
                    reply.isEmpty() ? message.headers() : inThisAccount(message.headers()),
                    message.payload());
            trace = published.headers().isEmpty() ? null : MessageTrace.of(published, cache.account(), connection());
            if (trace != null && !client.mayPublish(trace.destination())) {
                refusePublish(trace.destination());
                return;
            }
            routing.publish(cache, published, routed.queues(), this);
        }
    }

    /** The index of the '@' that ends an ack subject; -1 for none. Stream and consumer names may contain that character. */
    private static int storedSubjectAt(String reply) {
        int dot = reply.startsWith(ACKS) ? 0 : -1;
        for (int i = 0; i < ACK_DOTS && dot >= 0; i++) {
            dot = reply.indexOf('.', dot + 1);
        }
        return dot < 0 ? -1 : reply.indexOf('@', dot);
    }

    /** Services trust the account in a request's header, so the other side may name only the one that it is connected to. */
    private Bytes inThisAccount(Bytes headers) {
        Optional<String> sender =
                headers.isEmpty() ? Optional.empty() : NatsHeaders.find(headers, NatsHeaders.REQUEST_INFO);
        if (sender.isEmpty() || setup.authenticator().isSystemAccount(client.account())) {
            return headers;
        }
        Map<Object, Object> fields =
                new LinkedHashMap<>(JsonObject.read(sender.get().getBytes(StandardCharsets.UTF_8))
                        .orElse(JsonObject.EMPTY)
                        .fields());
        fields.put("acc", client.account());
        String bound =
                Json.object(json -> json.copyFields(new JsonObject(fields))).utf8();
        return NatsHeaders.append(
                NatsHeaders.without(headers, Set.of(NatsHeaders.REQUEST_INFO)), NatsHeaders.REQUEST_INFO, bound);
    }

    private void refusePublish(String subject) {
        dropped.add(client.account(), subject, "the leaf node connection with " + server() + " may not import it");
        session.onPermissionViolation(
                "Permissions Violation for Publish to " + ProtocolWriter.quoted(subject),
                "Publish Violation on " + ProtocolWriter.quoted(subject));
    }

    /** Any thread. */
    @Override
    public boolean deliver(String to, Message message, List<String> queues) {
        Established link = established;
        if (link == null) {
            link = onceEstablished();
        }
        if (link == null || link.subjects.staysHere(to)) {
            return false;
        }
        if (!link.subjects.mayReceive(user(), to)) {
            dropped.add(client.account(), to, "the leaf node connection with " + server() + " may not export it");
            return false;
        }
        link.interest.catchUp();
        boolean showsAnother = !message.subject().equals(to) && !message.reply().isEmpty();
        String reply = showsAnother ? message.reply() + "@" + message.subject() : message.reply();
        SessionOutput.Fill fill;
        SessionOutput.FlushSignal flushSignal;
        synchronized (output) {
            if (output.isShut()) {
                dropped.add(client.account(), to, "the leaf node connection with " + server() + " is closing");
                return false;
            }
            fill = output.leafMessage(to, reply, queues, message);
            flushSignal = output.flushSignal();
            session.stats().out(message.size());
            client.replies().delivered(message.reply());
        }
        loop.flushSoon(output, flushSignal);
        writer.filled(fill);
        return true;
    }

    @Override
    public boolean hasRoom() {
        return output.hasRoom();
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
