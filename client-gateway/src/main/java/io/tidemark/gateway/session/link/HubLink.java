package io.tidemark.gateway.session.link;

import io.netty.channel.ChannelFuture;
import io.tidemark.gateway.listener.LeafSettings;
import io.tidemark.gateway.listener.TlsException;
import io.tidemark.gateway.session.loop.GatewayLoop;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this node connected to one remote while it is chosen for that. Owned by one event loop. */
final class HubLink {
    private static final Logger LOG = LoggerFactory.getLogger(HubLink.class);
    private static final long CHECK_MILLIS = 500;
    private static final long MAX_JITTER_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPORT_AGAIN_NANOS = TimeUnit.HOURS.toNanos(1);

    private final LeafRemote remote;
    private final Supplier<LeafSettings> settings;
    private final BooleanSupplier isChosen;
    private final HubLinks.SessionFactory sessions;
    private final GatewayLoop loop;
    private final HubAddresses addresses;

    /** The errors that have been logged since {@link #reportedSince}. */
    private final Set<String> reported = new HashSet<>();

    private long reportedSince;

    /** Failed attempts since the last successful connection. */
    private int failures;

    private long notBefore;
    private boolean isBusy;
    private boolean isStopped;
    private @Nullable Future<?> checks;
    private @Nullable HubAttempt current;
    private volatile HubAttempt.@Nullable Secrets lastSecrets;

    /** {@code isChosen} tells whether this node should currently hold the connection. */
    HubLink(
            LeafRemote remote,
            Supplier<LeafSettings> settings,
            BooleanSupplier isChosen,
            HubLinks.SessionFactory sessions,
            GatewayLoop loop) {
        this.remote = remote;
        this.settings = settings;
        this.isChosen = isChosen;
        this.sessions = sessions;
        this.loop = loop;
        addresses = new HubAddresses(remote, InetAddress::getAllByName);
        notBefore = loop.nanoTime();
        reportedSince = notBefore;
    }

    /** Any thread. */
    void start(Duration delay) {
        loop.execute(() -> checks = loop.eventLoop()
                .scheduleWithFixedDelay(this::check, delay.toMillis(), CHECK_MILLIS, TimeUnit.MILLISECONDS));
    }

    /** Closes the connection for good. Any thread, after {@link #start}. */
    void stop() {
        loop.execute(() -> {
            isStopped = true;
            Objects.requireNonNull(checks).cancel(false);
            check();
        });
    }

    private void check() {
        if (isStopped || !isChosen.getAsBoolean()) {
            if (current != null) {
                LOG.info(
                        "closing the leaf node connection: {}",
                        isStopped
                                ? "its remote has been changed, disabled or removed"
                                : "another node of this cluster now connects to the hub");
                current.cancel();
                current = null;
            }
        } else if (!isBusy && !loop.eventLoop().isShuttingDown() && loop.nanoTime() - notBefore >= 0) {
            isBusy = true;
            CompletableFuture.supplyAsync(this::prepare)
                    .whenCompleteAsync(
                            (attempt, failure) -> {
                                if (failure != null) {
                                    failed(
                                            Objects.requireNonNullElse(failure.getCause(), failure)
                                                    .getMessage(),
                                            Duration.ZERO);
                                } else if (!isStopped && !loop.eventLoop().isShuttingDown()) {
                                    dial(attempt);
                                }
                            },
                            loop::execute);
        }
    }

    /** Runs off the event loop, because DNS and files can be slow. */
    private HubAttempt prepare() {
        try {
            return new HubAttempt(remote, settings.get(), addresses, addresses.next(), readSecrets());
        } catch (UnknownHostException unknown) {
            throw new CompletionException(unknown);
        }
    }

    private HubAttempt.Secrets readSecrets() {
        HubAttempt.Secrets secrets = lastSecrets;
        try {
            secrets = new HubAttempt.Secrets(
                    remote.login().read(),
                    remote.tls() == null ? null : remote.tls().read());
            lastSecrets = secrets;
        } catch (IllegalArgumentException | TlsException unusable) {
            if (secrets == null) {
                throw unusable;
            }
            loop.execute(() -> {
                if (isUnreported(unusable.toString())) {
                    LOG.warn(
                            "Leafnode remote {} keeps its previous credentials and certificates: {}",
                            remote.hubs(),
                            unusable.getMessage());
                }
            });
        }
        return secrets;
    }

    private void dial(HubAttempt attempt) {
        current = attempt;
        attempt.dial(loop, sessions).addListener((ChannelFuture dialled) -> {
            if (dialled.isSuccess()) {
                dialled.channel().closeFuture().addListener(closed -> loop.execute(() -> closed(attempt)));
            } else {
                loop.execute(() -> failed(dialled.cause().getMessage(), Duration.ZERO));
            }
        });
    }

    private void closed(HubAttempt attempt) {
        if (attempt.wasEstablished()) {
            failures = 0;
            reported.clear();
            retryAfter(attempt.pause().plus(reconnectDelay()));
        } else {
            failed("the connection was closed during the handshake", attempt.pause());
        }
    }

    private void failed(@Nullable String cause, Duration pause) {
        failures++;
        if (isUnreported(addresses.current() + " " + cause)) {
            LOG.error(
                    "Error trying to connect as leafnode to remote server \"{}\" (attempt {}): {}",
                    addresses.current(),
                    failures,
                    cause);
        }
        retryAfter(addresses.hasUntried() ? pause : pause.plus(reconnectDelay()));
    }

    /** An error that persists is logged once an hour. */
    private boolean isUnreported(String error) {
        if (loop.nanoTime() - reportedSince > REPORT_AGAIN_NANOS) {
            reported.clear();
            reportedSince = loop.nanoTime();
        }
        return reported.add(error);
    }

    private Duration reconnectDelay() {
        Duration interval = settings.get().timing().reconnect();
        return interval.plusNanos(ThreadLocalRandom.current().nextLong(Math.min(interval.toNanos(), MAX_JITTER_NANOS)));
    }

    private void retryAfter(Duration delay) {
        current = null;
        isBusy = false;
        notBefore = loop.nanoTime() + delay.toNanos();
        loop.schedule(this::check, delay.toNanos());
    }
}
