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
 * All links of this node, and the announcements of the nodes that they connect to. Any thread: guarded by this object's
 * lock, except for {@link #up}. Sending on a link only enqueues, so nothing blocks.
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
    /**
     * Links that are being sent the initial interest, by node. They receive changes meanwhile, and come up afterwards.
     */
    private final Map<String, OutboundLink> briefed = new HashMap<>();

    private final Map<String, Announcement> announced = new HashMap<>();
    private final Set<InboundLink> inbound = new HashSet<>();

    /** Links whose nodes have sent all of their initial interest. */
    private final Set<InboundLink> informed = new HashSet<>();

    /** Links to nodes without a store, which are sent the subjects that streams capture. */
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

    /** The links that can carry messages and calls, one per node. Never blocks. */
    Map<String, OutboundLink> up() {
        return upView;
    }

    // --- this node's announcements

    synchronized @Nullable Announcement mine() {
        return mine;
    }

    /** Sends a new Hello on every link. */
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

    /** Call under the lock, so that the last announcement always has the current count. */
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

    /** Increases with each announced change to this node's subscriptions. Any thread. */
    long announcedChanges() {
        return announcedChanges.get();
    }

    /** Announces to nodes without a store whether streams currently capture the subject. */
    synchronized void streamsChanged(LocalInterest changed) {
        storeless.forEach(link -> link.send(interest(changed)));
    }

    /** Gossips the linked nodes to every peer, so that one address is enough to discover all. Call under the lock. */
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

    // --- known nodes

    /** Sets the cluster's permanent members, which are dialled even without gossip about them. */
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

    /** The announcements of the other nodes whose links are up or coming up, one per name. */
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

    /** The client addresses (host:port) of the nodes whose links are up. */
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

    /** Whether another live process already uses the announced name. {@code isAlive} tests a link's liveness. */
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

    /** Dials the nodes that have no link. Does nothing before the first announcement. */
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

    /** Stops dialling. Returns the links that the caller must close. */
    synchronized List<OutboundLink> close() {
        closed = true;
        return dialled();
    }

    /**
     * Handles the remote node's Hello. Returns false if the link isn't needed: another one is up, it leads to this node
     * itself, or it has closed meanwhile.
     */
    boolean hello(OutboundLink link, Announcement theirs) {
        Standing standing = greet(link, theirs);
        if (standing == Standing.NEW) {
            // Take the lock per entry: there may be millions, and new subscriptions need the lock too.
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

    /** Marks the link as up, unless it has closed meanwhile. */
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

    /** Call under the lock. */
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

    /**
     * Removes a closed link. Returns the name of the node that is now unreachable; null if the link wasn't that node's
     * active one.
     */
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

    synchronized List<InboundLink> inbound() {
        return List.copyOf(inbound);
    }

    /** The inbound links that the given node has dialled. */
    synchronized List<InboundLink> linksFrom(Announcement theirs) {
        return inbound.stream()
                .filter(link -> link.theirs() != null
                        && theirs.id()
                                .equals(Objects.requireNonNull(link.theirs()).id()))
                .toList();
    }
}
