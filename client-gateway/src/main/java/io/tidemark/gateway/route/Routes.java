package io.tidemark.gateway.route;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.route.proto.Acquaintance;
import io.tidemark.gateway.route.proto.InterestChange;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.InternalService;
import io.tidemark.gateway.subject.interest.Links;
import io.tidemark.gateway.subject.interest.LocalInterest;
import io.tidemark.meta.MetaLink;
import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.meta.bootstrap.Neighbours;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.SnapshotTransport;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.recovery.Fence;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.runtime.DaemonThreads;
import io.tidemark.stream.model.message.MessageRun;
import io.tidemark.stream.port.LeaderLink;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's links to all other nodes. Dials every address from the configuration or from gossip until there is one
 * outbound link to each node. {@link LinkTable} tracks the links, and {@link LinkMaintainer} dials and pings them. Any
 * thread.
 */
public final class Routes implements Links, LeaderLink, SnapshotTransport, Neighbours, AutoCloseable {
    /** The largest message, headers included, that can be sent to the clients of other nodes. */
    public static final int MAX_MESSAGE_BYTES = Wire.MAX_BODY_BYTES;

    private static final Logger LOG = LoggerFactory.getLogger(Routes.class);
    private static final Duration DRAINED_WITHIN = Duration.ofSeconds(3);
    private static final Duration HEARD_WITHIN = Duration.ofSeconds(1);

    private static final String FENCED = "the node was declared lost";

    private final SubjectRouter router;
    private final String node;
    private final HeapBudget.Share memory;
    private final LinkPort port;
    private final LinkTable links;
    private final LinkPolicy policy;
    private final LinkMaintainer maintainer;
    private final AnnouncedInterest announced;
    private final SlowSubjects slowSubjects = new SlowSubjects();
    private final Map<RouteService.Kind, RouteService> services = new EnumMap<>(RouteService.Kind.class);
    private final List<Runnable> watchers = new CopyOnWriteArrayList<>();
    private final Set<String> complaints = ConcurrentHashMap.newKeySet();
    private final TrafficSum<OutboundLink> allSent = new TrafficSum<>(OutboundLink::sent);
    private final TrafficSum<InboundLink> allReceived = new TrafficSum<>(InboundLink::received);
    private final LongAdder refusedMessages = new LongAdder();
    private final CompletableFuture<String> declaredLost = new CompletableFuture<>();
    private volatile boolean closed;

    /** {@code memory} is the budget for the send queues of all links together. */
    public Routes(RouteConfig config, PeerId self, SubjectRouter router, HeapBudget.Share memory) {
        this.memory = memory;
        this.router = router;
        node = self.node();
        port = new LinkPort(config);
        links = new LinkTable(config, self, router);
        policy = new LinkPolicy(config.clusterName(), links);
        maintainer = new LinkMaintainer(links, this::dial);
        announced = new AnnouncedInterest(
                router, task -> DaemonThreads.named("route").newThread(task).start());
        services.put(RouteService.Kind.BARRIER, request -> CompletableFuture.completedFuture(Bytes.EMPTY));
    }

    /** Sets a check that may return a reason to refuse a connecting node. Call before {@link #start()}. */
    public void admit(Function<Announcement, Optional<String>> admission) {
        policy.admission(admission);
    }

    /** Sets the source of the nodes that were declared lost, with which no link is kept. Call before {@link #start()}. */
    public void fence(Supplier<Fence.State> current) {
        policy.fence(current);
    }

    /** Closes the links of the nodes that have been fenced since they connected. */
    public void closeFenced() {
        links.dialled().stream().filter(link -> isFenced(link.theirs())).forEach(link -> link.close(FENCED));
        links.inbound().stream().filter(link -> isFenced(link.theirs())).forEach(InboundLink::close);
    }

    private boolean isFenced(@Nullable Announcement theirs) {
        return theirs != null && policy.isFenced(theirs);
    }

    /** Completes, with the reason, when another node reports that this one was declared lost. */
    public CompletableFuture<String> declaredLost() {
        return declaredLost.copy();
    }

    /** Sets the cluster's permanent members, which are dialled even without gossip about them. */
    public void members(Map<String, String> routeAddresses) {
        links.members(routeAddresses);
    }

    /** Replaces the configured addresses. Existing links stay up. */
    public void seeds(List<String> addresses) {
        links.seeds(addresses);
    }

    /** Sets the handler for calls of this kind. Call before {@link #start()}. */
    public void serve(RouteService.Kind kind, RouteService service) {
        services.put(kind, service);
    }

    /** Binds the listener and returns its port. Throws {@link IOException} if binding fails. */
    public int listen() throws IOException {
        Inbound events = new Inbound();
        return port.listen(line -> allReceived.begin(new InboundLink(line, memory, events)));
    }

    /** Starts link maintenance. Dialling begins once {@link #announce} has set this node's announcement. */
    public void start() {
        maintainer.start();
    }

    private OutboundLink dial(String address) {
        return allSent.begin(new OutboundLink(address, port, memory, System.nanoTime(), new Outbound()));
    }

    /** Waits a few seconds at most for the other nodes to confirm all sent messages, then closes the links. */
    @Override
    public void close() {
        closed = true;
        int linked = links.up().size();
        int drained = askAll(RouteService.Kind.BARRIER, Bytes.EMPTY, DRAINED_WITHIN)
                .join()
                .size();
        if (drained < linked) {
            LOG.warn("Routes close before the last messages are confirmed nodes={}", linked - drained);
        }
        maintainer.close();
        links.close().forEach(link -> link.close("closing"));
        port.close();
    }

    // --- messages and interest

    @Override
    public void announce(LocalInterest changed) {
        links.announce(changed);
    }

    @Override
    public boolean send(String node, Delivery delivery) {
        slowSubjects.heed(delivery);
        OutboundLink link = links.up().get(node);
        boolean isSent = link != null && link.send(delivery);
        if (link != null && !isSent) {
            refusedMessages.increment();
        }
        return isSent;
    }

    @Override
    public boolean isUp(String node) {
        return links.up().containsKey(node);
    }

    @Override
    public boolean isBusy() {
        return memory.heldBytes() > Sender.RESUME_BYTES;
    }

    @Override
    public boolean hasRoomForConsumers(String node) {
        OutboundLink link = links.up().get(node);
        return link == null || link.hasRoomForConsumers();
    }

    @Override
    public CompletableFuture<?> heardBy(String node) {
        OutboundLink link = links.up().get(node);
        return link == null ? Links.super.heardBy(node) : link.call(RouteService.Kind.BARRIER, Bytes.EMPTY);
    }

    @Override
    public String node() {
        return node;
    }

    @Override
    public boolean isAnyUp() {
        return !links.up().isEmpty();
    }

    @Override
    public void streamsChanged(LocalInterest changed) {
        links.streamsChanged(changed);
    }

    /** Creates the service through which a node without a store reaches the JetStream API of other nodes. */
    public InternalService storeRelay() {
        return new StoreRelay(new StoreRelay.Others() {
            @Override
            public List<String> storeNodes() {
                return neighbours()
                        .filter(Announcement::hasStore)
                        .map(theirs -> theirs.id().node())
                        .sorted()
                        .toList();
            }

            @Override
            public long announcedChanges() {
                return links.announcedChanges();
            }

            @Override
            public CompletableFuture<Void> heard() {
                return askAll(RouteService.Kind.BARRIER, Bytes.EMPTY, HEARD_WITHIN)
                        .thenAccept(answers -> {});
            }

            @Override
            public boolean send(String node, Delivery delivery) {
                return Routes.this.send(node, delivery);
            }
        });
    }

    // --- calls

    @Override
    public CompletableFuture<Bytes> call(PeerId node, Bytes request) {
        return call(node, RouteService.Kind.STREAM, request);
    }

    @Override
    public CompletableFuture<Bytes> ask(PeerId donor, Bytes request) {
        return call(donor, RouteService.Kind.RANGE, request);
    }

    /** Calls a service on exactly this incarnation of the node. */
    public CompletableFuture<Bytes> call(PeerId node, RouteService.Kind kind, Bytes request) {
        OutboundLink link = alive(node);
        return link == null
                ? CompletableFuture.failedFuture(
                        new UnavailableException(UnavailableException.Reason.UNREACHABLE, "no link to " + node))
                : link.call(kind, request);
    }

    /** The link to exactly this incarnation of the node; null if none is up or the link is suspect. */
    private @Nullable OutboundLink alive(PeerId node) {
        OutboundLink link = links.up().get(node.node());
        Announcement theirs = link == null ? null : link.theirs();
        return link != null && theirs != null && theirs.id().equals(node) && LinkMaintainer.isAlive(link) ? link : null;
    }

    /** Calls all linked nodes and returns the responses that arrive within the timeout. */
    public CompletableFuture<List<Bytes>> askAll(RouteService.Kind kind, Bytes request, Duration within) {
        List<CompletableFuture<List<Bytes>>> answers = links.up().values().stream()
                .map(link -> link.call(kind, request)
                        .thenApply(List::of)
                        .completeOnTimeout(List.of(), within.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(gone -> List.of()))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done -> answers.stream()
                        .flatMap(answer -> answer.join().stream())
                        .toList());
    }

    /** These links as the meta group's transport. */
    public MetaLink metaLink() {
        return new MetaLink() {
            @Override
            public CompletableFuture<Bytes> call(PeerId node, Bytes request) {
                return Routes.this.call(node, RouteService.Kind.META, request);
            }

            @Override
            public Set<String> connected() {
                return Routes.this.connected();
            }

            @Override
            public boolean isAlive(PeerId node) {
                return alive(node) != null;
            }

            @Override
            public Set<String> leaving() {
                return Stream.concat(neighbours(), Stream.ofNullable(links.mine()))
                        .filter(Announcement::isLeaving)
                        .map(node -> node.id().node())
                        .collect(Collectors.toSet());
            }

            @Override
            public Set<String> storing() {
                return neighbours()
                        .filter(Announcement::hasStore)
                        .map(theirs -> theirs.id().node())
                        .collect(Collectors.toSet());
            }
        };
    }

    // --- neighbours

    /** The names of the nodes whose links are up. */
    public Set<String> connected() {
        return links.up().keySet();
    }

    @Override
    public List<PeerId> reachable() {
        return neighbours().map(Announcement::id).toList();
    }

    /** The nodes that have a store and whose links aren't suspect. */
    public Set<PeerId> liveStores() {
        return neighbours()
                .filter(Announcement::hasStore)
                .map(Announcement::id)
                .filter(node -> alive(node) != null)
                .collect(Collectors.toSet());
    }

    /** Empty if no link to the node is up. */
    public Optional<RouteTraffic> traffic(Announcement node) {
        List<InboundLink> inbound = links.linksFrom(node);
        RouteTraffic.Amount received =
                inbound.stream().map(InboundLink::received).reduce(RouteTraffic.Amount.NONE, RouteTraffic.Amount::plus);
        int subscriptions = inbound.stream().mapToInt(announced::count).sum();
        return Optional.ofNullable(links.up().get(node.id().node())).map(link -> link.traffic(received, subscriptions));
    }

    public RouteTraffic.Totals totals() {
        return new RouteTraffic.Totals(allSent.total(), allReceived.total(), refusedMessages.sum());
    }

    private Stream<Announcement> neighbours() {
        return links.up().values().stream().map(OutboundLink::theirs).filter(Objects::nonNull);
    }

    @Override
    public void announce(Announcement announcement) {
        links.announce(announcement);
    }

    /** Announces this node's client address (host:port), which the other nodes advertise to their clients. */
    public void clientsAt(String address) {
        links.clientsAt(address);
    }

    @Override
    public String waitsFor() {
        return links.waitsFor();
    }

    @Override
    public Collection<Announcement> present() {
        return links.present();
    }

    @Override
    public int routesToOthers() {
        return links.seedsOfOthers();
    }

    @Override
    public void watch(Runnable changed) {
        watchers.add(changed);
    }

    /** The client addresses (host:port) of the nodes whose links are up. */
    public List<String> clientAddresses() {
        return links.clientAddresses();
    }

    /** Notifies the watchers that the links have changed, unless this object is closed. */
    private void changed() {
        if (!closed) {
            watchers.forEach(Runnable::run);
        }
    }

    /** Logs each distinct error once, regardless of the number of attempts. */
    private void complain(String complaint) {
        if (complaints.add(complaint)) {
            LOG.error(complaint);
        }
    }

    /** Handles the events of links that this node dialled. */
    private final class Outbound implements OutboundLink.Events {
        @Override
        public void hello(OutboundLink link, Announcement theirs) {
            if (policy.isFenced(theirs)) {
                link.close(FENCED);
            } else if (!links.hello(link, theirs)) {
                link.close("another link leads to the same node");
            }
            changed();
        }

        @Override
        public void refused(OutboundLink link, String reason) {
            complain("Route to " + link.address() + " refused: " + reason);
            link.close(reason);
        }

        /** If two nodes have declared each other lost, the later recovery of the meta group prevails. */
        @Override
        public void declaredLost(String reason, long itsGeneration) {
            if (itsGeneration >= policy.fence().generation()) {
                declaredLost.complete(reason);
            }
        }

        @Override
        public void slow(String account, String subject) {
            slowSubjects.add(account, subject);
        }

        @Override
        public void down(OutboundLink link, String cause, long unsentBytes) {
            allSent.end(link);
            String lost = links.down(link);
            if (lost != null && (!closed || unsentBytes > 0)) {
                LOG.info("Route down node={} cause={} unsent_bytes={}", lost, cause, unsentBytes);
            }
            changed();
        }
    }

    /** Handles the events of links that other nodes dialled. */
    private final class Inbound implements InboundLink.Events {
        @Override
        public @Nullable String refusalReason(String clusterName, Announcement theirs) {
            return policy.refusalReason(clusterName, theirs);
        }

        @Override
        public Optional<Fence.State> fenceAgainst(Announcement theirs) {
            return policy.isFenced(theirs) ? Optional.of(policy.fence()) : Optional.empty();
        }

        @Override
        public void hello(InboundLink link, Announcement theirs) {
            announced.begin(link);
            links.hello(link, theirs);
            maintainer.dialSoon();
            changed();
        }

        @Override
        public void interest(InboundLink link, InterestChange change) {
            announced.change(link, change);
        }

        @Override
        public void knownPeers(List<Acquaintance> nodes) {
            links.knownPeers(nodes);
            maintainer.dialSoon();
        }

        @Override
        public void interestComplete(InboundLink link) {
            links.informed(link);
        }

        @Override
        public void message(RouteCache cache, Delivery delivery, Announcement sender) {
            router.deliver(cache, delivery, sender.levels().newest());
        }

        @Override
        public void run(RouteCache cache, String to, MessageRun run) {
            router.deliver(cache, to, run);
        }

        @Override
        public RouteCache cacheFor(String account) {
            return router.cacheFor(account);
        }

        @Override
        public CompletableFuture<Bytes> call(int code, Bytes request) {
            for (Map.Entry<RouteService.Kind, RouteService> service : services.entrySet()) {
                if (service.getKey().code() == code) {
                    return service.getValue().handle(request);
                }
            }
            return CompletableFuture.failedFuture(
                    new UnavailableException(UnavailableException.Reason.NOT_HOSTED, "no service " + code));
        }

        @Override
        public void down(InboundLink link) {
            links.down(link);
            announced.end(link);
            allReceived.end(link);
            changed();
        }
    }
}
