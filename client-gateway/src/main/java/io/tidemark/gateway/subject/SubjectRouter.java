package io.tidemark.gateway.subject;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.AccountImports.Way;
import io.tidemark.gateway.subject.Deliveries.Asked;
import io.tidemark.gateway.subject.interest.InternalService;
import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.gateway.subject.interest.Links;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.gateway.subject.interest.LocalInterest;
import io.tidemark.gateway.subject.interest.Match;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.MessageTrace;
import io.tidemark.gateway.subject.interest.Receiver;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.gateway.subject.interest.SubjectImport;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.gateway.wire.NatsHeaders;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.MessageRun;
import java.util.ArrayList;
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
 * Brings messages to all who take them: subscribers, here and on other nodes, streams, services and other accounts. Any thread.
 */
public final class SubjectRouter {
    private static final String SENDER = "Nats-Request-Info";

    private final InterestTable interest;
    private final StreamSubjects streams;
    private final DroppedMessages losses = new DroppedMessages();
    private final Deliveries deliveries;
    private final PushSubscribers audience;
    private final IntUnaryOperator random;
    /** By account. What a leader or another node sends goes to one subject many times in a row. */
    private final ThreadLocal<Map<String, RouteCache>> caches = ThreadLocal.withInitial(HashMap::new);

    private final ImportReplies replies = new ImportReplies(this, System::nanoTime);
    private final Server server = new Server();
    /** Through more accounts no service is looked for. */
    private static final int MAX_IMPORTS = 8;

    /** By owner, which is empty for the configuration. Guarded by this. */
    private final Map<String, AccountImports> imports = new HashMap<>();

    private volatile Consumer<Json> description = server -> {};
    /** {@code $JS.DOMAIN.API.}; empty for none. */
    private volatile String domainPrefix = "";

    private volatile BiConsumer<String, Message> intoStreams = (account, message) -> {};
    private volatile Consumer<String> accountUsed = account -> {};
    private volatile Predicate<Delivery> intoStore = delivery -> true;

    /**
     * A router without subscribers.
     *
     * @param memory what subscriptions may take
     * @param random draws from 0 to below its argument
     */
    public SubjectRouter(StreamSubjects streams, HeapBudget.Share memory, IntUnaryOperator random) {
        this.streams = streams;
        this.random = random;
        this.interest = new InterestTable(memory);
        this.deliveries = new Deliveries(this::match, interest::links, random, losses::add);
        this.audience = new PushSubscribers(this, deliveries, random);
        streams.whenChanged((account, subject) -> {
            accountUsed.accept(account);
            interest.links().streamsChanged(ofStreams(account, subject));
        });
    }

    /** From here on other nodes are reached. They hear of every change from then on. */
    public void links(Links imports) {
        interest.links(imports);
    }

    /** From here on what the server itself sends reaches streams: {@code way} takes an account's message for them. */
    public void streams(BiConsumer<String, Message> way) {
        intoStreams = way;
    }

    /**
     * From here on {@code way} takes what clients of nodes without a store have for streams and services here, and brings it
     * to {@link #serve}; false where they should slow down.
     */
    public void relayed(Predicate<Delivery> way) {
        intoStore = way;
    }

    /** {@code listener} hears, again and again, of accounts that have streams, or subscribers on other nodes. */
    public void whenAccountUsed(Consumer<String> listener) {
        accountUsed = listener;
    }

    /** The same for the ways that the configuration names. */
    public void imports(AccountImports changed) {
        imports("", changed);
    }

    /**
     * From here on these are the ways between accounts and the names of subjects that belong to {@code owner}; others that it
     * had are gone. What stays is never away meanwhile: messages are on their way.
     */
    public synchronized void imports(String owner, AccountImports changed) {
        AccountImports former = Objects.requireNonNullElse(imports.put(owner, changed), AccountImports.NONE);
        Set<Way> before = new HashSet<>(former.imports());
        Set<Way> now = new LinkedHashSet<>(changed.imports());
        for (Way way : before) {
            if (!now.contains(way)) {
                account(way.account()).interest().remove(way.subject(), way.subjectImport()::equals);
                account(way.account()).changed(way.subject(), "");
            }
        }
        for (Way way : now) {
            if (!before.contains(way)) {
                account(way.account()).interest().add(way.subject(), way.subjectImport());
                if (way.subjectImport().answers() != null) {
                    replies.hear(way.subjectImport().account());
                }
                account(way.account()).changed(way.subject(), "");
            }
        }
        for (String account : former.mappings().keySet()) {
            if (!changed.mappings().containsKey(account)) {
                account(account).mappings(SubjectMappings.NONE);
            }
        }
        changed.mappings().forEach((account, mappings) -> account(account).mappings(mappings));
    }

    /** Where a request arrives, and under which subject. */
    public record Destination(String account, String subject) {}

    /** Follows a request from account to account, as far as services are imported. */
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

    /** Gives requests to the subject, which may hold wildcards, to the service: in every account. */
    public void addService(String subject, InternalService service) {
        interest.addService(subject, service);
    }

    /** On the event loop, after a burst of reads that brought something for a service. */
    public void burstEnded(int loop) {
        interest.services().forEach(service -> service.burstEnded(loop));
    }

    StreamSubjects streams() {
        return streams;
    }

    /** A cache for one event loop's matches in the account. */
    public RouteCache cacheFor(String account) {
        return new RouteCache(account(account));
    }

    /** How many subscriptions there are in all accounts, here and announced. */
    public int subscriptionCount() {
        return interest.subscriptionCount();
    }

    /** On the loop of the subscription's session. */
    public void subscribe(String account, Subscription subscription) {
        interest.subscribe(account, subscription);
    }

    /** On the loop of the subscription's session. Nothing happens where it isn't there any more. */
    public void unsubscribe(String account, Subscription subscription) {
        interest.unsubscribe(account, subscription);
    }

    /** What another node announced. A count of 0 ends it. */
    public void remoteInterest(String node, LocalInterest theirs, int count) {
        accountUsed.accept(theirs.account());
        interest.remote(node, theirs, count);
    }

    /** What a leaf node connection tells of its subscribers: in order, from one thread. A count of 0 ends it. */
    public void interestBehind(Leaf leaf, String account, String subject, String queue, int count) {
        interest.behind(leaf, account, subject, queue, count);
    }

    /** What the account listens to, but for what the leafs of that {@link Leaf#origin} do. */
    public InterestView interestOf(String account, String exceptLeaf) {
        return new InterestView(account(account), streams, exceptLeaf);
    }

    /** Delivers to subscribers alone what a consumer behind a leaf sends: it shows another subject than it is sent to. */
    public boolean deliver(RouteCache cache, String to, Message message, List<String> queues, String leaf) {
        return deliveries.deliver(new Asked(cache.account(), to, message, queues, null, leaf), match(cache, to));
    }

    /**
     * How many subscriptions of this kind this node's clients have. Streams count as one under each subject that they take: see
     * {@link #eachStreamSubject}.
     */
    public int count(LocalInterest kind) {
        if (kind.queue().equals(Delivery.STREAMS)) {
            return streams.isTaken(kind.account(), kind.subject()) ? 1 : 0;
        }
        return interest.count(kind);
    }

    /** Shows the account's subscriptions on this node that overlap the valid pattern, without reading the others. */
    public void eachSubscription(String account, String pattern, Consumer<Subscription> action) {
        account(account).interest().overlapping(pattern, found -> {
            if (found instanceof Subscription subscription) {
                action.accept(subscription);
            }
        });
    }

    /** The other names that the account gives to subjects. */
    public List<SubjectMappings.Mapping> mappings(String account) {
        return account(account).mappings().all();
    }

    /** Shows what this node's clients subscribe to. */
    public void eachLocalInterest(Consumer<LocalInterest> action) {
        interest.eachLocal(action);
    }

    /** Shows which subjects streams take here, in the form in which nodes without a store hear of them. */
    public void eachStreamSubject(Consumer<LocalInterest> action) {
        streams.each((account, subject) -> action.accept(ofStreams(account, subject)));
    }

    private static LocalInterest ofStreams(String account, String subject) {
        return new LocalInterest(account, subject, Delivery.STREAMS);
    }

    /** Whether there is memory for another subscription of a client that has so many. */
    public boolean hasRoom(int present) {
        return interest.hasRoom(present);
    }

    /** How many messages subscribers were known for and didn't get. */
    public long undelivered() {
        return losses.total();
    }

    /** Writes which server this is, for who traces a message. Before anybody comes in. */
    public void description(Consumer<Json> server) {
        description = server;
    }

    /** From here on what is sent to a bucket by way of this JetStream domain reaches it. Before anybody comes in. */
    public void domain(String name) {
        domainPrefix = name.isEmpty() ? "" : "$JS." + name + ".API.";
    }

    /** The subject that the account has for what its clients publish to this one. */
    public String mapped(RouteCache cache, String published) {
        String subject = !domainPrefix.isEmpty() && published.startsWith(domainPrefix + "$")
                ? published.substring(domainPrefix.length())
                : published;
        SubjectMappings mappings = cache.account.mappings();
        return mappings.isEmpty() ? subject : mappings.map(subject, random);
    }

    /** The streams that take what is sent to the subject. */
    public List<StreamTarget> streams(RouteCache cache, String subject) {
        return match(cache, subject).streams();
    }

    Match match(RouteCache cache, String subject) {
        return cache.find(this, subject);
    }

    Match match(AccountSubjects account, String subject) {
        Match.Builder builder = new Match.Builder(account.interest().generation());
        account.interest().match(subject, builder::add);
        streams.match(account.name(), subject, builder::add);
        return builder.build();
    }

    private Match match(String account, String subject) {
        return match(account(account), subject);
    }

    /** The calling thread's own. */
    RouteCache cacheHere(String account) {
        Map<String, RouteCache> mine = caches.get();
        RouteCache cache = mine.get(account);
        if (cache == null) {
            cache = cacheFor(account);
            mine.put(account, cache);
        }
        return cache;
    }

    /** Sends a message to all who take its subject. False where nobody does. */
    public boolean publish(RouteCache cache, Message message, Publisher publisher) {
        return publish(cache, message, null, publisher);
    }

    /** The same; where {@code queues} isn't null, no other queue groups get it. */
    public boolean publish(RouteCache cache, Message message, @Nullable List<String> queues, Publisher publisher) {
        Match match = match(cache, message.subject());
        MessageTrace trace = publisher.trace();
        Asked asked = new Asked(
                cache.account(), message.subject(), message, queues, publisher.receiver(), publisher.leaf(), trace);
        boolean taken = deliveries.deliver(asked, match);
        if (trace == null) {
            return process(cache, match, message, publisher) || taken;
        }
        match.streams().forEach(stream -> trace.stored(stream, message.subject()));
        send(cache, trace.event(description));
        return trace.isOnly() || process(cache, match, MessageTrace.untraced(message), publisher) || taken;
    }

    /** Gives it to all but subscribers of its own account. */
    private boolean process(RouteCache cache, Match match, Message message, Publisher publisher) {
        boolean taken = store(cache, match, message, publisher);
        InternalService service = match.service;
        for (SubjectImport subjectImport : match.imports) {
            boolean hasCrossed = cross(cache.account(), subjectImport, message, publisher);
            taken |= hasCrossed;
            if (hasCrossed
                    && subjectImport.answers() != null
                    && message.subject().startsWith("$JS.API.")) {
                // An imported API takes the place of the account's own: the client gets one answer.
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

    /** To the first node that can be reached: so messages stay in order. */
    private boolean relay(String account, String[] nodes, Message message) {
        for (String node : nodes) {
            if (interest.links().send(node, Delivery.forStreams(account, message))) {
                return true;
            }
        }
        return false;
    }

    /** Gives what a client of a node without a store published to the streams or the service that it is for. */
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

    /** Brings a message into another account. Only a request, which may be answered, reaches the services there. */
    private boolean cross(String from, SubjectImport subjectImport, Message message, Publisher publisher) {
        String subject = subjectImport.mapper().map(message.subject(), random);
        SubjectImport.Answers answers = subjectImport.answers();
        String reply = answers == null || message.reply().isEmpty()
                ? message.reply()
                : replies.open(from, subjectImport.account(), message.reply(), answers);
        RouteCache cache = cacheHere(subjectImport.account());
        Match there = match(cache, subject);
        Bytes headers = answers == null ? message.headers() : withSender(from, message.headers());
        Message crossed = new Message(subject, reply, headers, message.payload());
        boolean taken = deliveries.deliver(new Asked(subjectImport.account(), subject, crossed, null, null, ""), there);
        taken |= store(cache, there, crossed, publisher);
        InternalService service = there.service;
        if (service != null && answers != null) {
            taken |= publisher.ask(service, subjectImport.account(), crossed);
        }
        return taken;
    }

    /** Names the sender's account, in the place of what the sender claims: services trust this header. */
    private static Bytes withSender(String account, Bytes headers) {
        String sender = Json.object(json -> json.text("acc", account)).utf8();
        Bytes others =
                NatsHeaders.find(headers, SENDER).isEmpty() ? headers : NatsHeaders.without(headers, Set.of(SENDER));
        return NatsHeaders.append(others, SENDER, sender);
    }

    /** Sends a message of the server's own to all who take it: subscribers, on any node, and streams. */
    public boolean send(RouteCache cache, Message message) {
        return publish(cache, message, server);
    }

    /** The same, from any thread. */
    boolean send(String account, Message message) {
        return send(cacheHere(account), message);
    }

    /**
     * Delivers to subscribers alone.
     *
     * @param to what their subscriptions must match; the message shows another subject
     * @param onlyQueue the one queue group that gets it; null where all do
     */
    boolean deliver(String account, String to, @Nullable String onlyQueue, Message message) {
        return audience.deliver(account, to, onlyQueue == null ? null : List.of(onlyQueue), message);
    }

    /** Delivers what another node sent to the cache's account. */
    public void deliver(RouteCache cache, Delivery delivery) {
        if (!delivery.isForStore()) {
            MessageTrace trace =
                    MessageTrace.of(delivery.message(), cache.account(), MessageTrace.Connection.ofNode(""));
            deliveries.deliver(delivery, match(cache, delivery.to()), trace);
            if (trace != null) {
                send(cache, trace.event(description));
            }
        } else if (!intoStore.test(delivery)) {
            Backpressure.slow();
        }
    }

    /** Offers messages for plain subscribers to the one that the subject has; where it has several, to none. */
    public void deliver(RouteCache cache, String to, MessageRun run) {
        Subscription only = match(cache, to).onlyPlain();
        if (only != null && !only.isFiltered()) {
            only.receiver().take(only, run);
        }
    }

    /** The first plain subscription of this receiver to the subject; null where it has none. */
    public @Nullable Subscription ownSubscription(RouteCache cache, String subject, Receiver receiver) {
        for (Subscription subscription : match(cache, subject).plain) {
            if (subscription.receiver() == receiver) {
                return subscription;
            }
        }
        return null;
    }

    /** True where somebody, on any node, subscribes to exactly this subject: a wildcard that covers it doesn't count. */
    boolean isNamed(String account, String subject) {
        return account(account).interest().holds(subject);
    }

    PushSubscribers audience() {
        return audience;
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

    /** Sends what the server itself has to say. It asks no services. */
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
