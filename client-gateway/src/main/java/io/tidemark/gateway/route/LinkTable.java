package io.tidemark.gateway.route;

import io.tidemark.gateway.route.proto.Acquaintance;
import io.tidemark.gateway.route.proto.Acquaintances;
import io.tidemark.gateway.route.proto.InterestChange;
import io.tidemark.gateway.route.proto.InterestComplete;
import io.tidemark.gateway.route.proto.RouteItem;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.LocalInterest;
import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.raft.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All links of this node, and what the nodes at their ends say of themselves. Any thread: guarded by this object's lock, but for
 * {@link #up}. Links are told through their queues, so that nothing blocks.
 */
final class LinkTable {
    private static final Logger LOG = LoggerFactory.getLogger(Routes.class);
    private static final RouteItem INTEREST_COMPLETE = RouteItem.newBuilder()
            .setInterestComplete(InterestComplete.getDefaultInstance())
            .build();

    private final RouteConfig config;
    private final PeerId self;
    private final String process = UUID.randomUUID().toString();
    private final SubjectRouter router;
    private final AddressBook addresses;

    /** Links that are being dialled or up, by address. */
    private final Map<String, OutboundLink> dialled = new HashMap<>();

    private final Map<String, OutboundLink> up = new TreeMap<>();
    /** Links that come up once they have been told all interest; they hear of changes meanwhile. By node. */
    private final Map<String, OutboundLink> briefed = new HashMap<>();

    private final Map<String, Announcement> announced = new HashMap<>();
    private final Set<InboundLink> inbound = new HashSet<>();

    /** Links whose nodes have told all their interest. */
    private final Set<InboundLink> informed = new HashSet<>();

    /** Links to nodes without a store, which are told of the subjects that streams take here. */
    private final Set<OutboundLink> storeless = new HashSet<>();

    private final AtomicLong announcedChanges = new AtomicLong();
    private @Nullable Announcement mine;
    private String clientAddress = "";
    private boolean closed;
    private volatile Map<String, OutboundLink> upView = Map.of();

    LinkTable(RouteConfig config, PeerId self, SubjectRouter router) {
        this.config = config;
        this.self = self;
        this.router = router;
        addresses = new AddressBook(config.seeds());
    }

    /** The links that messages and calls may take, by node; one to each. Never blocks. */
    Map<String, OutboundLink> up() {
        return upView;
    }

    // --- what this node says

    synchronized @Nullable Announcement mine() {
        return mine;
    }

    /** Says hello anew on every link. */
    synchronized void announce(Announcement announcement) {
        mine = announcement.from(process, clientAddress);
        RouteItem hello = hello(mine);
        dialled.values().forEach(link -> link.send(hello));
        inbound.forEach(link -> link.send(hello));
    }

    synchronized void clientsAt(String address) {
        clientAddress = address;
        if (mine != null) {
            announce(mine);
        }
    }

    private RouteItem hello(Announcement announcement) {
        return Wire.hello(config.clusterName(), config.isHostGuessed(), announcement);
    }

    synchronized void announce(LocalInterest changed) {
        if (!up.isEmpty() || !briefed.isEmpty()) {
            RouteItem item = interest(changed);
            briefed.values().forEach(link -> link.send(item));
            up.values().forEach(link -> link.send(item));
        }
        announcedChanges.incrementAndGet();
    }

    /** Read under the lock: what is announced last is how it is. */
    private RouteItem interest(LocalInterest kind) {
        return RouteItem.newBuilder()
                .setInterest(InterestChange.newBuilder()
                        .setAccount(kind.account())
                        .setSubject(kind.subject())
                        .setQueue(kind.queue())
                        .setLeaf(kind.leaf())
                        .setCount(router.count(kind)))
                .build();
    }

    /** Rises with each change of this node's subscriptions that others are told of. Any thread. */
    long announcedChanges() {
        return announcedChanges.get();
    }

    /** Tells nodes without a store whether streams take the subject here now. */
    synchronized void streamsChanged(LocalInterest changed) {
        storeless.forEach(link -> link.send(interest(changed)));
    }

    /** Each node tells the others whom it is linked to, so that one address is enough to find all. Under this lock. */
    private void tellKnownPeers() {
        Acquaintances.Builder nodes = Acquaintances.newBuilder();
        for (String name : up.keySet()) {
            Announcement theirs = announced.get(name);
            if (theirs != null) {
                nodes.addNodes(Acquaintance.newBuilder().setNode(name).setRouteAddress(theirs.routeAddress()));
            }
        }
        RouteItem item = RouteItem.newBuilder().setAcquaintances(nodes).build();
        up.values().forEach(link -> link.send(item));
    }

    // --- whom it knows

    /** The nodes that belong to the cluster for good: they are dialled without being told of by anybody. */
    synchronized void members(Map<String, String> routeAddresses) {
        addresses.members(routeAddresses);
    }

    synchronized void knownPeers(List<Acquaintance> nodes) {
        for (Acquaintance node : nodes) {
            if (!node.getNode().equals(self.node())) {
                addresses.heard(node.getNode(), node.getRouteAddress(), System.nanoTime());
            }
        }
    }

    synchronized void seeds(List<String> configured) {
        addresses.seeds(configured);
    }

    synchronized int seedsOfOthers() {
        return addresses.seedsOfOthers();
    }

    /** See {@link Routes#waitsFor}. */
    synchronized String waitsFor() {
        List<String> silent = addresses.untried();
        if (!silent.isEmpty()) {
            return "the nodes at " + String.join(", ", silent);
        }
        Set<String> unheard = new TreeSet<>(up.keySet());
        unheard.addAll(briefed.keySet());
        informed.forEach(link ->
                unheard.remove(Objects.requireNonNull(link.theirs()).id().node()));
        return unheard.isEmpty() ? "" : "the interest of " + String.join(", ", unheard);
    }

    /** The other nodes that a link is up to or coming about, one per name. */
    synchronized Collection<Announcement> present() {
        Map<String, Announcement> present = new TreeMap<>();
        for (OutboundLink link : dialled.values()) {
            Announcement theirs = link.theirs();
            if (theirs != null) {
                String name = theirs.id().node();
                present.put(name, announced.getOrDefault(name, theirs));
            }
        }
        return present.values();
    }

    /** host:port of the clients' listeners of the nodes that a link is up to. */
    synchronized List<String> clientAddresses() {
        List<String> found = new ArrayList<>();
        for (String name : up.keySet()) {
            Announcement theirs = announced.get(name);
            if (theirs != null && !theirs.clientAddress().isEmpty()) {
                found.add(theirs.clientAddress());
            }
        }
        return found;
    }

    /** Whether a living process other than this one has the name; links are asked whether they live. */
    synchronized boolean isNameTaken(Announcement theirs, Predicate<OutboundLink> isAlive) {
        if (theirs.process().equals(process)) {
            return false;
        }
        OutboundLink link = up.get(theirs.id().node());
        Announcement owner = link == null ? null : link.theirs();
        return theirs.id().node().equals(self.node())
                || link != null && owner != null && !owner.process().equals(theirs.process()) && isAlive.test(link);
    }

    // --- links that this node dials

    /** Dials who should be linked and isn't; does nothing before the first announcement. */
    void dial(long nowNanos, Function<String, OutboundLink> dialling) {
        List<OutboundLink> fresh = new ArrayList<>();
        Announcement announcement;
        synchronized (this) {
            announcement = mine;
            if (announcement == null || closed) {
                return;
            }
            for (String address : addresses.due(up.keySet(), nowNanos)) {
                if (!dialled.containsKey(address)) {
                    OutboundLink link = dialling.apply(address);
                    dialled.put(address, link);
                    fresh.add(link);
                }
            }
        }
        RouteItem hello = hello(announcement);
        fresh.forEach(link -> link.open(hello));
    }

    synchronized List<OutboundLink> dialled() {
        return List.copyOf(dialled.values());
    }

    /** No other is dialled from now on. Returns those that are left to close. */
    synchronized List<OutboundLink> close() {
        closed = true;
        return dialled();
    }

    /**
     * The node at the other end has said who it is. Returns false where nobody needs this link: another one is up, or it has
     * ended meanwhile.
     */
    boolean hello(OutboundLink link, Announcement theirs) {
        Standing standing = greet(link, theirs);
        if (standing == Standing.NEW) {
            // The lock is taken for each alone: there may be millions, and whoever subscribes needs it.
            router.eachLocalInterest(kind -> tell(link, kind));
            comeUp(link, theirs);
        }
        return standing != Standing.NEEDLESS;
    }

    private enum Standing {
        NEEDLESS,
        UNCHANGED,
        NEW
    }

    private synchronized Standing greet(OutboundLink link, Announcement theirs) {
        if (dialled.get(link.address()) != link) {
            return Standing.NEEDLESS;
        }
        String name = theirs.id().node();
        addresses.answered(link.address(), name);
        if (theirs.process().equals(process)) {
            addresses.isOwn(link.address());
            return Standing.NEEDLESS;
        }
        note(theirs);
        OutboundLink present = up.getOrDefault(name, briefed.get(name));
        if (present == null && mine != null && LinkPolicy.mayBeOne(mine, theirs)) {
            briefed.put(name, link);
            return Standing.NEW;
        }
        return present == null || present == link ? Standing.UNCHANGED : Standing.NEEDLESS;
    }

    private synchronized void tell(OutboundLink link, LocalInterest kind) {
        link.send(interest(kind));
    }

    /** Nothing happens where the link has ended meanwhile. */
    private synchronized void comeUp(OutboundLink link, Announcement theirs) {
        String name = theirs.id().node();
        if (briefed.remove(name, link)) {
            if (!theirs.hasStore()) {
                storeless.add(link);
                router.eachStreamSubject(kind -> link.send(interest(kind)));
            }
            up.put(name, link);
            upView = Map.copyOf(up);
            LOG.info("Route up node={} address={}", name, link.address());
            tellKnownPeers();
            link.send(INTEREST_COMPLETE);
        }
    }

    /** Under this lock. */
    private void note(Announcement theirs) {
        Announcement before = announced.put(theirs.id().node(), theirs);
        if (theirs.isOlderCopy()
                && (before == null || !before.isOlderCopy() || !before.process().equals(theirs.process()))) {
            LOG.error(
                    "node {} runs on an older copy of its directory, and has no vote until it has caught up: start all"
                            + " other nodes, and stop none before its /healthz is 200",
                    theirs.id().node());
        }
    }

    /** The link has ended. Returns the name of the node that can't be reached any more; null where another way is left. */
    synchronized @Nullable String down(OutboundLink link) {
        addresses.ended(link.address(), System.nanoTime());
        dialled.remove(link.address(), link);
        storeless.remove(link);
        briefed.values().remove(link);
        Announcement theirs = link.theirs();
        if (theirs == null || !up.remove(theirs.id().node(), link)) {
            return null;
        }
        upView = Map.copyOf(up);
        addresses.lost(theirs.id().node(), System.nanoTime());
        return theirs.id().node();
    }

    // --- links that other nodes dial

    synchronized void hello(InboundLink link, Announcement theirs) {
        inbound.add(link);
        if (!theirs.id().equals(self)) {
            note(theirs);
            addresses.heard(theirs.id().node(), theirs.routeAddress(), System.nanoTime());
            addresses.isThere(theirs.routeAddress());
        }
        if (mine != null) {
            link.send(hello(mine));
        }
    }

    synchronized void informed(InboundLink link) {
        informed.add(link);
    }

    synchronized void down(InboundLink link) {
        inbound.remove(link);
        informed.remove(link);
    }

    /** The links that this node dialled. */
    synchronized List<InboundLink> linksFrom(Announcement theirs) {
        return inbound.stream()
                .filter(link -> link.theirs() != null
                        && theirs.id()
                                .equals(Objects.requireNonNull(link.theirs()).id()))
                .toList();
    }
}
