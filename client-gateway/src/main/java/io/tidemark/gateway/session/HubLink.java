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
 * Keeps this node linked to a hub while it is the one of its cluster that shall be: one connection serves all nodes. Owned by one
 * event loop.
 */
final class HubLink {
    private static final Logger LOG = LoggerFactory.getLogger(HubLink.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final LeafRemote remote;
    private final BooleanSupplier isChosen;
    private final BiFunction<InetSocketAddress, LeafHandshake, CompletableFuture<Channel>> connect;
    private final GatewayLoop loop;
    private int attempts;
    /** Since a hub was reached last. */
    private int failures;

    private long notBefore;
    private boolean isBusy;
    private @Nullable Channel channel;

    /**
     * Call {@link #check} from time to time.
     *
     * @param isChosen whether this node shall hold the link now
     * @param connect opens a connection on the event loop
     */
    HubLink(
            LeafRemote remote,
            BooleanSupplier isChosen,
            BiFunction<InetSocketAddress, LeafHandshake, CompletableFuture<Channel>> connect,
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
            LeafHandshake handshake = new LeafHandshake(remote, hub);
            // Names are looked up elsewhere: that may take long.
            CompletableFuture.supplyAsync(() -> new InetSocketAddress(hub.host(), hub.port()))
                    .thenComposeAsync(address -> connect.apply(address, handshake), loop::execute)
                    .whenCompleteAsync((opened, failure) -> opened(handshake, opened, failure), loop::execute);
        }
    }

    private void opened(LeafHandshake handshake, @Nullable Channel opened, @Nullable Throwable failure) {
        if (opened == null) {
            attempts++;
            failures++;
            // As often as nats-server says it by default: the first time, and then once an hour.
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

    private void ended(LeafHandshake handshake) {
        channel = null;
        isBusy = false;
        long jitter = ThreadLocalRandom.current().nextLong(RETRY.toNanos());
        notBefore = loop.nanoTime() + RETRY.plus(handshake.pause()).toNanos() + jitter;
    }
}
