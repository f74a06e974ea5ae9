package io.tidemark.raft.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.tidemark.raft.ClusterSecret;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.proto.Introduction;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a link to a socket that only listens. */
class PeerLinkTest {
    private static final HandshakeListener NAMELESS = receiver -> Introduction.getDefaultInstance();

    private static final long TIMEOUT_SECONDS = 60;

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoop loop = loops.next();
    private final ExecutorService blockingExecutor = Executors.newSingleThreadExecutor();
    private final BlockingQueue<String> failures = new LinkedBlockingQueue<>();
    private final ClusterSecret secret = ClusterSecret.of("c", List.of(ClusterSecret.Credentials.NONE));
    private ServerSocket server;

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        server.setSoTimeout((int) TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
    }

    @AfterEach
    void close() throws IOException {
        server.close();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        blockingExecutor.shutdownNow();
    }

    private PeerLink link(String address) {
        TransportConfig config = new TransportConfig(
                new PeerId("a", "00000001"),
                "127.0.0.1",
                0,
                secret,
                null,
                group -> true,
                blockingExecutor,
                group -> {},
                NAMELESS,
                Timing.NONE);
        Bootstrap bootstrap = new Bootstrap().channel(NioSocketChannel.class).disableResolver();
        return new PeerLink(RaftPeerId.valueOf("b~00000001"), address, loop, bootstrap, config);
    }

    /** Performs the other node's side of the handshake. */
    private DataInputStream greet(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        OutputStream out = socket.getOutputStream();
        Handshake.Accepting node = new Handshake.Accepting(secret, NAMELESS, frame -> {
            byte[] bytes = new byte[frame.readableBytes()];
            frame.readBytes(bytes).release();
            try {
                out.write(bytes);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        assertThat(node.take(FrameKind.HELLO, payload(in))).isFalse();
        assertThat(node.take(FrameKind.PROOF, payload(in))).isTrue();
        return in;
    }

    private static byte[] payload(DataInputStream in) throws IOException {
        byte[] payload = new byte[in.readInt()];
        in.readByte();
        in.readLong();
        in.readFully(payload);
        return payload;
    }

    private void send(PeerLink link, long term) {
        link.send(FrameKind.VOTE, TermIndexProto.newBuilder().setTerm(term).build(), new PeerLink.Answer() {
            @Override
            public void arrived(byte[] payload) {
                throw new IllegalStateException("nobody answers");
            }

            @Override
            public void failed(String reason) {
                failures.add(reason);
            }
        });
    }

    private static long term(DataInputStream in) throws IOException {
        return TermIndexProto.parseFrom(payload(in)).getTerm();
    }

    /**
     * Entries that a leader reads from disk are sent from the blocking executor, and later ones from the event loop.
     */
    @Test
    void framesArriveInTheOrderInWhichTheyWereSent() throws Exception {
        PeerLink link = link("127.0.0.1:" + server.getLocalPort());
        send(link, 1);
        try (Socket socket = server.accept()) {
            DataInputStream in = greet(socket);
            assertThat(term(in)).isEqualTo(1);
            payload(in); // Each new connection asks for the other node's clock.

            loop.submit(() -> {
                        CompletableFuture.runAsync(() -> send(link, 2), blockingExecutor)
                                .join();
                        send(link, 3);
                    })
                    .sync();

            assertThat(List.of(term(in), term(in))).containsExactly(2L, 3L);
        }
    }

    @Test
    void pendingRequestsFailWhenTheConnectionCloses() throws Exception {
        PeerLink link = link("127.0.0.1:" + server.getLocalPort());
        send(link, 1);
        server.accept().close();

        assertThat(failures.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isNotNull();
    }

    @Test
    void anUnparsableAddressFailsTheWaitingRequests() throws Exception {
        PeerLink link = link("nowhere");
        send(link, 1);
        assertThat(failures.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS)).contains("nowhere");

        link.address("127.0.0.1:" + server.getLocalPort());
        send(link, 2);

        try (Socket socket = server.accept()) {
            DataInputStream in = greet(socket);
            assertThat(term(in)).isEqualTo(2);
        }
    }
}
