package io.tidemark.gateway.session;

import io.netty.channel.Channel;
import io.tidemark.gateway.session.LeafRemote.Hub;
import io.tidemark.gateway.session.loop.GatewayLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node connected to a hub while it is the node chosen for that: one leaf node connection serves the whole
 * cluster. Owned by one event loop.
 */
final class HubLink {
    private static final Logger LOG = LoggerFactory.getLogger(HubLink.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final LeafRemote remote;
    private final BooleanSupplier isChosen;
    private final BiFunction<InetSocketAddress, OutboundLeafHandshake, CompletableFuture<Channel>> connect;
    private final GatewayLoop loop;
    private int attempts;
    /** Failed attempts since the last successful connection. */
    private int failures;

    private long notBefore;
    private boolean isBusy;
    private @Nullable Channel channel;

    /**
     * Call {@link #check} periodically.
     *
     * @param isChosen whether this node should currently hold the connection
     * @param connect opens a connection on the event loop
     */
    HubLink(
            LeafRemote remote,
            BooleanSupplier isChosen,
            BiFunction<InetSocketAddress, OutboundLeafHandshake, CompletableFuture<Channel>> connect,
            GatewayLoop loop) {
        this.remote = remote;
        this.isChosen = isChosen;
        this.connect = connect;
        this.loop = loop;
        notBefore = loop.nanoTime();
    }

    void check() {
        if (!isChosen.getAsBoolean()) {
            if (channel != null) {
                LOG.info("closing the leaf node connection: another node of this cluster now connects to the hub");
                channel.close();
            }
        } else if (!isBusy && loop.nanoTime() - notBefore >= 0) {
            isBusy = true;
            Hub hub = remote.hubs().get(attempts % remote.hubs().size());
            OutboundLeafHandshake handshake = new OutboundLeafHandshake(remote, hub);
            // Resolve the host name off the event loop, because DNS can be slow.
            CompletableFuture.supplyAsync(() -> new InetSocketAddress(hub.host(), hub.port()))
                    .thenComposeAsync(address -> connect.apply(address, handshake), loop::execute)
                    .whenCompleteAsync((opened, failure) -> opened(handshake, opened, failure), loop::execute);
        }
    }

    private void opened(OutboundLeafHandshake handshake, @Nullable Channel opened, @Nullable Throwable failure) {
        if (opened == null) {
            attempts++;
            failures++;
            // Log as often as nats-server does by default: the first failure, then once an hour.
            if (failures % 3600 == 1) {
                LOG.error(
                        "Error trying to connect as leafnode to remote server \"{}\" (attempt {}): {}",
                        handshake,
                        failures,
                        String.valueOf(failure == null ? "" : failure.getMessage()));
            }
            ended(handshake);
            return;
        }
        channel = opened;
        failures = 0;
        opened.closeFuture()
                .addListener(closed -> loop.execute(() -> {
                    attempts++;
                    ended(handshake);
                }));
    }

    private void ended(OutboundLeafHandshake handshake) {
        channel = null;
        isBusy = false;
        long jitter = ThreadLocalRandom.current().nextLong(RETRY.toNanos());
        notBefore = loop.nanoTime() + RETRY.plus(handshake.pause()).toNanos() + jitter;
    }
}
