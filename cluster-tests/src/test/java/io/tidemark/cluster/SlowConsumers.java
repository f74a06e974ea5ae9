package io.tidemark.cluster;

import io.nats.client.Connection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Slow consumers: clients that request a lot and read nothing, or very little. The server may disconnect them, but
 * other clients must not be affected.
 */
@SuppressWarnings("try") // A connection's close may be interrupted.
final class SlowConsumers implements AutoCloseable {
    private static final int OF_EACH_KIND = 5;
    private static final byte[] PAYLOAD = new byte[64 << 10];
    private static final String CONNECT = "CONNECT {\"verbose\":false}\r\nSUB burden 1\r\nPING\r\n";
    private static final long PAUSE_MILLIS = 20;

    private final TestCluster cluster;
    private final List<Socket> stuck = new ArrayList<>();
    private final List<Socket> slow = new ArrayList<>();
    private final Connection publisher;
    private final ScheduledExecutorService rhythm = Executors.newSingleThreadScheduledExecutor();

    SlowConsumers(TestCluster cluster) {
        this.cluster = cluster;
        publisher = cluster.connect(cluster.nodes().get(0));
        renew();
        rhythm.scheduleWithFixedDelay(this::turn, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Replaces the clients that were disconnected. */
    void renew() {
        renew(stuck);
        renew(slow);
    }

    private void renew(List<Socket> clients) {
        synchronized (clients) {
            clients.forEach(SlowConsumers::close);
            clients.clear();
            for (int i = 0; i < OF_EACH_KIND; i++) {
                TestNode node = cluster.nodes().get(i % cluster.nodes().size());
                try {
                    Socket socket = new Socket(
                            InetAddress.getLoopbackAddress(), node.ports().client());
                    socket.getOutputStream().write(CONNECT.getBytes(StandardCharsets.US_ASCII));
                    clients.add(socket);
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
            }
        }
    }

    /** Publishes one more message to all clients, and lets the slow readers read a little. */
    private void turn() {
        if (publisher.getStatus() == Connection.Status.CONNECTED) {
            publisher.publish("burden", PAYLOAD);
        }
        byte[] part = new byte[4096];
        synchronized (slow) {
            for (Socket socket : slow) {
                try {
                    if (!socket.isClosed()
                            && socket.getInputStream().available() > 0
                            && socket.getInputStream().read(part) < 0) {
                        socket.close();
                    }
                } catch (IOException closed) {
                    close(socket);
                }
            }
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() throws InterruptedException {
        rhythm.shutdownNow();
        publisher.close();
        stuck.forEach(SlowConsumers::close);
        slow.forEach(SlowConsumers::close);
    }
}
