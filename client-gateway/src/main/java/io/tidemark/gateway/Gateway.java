package io.tidemark.gateway;

import io.tidemark.gateway.GatewayConfig.ListenerSpec;
import io.tidemark.gateway.access.Account;
import io.tidemark.gateway.access.resolver.JwtRequests;
import io.tidemark.gateway.access.resolver.JwtUpdates;
import io.tidemark.gateway.api.ApiRouter;
import io.tidemark.gateway.listener.BindFailedException;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.session.BoundListener;
import io.tidemark.gateway.session.ConnectionAcceptor;
import io.tidemark.gateway.session.LeafRemote;
import io.tidemark.gateway.session.Sessions;
import io.tidemark.gateway.session.info.SessionListener;
import io.tidemark.gateway.session.limit.SessionSettings;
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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;

/** Puts the door together: made first, so that others can use its router and outbox; opened by {@link #open}. */
public final class Gateway implements AutoCloseable {
    private final GatewayConfig config;
    private final StreamSubjects streams = new StreamSubjects();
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
        this.outbox = new SubjectOutbox(router);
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

    /** Messages for streams go through {@code client} from now on. Before the door is open. */
    public void streamsThrough(StreamClient client) {
        listener.streams(new SecureRandom().nextLong(), client, config.domain());
    }

    /** Opens the doors. Returns the ports that clients are accepted at. */
    public List<Integer> open() {
        List<Integer> ports = new ArrayList<>();
        for (ListenerSpec entrance : config.listeners()) {
            BoundListener open = open(entrance);
            ports.add(open.port());
            if (ports.size() == 1) {
                sessions.changeInfo(info -> info.at(open.listening()));
            }
        }
        return ports;
    }

    private BoundListener open(ListenerSpec entrance) {
        try {
            return listener.open(entrance.listener(), entrance.listening());
        } catch (Exception failed) { // Netty throws checked ones, too.
            throw new BindFailedException(entrance.listener(), failed);
        }
    }

    /**
     * From here on these settings hold, also for those who are connected: who may not stay is closed.
     *
     * @param listeners what stands in the doors now, in the order of the entrances
     */
    public void reload(SessionSettings settings, List<ListenerConfig> listeners) {
        sessions.changeInfo(info -> info.with(
                settings.authenticator().isRequired(), settings.limits().maxPayload()));
        listener.apply(settings, listeners);
    }

    /** Where subjects lead: links, services and streams are plugged in here. */
    public SubjectRouter router() {
        return router;
    }

    /** What clients may make this node hold. */
    public HeapBudget memory() {
        return memory;
    }

    /** Which streams take which subjects; to be kept up to date with the meta group's image. */
    public StreamSubjects streams() {
        return streams;
    }

    public SubjectOutbox outbox() {
        return outbox;
    }

    /** Sends a purge or a delete to a stream, behind what the event loop's clients published to it. On that loop. */
    CompletableFuture<FrameOutcome> submit(int loop, int stream, FrameOperation operation) {
        return listener.submit(loop, stream, operation);
    }

    /** From here on the API answers what clients publish under its prefixes. */
    public void serve(ApiRouter api) {
        serveThrough(new JetStreamService(api, this, ofDomain()));
    }

    /** What the API's subjects begin with for clients of other domains; empty where this node has none. */
    private String ofDomain() {
        return config.domain().isEmpty() ? "" : "$JS." + config.domain() + ".API.";
    }

    /** From here on this service stands for the API: another node's, where this one has no store. */
    public void serveThrough(InternalService api) {
        JetStreamService.SUBJECTS.forEach(subject -> router.addService(subject, api));
        if (!ofDomain().isEmpty()) {
            router.addService(ofDomain() + ">", api);
        }
    }

    /** From here on the system account may ask for accounts' tokens and change them. */
    public void serve(String systemAccount, JwtRequests requests) {
        new JwtResolverService(systemAccount, router, outbox).serve(requests, false);
    }

    /** From here on the system account may push accounts' tokens to a resolver without a directory. */
    public void serve(String systemAccount, JwtUpdates updates) {
        new JwtResolverService(systemAccount, router, outbox).answer(JwtUpdates.SUBJECTS, updates::answer);
    }

    /** From here on the tokens of a cache follow the changes that the system account makes. */
    public void serveCache(String systemAccount, JwtRequests requests) {
        new JwtResolverService(systemAccount, router, outbox).serve(requests, true);
    }

    /**
     * Links this node to hubs, as their leaf.
     *
     * @param isChosen whether this node of its cluster shall hold the links now; asked on event loops
     */
    public void link(List<LeafRemote> remotes, BooleanSupplier isChosen) {
        listener.link(remotes, isChosen);
    }

    /** The account has changed: looks whether its clients may stay. Any thread. */
    public void accountChanged(String account) {
        listener.accountChanged(account);
    }

    /** What is known of an account whose clients bring its description along; empty for others. */
    public Optional<Account> account(String name) {
        return listener.authenticator().account(name);
    }

    /** The connections, for monitoring. */
    public Sessions sessions() {
        return sessions;
    }

    /** Tells clients where else they may connect; this node's own address first. Empty where there is no other. */
    public void connectUrls(List<String> urls, List<String> webSocketUrls) {
        sessions.webSocketUrls(webSocketUrls);
        sessions.changeInfo(info -> info.in(info.cluster().withUrls(urls)));
        sessions.announceInfo();
    }

    /** From here on INFO shows new clients the addresses that these entrances advertise. */
    public void advertise(List<ListenerSpec> entrances) {
        for (int i = 0; i < entrances.size(); i++) {
            BoundListener shown = listener.advertise(i, entrances.get(i).listening());
            if (i == 0) {
                sessions.changeInfo(info -> info.at(shown.listening()));
            }
        }
    }

    /** Accepts nobody else, says so, and closes the connections over {@code duration}, after {@code grace}. */
    public void lameDuck(Duration grace, Duration duration, List<String> otherUrls, List<String> otherWebSocketUrls) {
        listener.stopAccepting();
        sessions.webSocketUrls(otherWebSocketUrls);
        sessions.changeInfo(info -> info.in(
                new ServerInfo.Cluster(config.clusterName(), config.domain(), otherUrls, config.jetStream(), true)));
        sessions.announceInfo();
        listener.drain(grace.toMillis(), duration.minus(grace).toMillis());
    }

    @Override
    public void close() {
        listener.close();
    }
}
