package io.tidemark.gateway.session;

import io.tidemark.gateway.access.Authenticator;
import io.tidemark.gateway.listener.LeafSettings;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.session.info.SessionListener;
import io.tidemark.gateway.session.limit.DefaultDomains;
import io.tidemark.gateway.session.limit.SessionLimits;
import io.tidemark.gateway.session.limit.SessionSettings;
import io.tidemark.gateway.session.link.LeafUrls;
import io.tidemark.gateway.subject.SubjectRouter;
import java.util.Objects;
import java.util.function.LongSupplier;

/** The settings and collaborators that all sessions share. */
final class SessionSetup {
    private volatile SessionSettings settings;
    private final SubjectRouter router;
    private final Sessions sessions;
    private final SessionListener listener;
    private final HeapBudget memory;
    private final LeafUrls leafUrls = new LeafUrls();
    private final LongSupplier nanoTime;
    private final LongSupplier wallMillis;

    /**
     * @param nanoTime a monotonic clock
     * @param wallMillis a wall clock, in milliseconds since the epoch
     */
    SessionSetup(
            SessionSettings settings,
            SubjectRouter router,
            Sessions sessions,
            SessionListener listener,
            HeapBudget memory,
            LongSupplier nanoTime,
            LongSupplier wallMillis) {
        this.settings = settings;
        this.router = router;
        this.sessions = sessions;
        this.listener = listener;
        this.memory = memory;
        this.nanoTime = nanoTime;
        this.wallMillis = wallMillis;
    }

    /** Replaces the settings for all sessions. */
    void settings(SessionSettings changed) {
        settings = changed;
    }

    /** The current limits. */
    SessionLimits limits() {
        return settings.limits();
    }

    /** The current limits, with the values that leaf node connections override. */
    SessionLimits limits(ListenerConfig listener) {
        SessionLimits all = limits();
        if (listener.leafs() == null) {
            return all;
        }
        LeafSettings.Timing own = listener.leafs().timing();
        return new SessionLimits(
                all.maxControlLine(),
                all.maxPayload(),
                all.maxPendingBytes(),
                all.maxConnections(),
                all.maxSubscriptions(),
                all.maxSubjectTokens(),
                Objects.requireNonNullElse(own.maxPingsOut(), all.maxPingsOut()),
                new SessionLimits.Times(
                        Objects.requireNonNullElse(
                                own.pingInterval(), all.times().pingInterval()),
                        Objects.requireNonNullElse(
                                own.writeDeadline(), all.times().writeDeadline()),
                        all.times().authTimeout()));
    }

    /** The current authenticator. */
    Authenticator authenticator() {
        return settings.authenticator();
    }

    DefaultDomains defaultDomains() {
        return settings.defaultDomains();
    }

    SubjectRouter router() {
        return router;
    }

    Sessions sessions() {
        return sessions;
    }

    SessionListener listener() {
        return listener;
    }

    HeapBudget memory() {
        return memory;
    }

    LongSupplier nanoTime() {
        return nanoTime;
    }

    LongSupplier wallMillis() {
        return wallMillis;
    }

    LeafUrls leafUrls() {
        return leafUrls;
    }
}
