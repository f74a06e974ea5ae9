package io.tidemark.gateway.subject;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.AccountImports.ImportRoute;
import io.tidemark.gateway.subject.Deliveries.DeliveryRequest;
import io.tidemark.gateway.subject.interest.InternalService;
import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.gateway.subject.interest.LeafInterest;
import io.tidemark.gateway.subject.interest.Links;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.gateway.subject.interest.LocalInterest;
import io.tidemark.gateway.subject.interest.Match;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.MessageTrace;
import io.tidemark.gateway.subject.interest.Receiver;
import io.tidemark.gateway.subject.interest.RemoteInterest;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.gateway.subject.interest.SubjectImport;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.gateway.subject.latency.ClientInfo;
import io.tidemark.gateway.subject.latency.LatencyMetric;
import io.tidemark.gateway.wire.NatsHeaders;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.MessageRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Routes messages by subject to local and remote subscribers, streams, internal services and other accounts. Any
 * thread.
 */
public final class SubjectRouter {
    private static final String SENDER = NatsHeaders.REQUEST_INFO;

    private final InterestTable interest;
    private final StreamSubjects streams;
    private final DroppedMessages losses = new DroppedMessages(Duration.ofSeconds(1));
    private final Deliveries deliveries;
    private final PushSubscribers subscribers;
    private final LatencyTracker latency;
    private final IntUnaryOperator random;
    /** Each thread's caches, by account. Leaders and other nodes send to the same subject many times in a row. */
    private final ThreadLocal<Map<String, RouteCache>> caches = ThreadLocal.withInitial(HashMap::new);

    private final ImportReplies replies = new ImportReplies(this, System::nanoTime);
    private final Server server = new Server();
    /** The longest chain of service imports that is followed. */
    private static final int MAX_IMPORTS = 8;

    /** The imports by owner; the empty owner is the server configuration. Guarded by this. */
    private final Map<String, AccountImports> imports = new HashMap<>();

    private volatile Consumer<Json> description = server -> {};
    /** {@code $JS.DOMAIN.API.}; empty for none. */
    private volatile String domainPrefix = "";

    private volatile BiConsumer<String, Message> intoStreams = (account, message) -> {};
    private volatile Consumer<String> accountUsed = account -> {};
    private volatile Predicate<Delivery> intoStore = delivery -> true;

    /**
     * Creates a router without subscribers.
     *
     * @param memory the budget for subscriptions
     * @param random returns a number from 0 up to, but excluding, its argument
     */
    public SubjectRouter(StreamSubjects streams, HeapBudget.Share memory, IntUnaryOperator random) {
        this.streams = streams;
        this.random = random;
        this.interest = new InterestTable(memory, losses::add);
        this.deliveries = new Deliveries(this::match, interest, random, losses::add);
        this.subscribers = new PushSubscribers(this, deliveries, random);
        this.latency = new LatencyTracker(this, random);
        streams.whenChanged((account, subject) -> {
            accountUsed.accept(account);
            interest.links().streamsChanged(ofStreams(account, subject));
        });
    }

    /** Sets the links to other nodes, over which all later interest changes are announced. */
    public void links(Links newLinks) {
        interest.links(newLinks);
    }

    /** Sets how the server's own messages reach streams: {@code way} receives the account and the message. */
    public void streams(BiConsumer<String, Message> way) {
        intoStreams = way;
    }

    /**
     * Sets the handler for messages that nodes without a store relay to local streams and services. {@code way} passes
     * them to {@link #serve}, and returns false if the publishers should slow down.
     */
    public void relayed(Predicate<Delivery> way) {
        intoStore = way;
    }

    /**
     * Sets a listener that is called, repeatedly, with accounts that have streams or have subscribers on other nodes.
     */
    public void whenAccountUsed(Consumer<String> listener) {
        accountUsed = listener;
    }

    /** Replaces the imports and mappings from the server configuration. */
    public void imports(AccountImports changed) {
        imports("", changed);
    }

    /**
     * Replaces the imports and mappings of {@code owner}. Unchanged ones stay in place throughout, because messages are
     * in flight.
     */
    public synchronized void imports(String owner, AccountImports changed) {
        AccountImports former = Objects.requireNonNullElse(imports.put(owner, changed), AccountImports.NONE);
        Set<ImportRoute> before = new HashSet<>(former.imports());
        Set<ImportRoute> now = new LinkedHashSet<>(changed.imports());
        for (ImportRoute way : before) {
            if (!now.contains(way)) {
                account(way.account()).interest().remove(way.subject(), way.subjectImport()::equals);
                importChanged(way);
            }
        }
        for (ImportRoute way : now) {
            if (!before.contains(way)) {
                account(way.account()).interest().add(way.subject(), way.subjectImport());
                if (way.subjectImport().answers() != null) {
                    replies.hear(way.subjectImport().account());
                }
                importChanged(way);
            }
        }
        for (String account : former.mappings().keySet()) {
            if (!changed.mappings().containsKey(account)) {
                account(account).mappings(SubjectMappings.NONE);
            }
        }
        changed.mappings().forEach((account, mappings) -> account(account).mappings(mappings));
    }

    private void importChanged(ImportRoute way) {
        AccountSubjects account = account(way.account());
        account.changed(way.subject(), "");
        if (way.subjectImport().answers() == null) {
            account.topologyChanged();
        }
    }

    /** The account and subject at which a request arrives. */
    public record Destination(String account, String subject) {}

    /** Follows a request through service imports to its final account and subject. */
    public Destination destination(String account, String subject) {
        Destination end = new Destination(account, subject);
        for (int i = 0; i < MAX_IMPORTS; i++) {
            Destination from = end;
            List<Destination> next = new ArrayList<>(1);
            account(from.account).interest().match(from.subject, interest -> {
                if (interest instanceof SubjectImport subjectImport && subjectImport.answers() != null) {
                    next.add(new Destination(
                            subjectImport.account(), subjectImport.mapper().map(from.subject, random)));
                }
            });
            if (next.isEmpty()) {
                return end;
            }
            end = next.get(0);
        }
        return end;
    }

    /** Registers the service in every account. The subject may contain wildcards. */
    public void addService(String subject, InternalService service) {
        interest.addService(subject, service);
    }

    /** Call on the event loop after a burst of reads that included a request for a service. */
    public void burstEnded(int loop) {
        interest.services().forEach(service -> service.burstEnded(loop));
    }

    StreamSubjects streams() {
        return streams;
    }

    public StreamCreator streamCreator() {
        return streams.creator();
    }

    /** The feature level of the cluster, as of the latest meta image. */
    public int featureLevel() {
        return streams.featureLevel();
    }

    /** A cache for one event loop's matches in the account. */
    public RouteCache cacheFor(String account) {
        return new RouteCache(account(account));
    }

    /** The number of subscriptions in all accounts, local and remote. */
    public int subscriptionCount() {
        return interest.subscriptionCount();
    }

    /** Call on the event loop of the subscription's session. */
    public void subscribe(String account, Subscription subscription) {
        interest.subscribe(account, subscription);
    }

    /** Call on the event loop of the subscription's session. Does nothing if the subscription was already removed. */
    public void unsubscribe(String account, Subscription subscription) {
        interest.unsubscribe(account, subscription);
    }

    /** Records interest announced by another node. A count of 0 removes the interest. */
    public void remoteInterest(String node, LocalInterest theirs, int count) {
        accountUsed.accept(theirs.account());
        interest.remote(node, theirs, count);
    }

    /**
     * Records interest received over a leaf node connection. Call in order, from one thread. A count of 0 removes the
     * interest.
     */
    public void leafInterest(Leaf leaf, String account, String subject, String queue, int count) {
        interest.behind(leaf, account, subject, queue, count);
    }

    /**
     * The number of local subscriptions of this kind. Streams count as one under each subject that they capture: see
     * {@link #eachStreamSubject}.
     */
    public int count(LocalInterest kind) {
        if (kind.queue().equals(Delivery.STREAMS)) {
            return streams.isTaken(kind.account(), kind.subject()) ? 1 : 0;
        }
        return interest.count(kind);
    }

    /**
     * Visits the account's local subscriptions that overlap the pattern, without scanning the others. The pattern must
     * be valid.
     */
    public void eachSubscription(String account, String pattern, Consumer<Subscription> action) {
        account(account).interest().overlapping(pattern, found -> {
            if (found instanceof Subscription subscription) {
                action.accept(subscription);
            }
        });
    }

    /** The account's subject mappings. */
    public List<SubjectMappings.Mapping> mappings(String account) {
        return account(account).mappings().all();
    }

    /** Visits this node's local interest. */
    public void eachLocalInterest(Consumer<LocalInterest> action) {
        interest.eachLocal(action);
    }

    /** Visits the subjects that streams capture, in the form announced to nodes without a store. */
    public void eachStreamSubject(Consumer<LocalInterest> action) {
        streams.each((account, subject) -> action.accept(ofStreams(account, subject)));
    }

    private static LocalInterest ofStreams(String account, String subject) {
        return new LocalInterest(account, subject, Delivery.STREAMS);
    }

    /** Whether there is memory for another subscription of a client that already has {@code present}. */
    public boolean hasRoom(int present) {
        return interest.hasRoom(present);
    }

    /** The number of messages that had known subscribers but weren't delivered. */
    public long undelivered() {
        return losses.total();
    }

    /** Sets the writer of this server's description in message trace events. Call before clients connect. */
    public void description(Consumer<Json> server) {
        description = server;
    }

    /**
     * Sets the JetStream domain, so that messages sent to a bucket under the domain's API prefix reach the bucket. Call
     * before clients connect.
     */
    public void domain(String name) {
        domainPrefix = name.isEmpty() ? "" : "$JS." + name + ".API.";
    }

    /** Strips the domain from a bucket subject or an imported API subject, then applies the account's subject mappings. */
    public String mapped(RouteCache cache, String published) {
        String subject = !domainPrefix.isEmpty() && published.startsWith(domainPrefix)
                ? withoutDomain(cache, published)
                : published;

        SubjectMappings mappings = cache.account.mappings();
        return mappings.isEmpty() ? subject : mappings.map(subject, random);
    }

    /** The subject without this node's JetStream domain, as the API serves it. */
    public String asServed(String subject) {
        return !domainPrefix.isEmpty() && subject.startsWith(domainPrefix)
                ? "$JS.API." + subject.substring(domainPrefix.length())
                : subject;
    }

    private String withoutDomain(RouteCache cache, String published) {
        String rest = published.substring(domainPrefix.length());
        if (rest.startsWith("$")) {
            return rest;
        }
        String plain = asServed(published);
        return !isImportedService(cache, published) && isImportedService(cache, plain) ? plain : published;
    }

    private boolean isImportedService(RouteCache cache, String subject) {
        return Arrays.stream(match(cache, subject).imports).anyMatch(each -> each.answers() != null);
    }

    /** The streams that capture the subject. */
    public List<StreamTarget> streams(RouteCache cache, String subject) {
        return match(cache, subject).streams();
    }

    Match match(RouteCache cache, String subject) {
        return cache.find(this, subject);
    }

    Match match(AccountSubjects account, String subject) {
        Match.Builder builder = new Match.Builder(account.interest().generation());
        account.interest().match(subject, found -> builder.add(account.withSharedHub(found)));
        streams.match(account.name(), subject, builder::add);
        return builder.build();
    }

    private Match match(String account, String subject) {
        return match(account(account), subject);
    }

    /** The calling thread's cache for the account. */
    RouteCache cacheHere(String account) {
        Map<String, RouteCache> mine = caches.get();
        RouteCache cache = mine.get(account);
        if (cache == null) {
            cache = cacheFor(account);
            mine.put(account, cache);
        }
        return cache;
    }

    /** Publishes a message to all interest in its subject. Returns false if nothing accepted it. */
    public boolean publish(RouteCache cache, Message message, Publisher publisher) {
        DeliveryRequest asked = new DeliveryRequest(
                cache.account(),
                message.subject(),
                message,
                null,
                publisher.receiver(),
                publisher.leaf(),
                publisher.trace(),
                null);
        return publish(cache, asked, publisher, true);
    }

    /** Publishes a message to subscribers and, if {@code isForCluster}, to streams, imports and services. */
    boolean publish(RouteCache cache, DeliveryRequest asked, Publisher publisher, boolean isForCluster) {
        Message message = asked.message();
        Match match = match(cache, message.subject());
        if (LatencyTracker.isMarked(message.subject())) {
            latency.responding(cache.account(), message.subject(), publisher, match.plainNodes);
        }
        MessageTrace trace = asked.trace();
        boolean taken = deliveries.deliver(asked, match);
        if (trace == null) {
            return isForCluster && process(cache, match, message, publisher) || taken;
        }
        if (isForCluster) {
            match.streams().forEach(stream -> trace.stored(stream, message.subject()));
        }
        send(cache, trace.event(description));
        return trace.isOnly()
                || isForCluster && process(cache, match, MessageTrace.untraced(message), publisher)
                || taken;
    }

    /** Passes the message to streams, imports and the service: to everything except the account's own subscribers. */
    private boolean process(RouteCache cache, Match match, Message message, Publisher publisher) {
        boolean taken = store(cache, match, message, publisher);
        InternalService service = match.service;
        for (SubjectImport subjectImport : match.imports) {
            boolean hasCrossed = cross(cache.account(), subjectImport, message, publisher);
            taken |= hasCrossed;
            if (hasCrossed
                    && subjectImport.answers() != null
                    && message.subject().startsWith("$JS.API.")) {
                // An imported API replaces the account's own, so that the client gets only one response.
                service = null;
            }
        }
        if (service != null) {
            taken |= publisher.ask(service, cache.account(), message);
        }
        return taken;
    }

    private boolean store(RouteCache cache, Match match, Message message, Publisher publisher) {
        List<StreamTarget> streams = match.streams();
        if (!streams.isEmpty()) {
            publisher.store(cache, streams, message);
            return true;
        }
        return match.storeNodes.length > 0 && relay(cache.account(), match.storeNodes, message);
    }

    /** Always uses the first reachable node, so that messages stay in order. */
    private boolean relay(String account, String[] nodes, Message message) {
        for (String node : nodes) {
            if (interest.links().send(node, Delivery.forStreams(account, message))) {
                return true;
            }
        }
        return false;
    }

    /** Passes a message relayed by a node without a store to the streams or the service that it is for. */
    public void serve(RouteCache cache, Delivery delivery, Publisher publisher) {
        Match match = match(cache, delivery.to());
        Message message = delivery.message();
        if (delivery.isForStreams()) {
            store(cache, match, message, publisher);
        } else if ((match.service == null || !publisher.ask(match.service, cache.account(), message))
                && !message.reply().isEmpty()) {
            Bytes nobody = NatsHeaders.status(503, "", "Nats-Subject: " + message.subject());
            send(cache, new Message(message.reply(), "", nobody, Bytes.EMPTY));
        }
    }

    /**
     * Forwards a message through an import into another account. Only a service import reaches the internal services
     * there.
     */
    private boolean cross(String from, SubjectImport subjectImport, Message message, Publisher publisher) {
        String subject = subjectImport.mapper().map(message.subject(), random);
        SubjectImport.Answers answers = subjectImport.answers();
        LatencyTracker.Sample sample =
                answers == null ? null : latency.sample(subjectImport.account(), answers, message, publisher);
        String reply = answers == null || message.reply().isEmpty()
                ? message.reply()
                : replies.open(from, subjectImport.account(), message.reply(), answers, sample != null);
        if (sample != null) {
            latency.awaitResponse(sample, subjectImport.account(), reply);
            latency.watchInbox(sample, account(from), message.reply());
        }
        RouteCache cache = cacheHere(subjectImport.account());
        Match there = match(cache, subject);
        Bytes headers = answers == null
                ? message.headers()
                : withSender(from, answers.sharesClient() ? publisher.clientInfo() : null, message.headers());
        Message crossed = new Message(subject, reply, headers, message.payload());
        boolean taken = deliveries.deliver(
                new DeliveryRequest(subjectImport.account(), subject, crossed, null, null, ""), there);
        taken |= store(cache, there, crossed, publisher);
        InternalService service = there.service;
        if (service != null && answers != null) {
            taken |= publisher.ask(service, subjectImport.account(), crossed);
        }
        if (sample != null && !taken) {
            sample.outcome().complete(LatencyMetric.Status.NO_RESPONDERS);
        }
        return taken;
    }

    /**
     * Sets the header with the sender's account and overwrites any value from the sender, because services trust this
     * header.
     */
    private static Bytes withSender(String account, @Nullable ClientInfo shared, Bytes headers) {
        String sender = Json.object(shared == null ? json -> json.text("acc", account) : shared::write)
                .utf8();
        Bytes others =
                NatsHeaders.find(headers, SENDER).isEmpty() ? headers : NatsHeaders.without(headers, Set.of(SENDER));
        return NatsHeaders.append(others, SENDER, sender);
    }

    /** Publishes the server's own message to subscribers on all nodes and to streams. */
    public boolean send(RouteCache cache, Message message) {
        return publish(cache, message, server);
    }

    /** Publishes the server's own message, using the calling thread's cache. */
    boolean send(String account, Message message) {
        return send(cacheHere(account), message);
    }

    /**
     * Delivers to subscribers only.
     *
     * @param to the subject that subscriptions must match; the message carries another one
     * @param onlyQueue the only queue group that receives the message; null for all
     */
    boolean deliver(String account, String to, @Nullable String onlyQueue, Message message) {
        return subscribers.deliver(account, to, onlyQueue == null ? null : List.of(onlyQueue), message);
    }

    /** Delivers a message from another node in the cache's account. {@code senderLevel} is that node's feature level. */
    public void deliver(RouteCache cache, Delivery delivery, int senderLevel) {
        if (!delivery.hub().isEmpty()) {
            deliveries.relayToHub(delivery);
        } else if (delivery.isLatencyReport()) {
            latency.reported(delivery);
        } else if (!delivery.isForStore()) {
            if (LatencyTracker.isMarked(delivery.message().reply())) {
                latency.requestArrived(cache.account(), delivery.message().reply());
            }
            MessageTrace trace =
                    MessageTrace.of(delivery.message(), cache.account(), MessageTrace.Connection.ofNode(""));
            deliveries.deliver(delivery, match(cache, delivery.to()), trace, senderLevel);
            if (trace != null) {
                send(cache, trace.event(description));
            }
        } else if (!intoStore.test(delivery)) {
            Backpressure.slow();
        }
    }

    /** Offers a run of messages to the subject's plain subscriber. Does nothing unless there is exactly one. */
    public void deliver(RouteCache cache, String to, MessageRun run) {
        Subscription only = match(cache, to).onlyPlain();
        if (only != null && !only.isFiltered()) {
            only.receiver().take(only, run);
        }
    }

    /** The receiver's first plain subscription that matches the subject; null if it has none. */
    public @Nullable Subscription ownSubscription(RouteCache cache, String subject, Receiver receiver) {
        for (Subscription subscription : match(cache, subject).plain) {
            if (subscription.receiver() == receiver) {
                return subscription;
            }
        }
        return null;
    }

    /** True if a subscription on any node has exactly this subject. A matching wildcard doesn't count. */
    boolean hasExactSubscription(String account, String subject) {
        return account(account).interest().holds(subject);
    }

    InterestTable interest() {
        return interest;
    }

    Deliveries deliveries() {
        return deliveries;
    }

    /** Whether this node is configured to have routes. */
    public boolean isClustered() {
        return interest.links() != Links.NONE;
    }

    /** Whether a leaf node connection of any node has interest in exactly this subject. */
    public boolean hasLeafInterest(String account, String subject) {
        return account(account)
                .interest()
                .anyAt(
                        subject,
                        each -> each instanceof LeafInterest
                                || each instanceof RemoteInterest remote
                                        && !remote.leaf().isEmpty());
    }

    LatencyTracker latency() {
        return latency;
    }

    PushSubscribers subscribers() {
        return subscribers;
    }

    Links links() {
        return interest.links();
    }

    /** Whether a link to another node is up. */
    public boolean hasOtherNodes() {
        return interest.links().isAnyUp();
    }

    AccountSubjects account(String name) {
        return interest.account(name);
    }

    /** The publisher of the server's own messages. They never reach internal services. */
    private final class Server implements Publisher {
        @Override
        public void store(RouteCache account, List<StreamTarget> to, Message message) {
            intoStreams.accept(account.account(), message);
        }

        @Override
        public boolean ask(InternalService service, String account, Message request) {
            return false;
        }
    }
}
