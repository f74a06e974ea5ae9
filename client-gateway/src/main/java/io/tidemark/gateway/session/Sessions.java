package io.tidemark.gateway.session;

import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.session.info.CloseReason;
import io.tidemark.gateway.session.info.LeafInfo;
import io.tidemark.gateway.session.info.SessionInfo;
import io.tidemark.gateway.session.info.SessionStats;
import io.tidemark.gateway.session.limit.AccountConnections;
import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.gateway.wire.ServerInfo;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The registry of all connections, with their aggregate statistics. Any thread. */
public final class Sessions {
    private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);
    private static final int MAX_CLOSED = 1000;
    private static final int KEEPS_UP_BYTES = 16 << 10;

    private final Map<Long, ClientSession> open = new ConcurrentHashMap<>();
    /** Leaf node connections, which don't count as clients. */
    private final Map<Long, LeafSession> leafs = new ConcurrentHashMap<>();

    /** Closed sessions whose output is still being written. */
    private final Set<Session> draining = ConcurrentHashMap.newKeySet();

    private final AccountConnections byAccount = new AccountConnections();
    private final Deque<SessionInfo> closed = new ArrayDeque<>();
    private final AtomicLong lastId = new AtomicLong();
    private final LongAdder closedMessagesIn = new LongAdder();
    private final LongAdder closedBytesIn = new LongAdder();
    private final LongAdder closedMessagesOut = new LongAdder();
    private final LongAdder closedBytesOut = new LongAdder();
    private final LongAdder closedStalls = new LongAdder();
    private final LongAdder slowConsumers = new LongAdder();
    private final LongAdder staleConnections = new LongAdder();
    private volatile ServerInfo info;
    private volatile List<String> webSocketUrls = List.of();

    /** {@code info} is the part of INFO that all connections share. */
    public Sessions(ServerInfo info) {
        this.info = info;
    }

    /** The current shared INFO. */
    public ServerInfo info() {
        return info;
    }

    /** Changes the shared INFO without sending it. */
    public synchronized void changeInfo(UnaryOperator<ServerInfo> change) {
        info = change.apply(info());
    }

    /** The addresses that INFO advertises to WebSocket clients. */
    public List<String> webSocketUrls() {
        return webSocketUrls;
    }

    public void webSocketUrls(List<String> urls) {
        webSocketUrls = List.copyOf(urls);
    }

    /** Sends the current INFO to the clients of these listeners that support asynchronous INFO. */
    public void announceInfo(Predicate<ConnectionType> listeners) {
        open.values().stream().filter(session -> listeners.test(session.type())).forEach(Session::announceInfo);
    }

    /** The connection counts by account. */
    public AccountConnections accounts() {
        return byAccount;
    }

    long nextId() {
        return lastId.incrementAndGet();
    }

    void add(Session session) {
        if (session instanceof LeafSession leaf) {
            leafs.put(session.id(), leaf);
        } else {
            open.put(session.id(), (ClientSession) session);
        }
    }

    void remove(Session session, SessionInfo last, CloseReason reason) {
        if (leafs.remove(session.id()) != null || open.remove(session.id()) == null) {
            return;
        }
        closedMessagesIn.add(last.traffic().messagesIn());
        closedBytesIn.add(last.traffic().bytesIn());
        closedMessagesOut.add(last.traffic().messagesOut());
        closedBytesOut.add(last.traffic().bytesOut());
        closedStalls.add(last.traffic().stalls());
        switch (reason) {
            case SLOW_CONSUMER_PENDING, SLOW_CONSUMER_DEADLINE -> slowConsumers.increment();
            case STALE -> staleConnections.increment();
            default -> {}
        }
        synchronized (closed) {
            closed.addLast(last);
            if (closed.size() > MAX_CLOSED) {
                closed.removeFirst();
            }
        }
    }

    void draining(Session session) {
        draining.add(session);
    }

    void drained(Session session) {
        draining.remove(session);
    }

    public int count() {
        return open.size();
    }

    /** The number of connections since startup. */
    public long totalCount() {
        return lastId.get();
    }

    public long slowConsumers() {
        return slowConsumers.sum();
    }

    public long staleConnections() {
        return staleConnections.sum();
    }

    /** The leaf node connections, unordered. */
    public List<LeafInfo> leafs() {
        List<LeafInfo> all = new ArrayList<>();
        for (LeafSession session : leafs.values()) {
            LeafConnection leaf = session.leaf;
            if (!leaf.server().isEmpty()) {
                all.add(new LeafInfo(
                        session.describe(),
                        leaf.server(),
                        leaf.origin().startsWith(Leaf.HUB),
                        leaf.listensTo(),
                        leaf.droppedMessages()));
            }
        }
        return all;
    }

    /** The number of connections that {@link #leafs()} would return. */
    public long leafCount() {
        return leafs.values().stream()
                .filter(session -> !session.leaf.server().isEmpty())
                .count();
    }

    /**
     * Closes earlier connections from the same server. A server that reconnects has lost its old connection, even if
     * this side hasn't noticed.
     */
    void replaceLeaf(LeafSession session) {
        for (LeafSession other : leafs.values()) {
            if (other != session && other.leaf.isSameAs(session.leaf)) {
                LOG.warn("{} - Replacing connection from same server", session);
                other.close(CloseReason.DUPLICATE_LEAF);
            }
        }
    }

    /** The total traffic of all client connections, closed ones included. */
    public SessionInfo.Traffic traffic() {
        long messagesIn = closedMessagesIn.sum();
        long bytesIn = closedBytesIn.sum();
        long messagesOut = closedMessagesOut.sum();
        long bytesOut = closedBytesOut.sum();
        long stalls = closedStalls.sum();
        for (Session session : open.values()) {
            SessionStats stats = session.stats();
            messagesIn += stats.messagesIn;
            bytesIn += stats.bytesIn;
            messagesOut += stats.messagesOut;
            bytesOut += stats.bytesOut;
            stalls += stats.stalls;
        }
        return new SessionInfo.Traffic(messagesIn, bytesIn, messagesOut, bytesOut, stalls);
    }

    /** The open client connections, unordered. */
    public List<SessionInfo> open() {
        List<SessionInfo> all = new ArrayList<>();
        open.values().forEach(session -> all.add(session.describe()));
        return all;
    }

    /** The open client connection with this ID. */
    public Optional<SessionInfo> find(long id) {
        return Optional.ofNullable(open.get(id)).map(Session::describe);
    }

    /** The user of the open client connection with this ID. */
    public Optional<User> user(long id) {
        return Optional.ofNullable(open.get(id)).map(Session::user);
    }

    /** The most recently closed connections, oldest first. */
    public List<SessionInfo> closed() {
        synchronized (closed) {
            return List.copyOf(closed);
        }
    }

    /** Closes a connection without an error message. Returns false if it doesn't exist. */
    public boolean kick(long id) {
        Session session = leafs.containsKey(id) ? leafs.get(id) : open.get(id);
        if (session == null) {
            return false;
        }
        session.close(CloseReason.KICKED);
        return true;
    }

    /**
     * Closes the connection that buffers the most, and calls {@code done}, on any thread, when its memory is free.
     * Returns false if all connections keep up: links, streams or subscriptions then hold the memory, and closing a
     * client would free none.
     */
    boolean closeFullest(Runnable done) {
        Optional<Session> fullest = Stream.concat(all().stream(), draining.stream())
                .filter(session -> session.heldBytes() > KEEPS_UP_BYTES)
                .max(Comparator.comparingLong(Session::heldBytes));
        fullest.ifPresent(session -> session.closeToMakeRoom(done));
        return fullest.isPresent();
    }

    /** Clients first, then leaf nodes. */
    Collection<Session> all() {
        List<Session> all = new ArrayList<>(open.values());
        all.addAll(leafs.values());
        return all;
    }
}
