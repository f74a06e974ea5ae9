package io.tidemark.bench.server;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Forwards connections from one loopback port to another, with the faults of a long-distance network. Each side
 * receives a prefix of the bytes that the other has sent. Any thread.
 */
public final class TcpProxy implements Closeable {
    /** An end of a connection. */
    public enum Side {
        CLIENT,
        SERVER
    }

    private static final int CHUNK_BYTES = 64 << 10;
    private static final int MAX_CHUNKS_IN_FLIGHT = 512;

    private final ServerSocket listener;
    private final InetSocketAddress target;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<Relay> relays = ConcurrentHashMap.newKeySet();
    private final Set<Side> stalled = EnumSet.noneOf(Side.class);
    private boolean isCut;
    private volatile long oneWayNanos;
    private volatile long bytesPerSecond = Long.MAX_VALUE;

    public TcpProxy(int port, int targetPort) throws IOException {
        listener = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        target = new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort);
        threads.execute(this::accept);
    }

    public void delay(Duration roundTrip) {
        oneWayNanos = roundTrip.toNanos() / 2;
    }

    /** Limits each direction of each connection. */
    public void throttle(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Holds back everything for one side, even a close, until {@link #heal}. */
    public synchronized void stall(Side receiver) {
        stalled.add(receiver);
    }

    /** Closes all connections, and each new one until {@link #heal}. */
    public synchronized void cut() {
        isCut = true;
        relays.forEach(Relay::close);
    }

    /** Ends one side's input on each current connection after so many more bytes. That side can still send. */
    public void halfClose(Side receiver, long afterBytes) {
        relays.forEach(relay -> relay.towards(receiver).remainingBytes.set(afterBytes));
    }

    /** Closes the current connections, but one side never learns of it: all that it sends is discarded. */
    public void halfOpen(Side unaware) {
        for (Relay relay : relays) {
            Pipe pipe = relay.towards(unaware);
            pipe.forwardsClose = false;
            closeSocket(pipe.from);
        }
    }

    /** Ends a cut, stalls, the delay and the rate limit. */
    public synchronized void heal() {
        isCut = false;
        stalled.clear();
        oneWayNanos = 0;
        bytesPerSecond = Long.MAX_VALUE;
        notifyAll();
    }

    @Override
    public void close() {
        closeSocket(listener);
        cut();
        threads.shutdownNow();
    }

    private void accept() {
        try {
            while (true) {
                open(new Relay(listener.accept(), new Socket()));
            }
        } catch (IOException failed) {
            if (!listener.isClosed()) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    private synchronized void open(Relay relay) {
        if (isCut) {
            relay.close();
            return;
        }
        try {
            relay.start();
        } catch (IOException serverIsDown) {
            relay.close();
        }
    }

    private synchronized void awaitFlowing(Side receiver) throws InterruptedException {
        while (stalled.contains(receiver)) {
            wait();
        }
    }

    private static void closeSocket(Closeable socket) {
        try {
            socket.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** One connection. It is closed once both directions have ended. */
    private final class Relay {
        private final Pipe toClient;
        private final Pipe toServer;
        private final AtomicInteger openPipes = new AtomicInteger(2);

        Relay(Socket client, Socket server) {
            toClient = new Pipe(server, client, Side.CLIENT);
            toServer = new Pipe(client, server, Side.SERVER);
        }

        Pipe towards(Side receiver) {
            return receiver == Side.CLIENT ? toClient : toServer;
        }

        void start() throws IOException {
            toServer.to.connect(target);
            toServer.to.setTcpNoDelay(true);
            toClient.to.setTcpNoDelay(true);
            relays.add(this);
            for (Side side : Side.values()) {
                threads.execute(towards(side)::receiveAll);
                threads.execute(() -> {
                    towards(side).sendAll();
                    if (openPipes.decrementAndGet() == 0) {
                        close();
                    }
                });
            }
        }

        void close() {
            relays.remove(this);
            closeSocket(toClient.to);
            closeSocket(toServer.to);
        }
    }

    /** Bytes in flight. An empty chunk is the end of the input. */
    private static final class Chunk {
        final byte[] bytes;
        final long dueAtNanos;

        Chunk(byte[] bytes, long dueAtNanos) {
            this.bytes = bytes;
            this.dueAtNanos = dueAtNanos;
        }
    }

    /** One direction of a connection. It has two threads, so that a delay doesn't limit the rate. */
    private final class Pipe {
        final Socket from;
        final Socket to;
        final AtomicLong remainingBytes = new AtomicLong(Long.MAX_VALUE);
        volatile boolean forwardsClose = true;

        private final Side receiver;
        private final BlockingQueue<Chunk> inFlight = new ArrayBlockingQueue<>(MAX_CHUNKS_IN_FLIGHT);
        private boolean isDiscarding;

        Pipe(Socket from, Socket to, Side receiver) {
            this.from = from;
            this.to = to;
            this.receiver = receiver;
        }

        void receiveAll() {
            byte[] buffer = new byte[CHUNK_BYTES];
            try {
                int count;
                do {
                    count = receive(buffer);
                    awaitFlowing(receiver);
                    TimeUnit.NANOSECONDS.sleep(TimeUnit.SECONDS.toNanos(count) / bytesPerSecond);
                    inFlight.put(new Chunk(Arrays.copyOf(buffer, count), System.nanoTime() + oneWayNanos));
                } while (count > 0);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
        }

        /** Returns 0 at the end of the input. */
        private int receive(byte[] buffer) {
            try {
                return Math.max(0, from.getInputStream().read(buffer));
            } catch (IOException reset) {
                return 0;
            }
        }

        void sendAll() {
            try {
                Chunk chunk;
                do {
                    chunk = inFlight.take();
                    TimeUnit.NANOSECONDS.sleep(chunk.dueAtNanos - System.nanoTime());
                    if (!isDiscarding) {
                        send(chunk.bytes);
                    }
                } while (chunk.bytes.length > 0);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
        }

        private void send(byte[] bytes) {
            int count = (int) Math.min(bytes.length, remainingBytes.getAndAdd(-bytes.length));
            isDiscarding = count < bytes.length || count == 0;
            try {
                to.getOutputStream().write(bytes, 0, count);
                if (isDiscarding && forwardsClose) {
                    to.shutdownOutput();
                }
            } catch (IOException receiverIsGone) {
                // The opposite pipe reads from the same socket, and tells the sender.
                isDiscarding = true;
            }
        }
    }
}
