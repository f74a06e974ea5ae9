package io.tidemark.cluster.seeded;

import io.tidemark.cluster.seeded.Link.Direction;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Copies frames between two sockets, with a thread for each direction. It delays frames or closes the connection, as
 * TCP may; it never changes, drops or reorders a frame.
 */
final class RelayedConnection {
    private static final Logger LOG = LogManager.getLogger(RelayedConnection.class);
    private static final int BUFFER_BYTES = 64 << 10;

    private final Socket dialler;
    private final Socket listener;
    private final int latencyMillis;
    private final Function<Frame, Optional<Link>> inspect;
    private final AtomicInteger openDirections = new AtomicInteger(2);

    /** A fault-free link until the dialling node's handshake has identified it. */
    private volatile Link link = new Link();

    /** @param inspect sees each request, and returns the link if the request identifies it */
    RelayedConnection(Socket dialler, Socket listener, int latencyMillis, Function<Frame, Optional<Link>> inspect) {
        this.latencyMillis = latencyMillis;
        this.dialler = dialler;
        this.listener = listener;
        this.inspect = inspect;
    }

    /** Blocks until that direction is closed. */
    void copy(Direction direction) {
        Socket from = direction == Direction.REQUESTS ? dialler : listener;
        Socket to = direction == Direction.REQUESTS ? listener : dialler;
        try {
            try {
                copyFrames(direction, from, to);
            } catch (IOException ended) {
                link.awaitOpen(this, direction); // A close is held like a frame.
                to.shutdownOutput();
            }
        } catch (IOException | InterruptedException gone) {
            close();
        } finally {
            if (openDirections.decrementAndGet() == 0) {
                close();
            }
        }
    }

    private void copyFrames(Direction direction, Socket from, Socket to) throws IOException, InterruptedException {
        to.setTcpNoDelay(true);
        DataInputStream in = new DataInputStream(new BufferedInputStream(from.getInputStream(), BUFFER_BYTES));
        long delayedBytes = 0;
        while (!isClosed()) {
            Frame frame = Frame.read(in);
            delayedBytes -= frame.bytes().length;
            if (delayedBytes < 0 && latencyMillis > 0) {
                // All bytes that have arrived are delayed together, so a frame takes between one and two times the
                // latency.
                delayedBytes = in.available();
                Deadline.in(latencyMillis).await();
            }
            Optional<Trap> trap = direction == Direction.REQUESTS ? examine(frame) : Optional.empty();
            if (trap.isPresent() && !trap.get().passesFrame()) {
                spring(trap.get());
            }
            link.awaitOpen(this, direction);
            to.getOutputStream().write(frame.bytes());
            if (trap.isPresent() && trap.get().passesFrame()) {
                spring(trap.get());
            }
        }
    }

    private Optional<Trap> examine(Frame request) {
        inspect.apply(request).ifPresent(identified -> {
            identified.add(this);
            link = identified;
        });
        return link.trap(request);
    }

    private void spring(Trap trap) throws InterruptedException {
        LOG.info("trap on a connection to {}: {}", listener.getRemoteSocketAddress(), trap);
        link.delay(this, trap.holdMillis());
        if (trap.ends()) {
            close();
        }
    }

    boolean isClosed() {
        return dialler.isClosed();
    }

    void close() {
        try {
            dialler.close();
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
