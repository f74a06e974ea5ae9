package io.tidemark.gateway;

import io.tidemark.gateway.GatewayConfig.ListenerSpec;
import io.tidemark.gateway.access.Account;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.access.resolver.JwtRequests;
import io.tidemark.gateway.access.resolver.JwtUpdates;
import io.tidemark.gateway.api.ApiRouter;
import io.tidemark.gateway.listener.BindFailedException;
import io.tidemark.gateway.listener.LeafSettings;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.session.BoundListener;
import io.tidemark.gateway.session.ConnectionAcceptor;
import io.tidemark.gateway.session.Sessions;
import io.tidemark.gateway.session.info.SessionListener;
import io.tidemark.gateway.session.limit.SessionSettings;
import io.tidemark.gateway.session.link.LeafRemote;
import io.tidemark.gateway.subject.StreamSubjects;
import io.tidemark.gateway.subject.SubjectOutbox;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.InternalService;
import io.tidemark.gateway.wire.ServerInfo;
import io.tidemark.stream.StreamClient;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;

/**
 * The client front end of a node: wires listeners, sessions and subject routing together. It is constructed first, so
 * that other components can use its router and outbox, and accepts clients after {@link #open}.
 */
public final class Gateway implements AutoCloseable {
    private final GatewayConfig config;
    private final StreamSubjects streams = new StreamSubjects();
    private final Map<ConnectionType, Integer> boundPorts = new ConcurrentHashMap<>();
    private final SubjectRouter router;

    private final SubjectOutbox outbox;
    private final Sessions sessions;
    private final ConnectionAcceptor listener;
    private final HeapBudget memory;

    public Gateway(GatewayConfig config, SessionListener events) {
        this(config, events, HeapBudget.ofThisProcess());
    }

    Gateway(GatewayConfig config, SessionListener events, HeapBudget memory) {
        this.config = config;
        this.memory = memory;
        this.router = new SubjectRouter(
                streams,
                memory.subscriptions(),
                bound -> ThreadLocalRandom.current().nextInt(bound));
        this.sessions = new Sessions(info(config));
        this.listener =
                new ConnectionAcceptor(config.eventLoops(), config.settings(), router, sessions, events, memory);
        this.outbox = new SubjectOutbox(router, memory);
        router.streams(listener::intoStreams);
        router.domain(config.domain());
        router.relayed(listener::relayed);
    }

    private static ServerInfo info(GatewayConfig config) {
        SessionSettings settings = config.settings();
        return new ServerInfo(
                config.identity(),
                new ServerInfo.Listening("", 0),
                new ServerInfo.Security(
                        settings.authenticator().isRequired(), ServerInfo.Transport.PLAIN, "", config.xkey()),
                settings.limits().maxPayload(),
                new ServerInfo.Client(0, "", false, "", false),
                new ServerInfo.Cluster(config.clusterName(), config.domain(), List.of(), config.jetStream(), false));
    }

    /** Sends messages for streams through {@code client} from now on. Call before the listeners are opened. */
    public void streamsThrough(StreamClient client) {
        listener.streams(new SecureRandom().nextLong(), client, config.domain());
    }

    /** Opens the listeners and returns their ports. */
    public List<Integer> open() {
        List<Integer> ports = new ArrayList<>();
        for (ListenerSpec listenerSpec : config.listeners()) {
            BoundListener open = open(listenerSpec);
            ports.add(open.port());
            boundPorts.put(listenerSpec.listener().type(), open.port());

            if (ports.size() == 1) {
                sessions.changeInfo(info -> info.at(open.listening()));
            }
        }
        return ports;
    }

    /** The port of the listener for this type of connection; 0 if none is open. */
    public int port(ConnectionType type) {
        return boundPorts.getOrDefault(type, 0);
    }

    private BoundListener open(ListenerSpec listenerSpec) {
        try {
            return listener.open(listenerSpec.listener(), listenerSpec.listening());
        } catch (Exception failed) { // Netty also throws undeclared checked exceptions.
            throw new BindFailedException(listenerSpec.listener(), failed);
        }
    }

    /**
     * Applies new settings, also to existing connections. Connections that are no longer allowed are closed.
     *
     * @param listeners the new listener configurations, in the order of {@code GatewayConfig.listeners}
     */
    public void reload(SessionSettings settings, List<ListenerConfig> listeners) {
        sessions.changeInfo(info -> info.with(
                settings.authenticator().isRequired(), settings.limits().maxPayload()));
        listener.apply(settings, listeners);
    }

    /** The subject router, with which cluster links, services and streams are registered. */
    public SubjectRouter router() {
        return router;
    }

    /** Limits the heap that clients can make this node use. */
    public HeapBudget memory() {
        return memory;
    }

    /** Maps subjects to streams. The caller keeps it in sync with the meta group's image. */
    public StreamSubjects streams() {
        return streams;
    }

    public SubjectOutbox outbox() {
        return outbox;
    }

    /**
     * Sends a purge or a delete to a stream, after the messages that the event loop's clients have published to it.
     * Call on that event loop.
     */
    CompletableFuture<FrameOutcome> submit(int loop, int stream, FrameOperation operation) {
        return listener.submit(loop, stream, operation);
    }

    /** Serves the JetStream API on its subject prefixes from now on. */
    public void serve(ApiRouter api) {
        serveThrough(
                new JetStreamService(api, this, ofDomain(), config.settings().defaultDomains()));
    }

    /** The API prefix that clients in other JetStream domains use; empty if this node has no domain. */
    private String ofDomain() {
        return config.domain().isEmpty() ? "" : "$JS." + config.domain() + ".API.";
    }

    /**
     * Registers a service for the JetStream API subjects. A node without a store passes one that forwards to another
     * node.
     */
    public void serveThrough(InternalService api) {
        JetStreamService.SUBJECTS.forEach(subject -> router.addService(subject, api));
        if (!ofDomain().isEmpty()) {
            router.addService(ofDomain() + ">", api);
        }
    }

    /** Serves the system account's requests to look up and update account JWTs. */
    public void serve(String systemAccount, JwtRequests requests) {
        new JwtResolverService(systemAccount, router, outbox).serve(requests, false);
    }

    /** Lets the system account push account JWTs to a resolver without a directory. */
    public void serve(String systemAccount, JwtUpdates updates) {
        new JwtResolverService(systemAccount, router, outbox).answer(JwtUpdates.SUBJECTS, updates::answer);
    }

    /** Keeps the JWTs of a caching resolver in sync with the system account's updates. */
    public void serveCache(String systemAccount, JwtRequests requests) {
        new JwtResolverService(systemAccount, router, outbox).serve(requests, true);
    }

    /**
     * Connects this node to hubs as a leaf node. A later call replaces the remotes; unchanged ones stay connected.
     *
     * @param isChosen whether this node should currently hold its cluster's hub connections; called on event loops
     */
    public void link(List<LeafRemote> remotes, LeafSettings settings, BooleanSupplier isChosen) {
        listener.link(remotes, settings, isChosen);
    }

    /** Reauthenticates the clients of an account that has changed. Any thread. */
    public void accountChanged(String account) {
        listener.accountChanged(account);
    }

    /**
     * The account as defined by the authenticator, for example by its JWT; empty if the authenticator has no
     * definition.
     */
    public Optional<Account> account(String name) {
        return listener.authenticator().account(name);
    }

    /** The connections, for monitoring. */
    public Sessions sessions() {
        return sessions;
    }

    /**
     * Sends clients the addresses at which they can connect, this node's own first. The lists are empty if there is no
     * other node. A client gets an INFO only if the list for its listener has changed.
     */
    public void connectUrls(List<String> urls, List<String> webSocketUrls) {
        boolean areUrlsNew = !urls.equals(sessions.info().cluster().connectUrls());
        boolean areWebSocketUrlsNew = !webSocketUrls.equals(sessions.webSocketUrls());
        sessions.webSocketUrls(webSocketUrls);
        sessions.changeInfo(info -> info.in(info.cluster().withUrls(urls)));
        sessions.announceInfo(type -> type == ConnectionType.WEBSOCKET ? areWebSocketUrlsNew : areUrlsNew);
        if (areWebSocketUrlsNew) {
            listener.announceToLeafs();
        }
    }

    /** Sends leaf nodes the addresses of the cluster's leaf node listeners, if they have changed. */
    public void leafUrls(List<String> urls) {
        listener.leafUrls(urls);
    }

    /** Sets the listener addresses that INFO advertises to new clients. */
    public void advertise(List<ListenerSpec> listenerSpecs) {
        for (int i = 0; i < listenerSpecs.size(); i++) {
            BoundListener shown = listener.advertise(i, listenerSpecs.get(i).listening());
            if (i == 0) {
                sessions.changeInfo(info -> info.at(shown.listening()));
            }
        }
    }

    /**
     * Enters lame duck mode: stops accepting connections and announces this in INFO. Connections are closed gradually,
     * starting after {@code grace} and finishing within {@code duration}.
     */
    public void lameDuck(Duration grace, Duration duration, List<String> otherUrls, List<String> otherWebSocketUrls) {
        listener.stopAccepting();
        sessions.webSocketUrls(otherWebSocketUrls);
        sessions.changeInfo(info -> info.in(
                new ServerInfo.Cluster(config.clusterName(), config.domain(), otherUrls, config.jetStream(), true)));
        sessions.announceInfo(type -> true);
        listener.drain(grace.toMillis(), duration.minus(grace).toMillis());
    }

    @Override
    public void close() {
        listener.close();
    }
}
