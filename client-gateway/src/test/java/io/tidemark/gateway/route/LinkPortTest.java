package io.tidemark.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.tidemark.raft.ClusterSecret;
import io.tidemark.raft.ClusterSecret.Credentials;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LinkPortTest {
    private static final Credentials OLD = new Credentials("a", "old");
    private static final Credentials NEW = new Credentials("a", "new");

    private final List<LinkPort> ports = new ArrayList<>();
    private final BlockingQueue<String> accepted = new LinkedBlockingQueue<>();

    @AfterEach
    void stop() {
        ports.forEach(LinkPort::close);
    }

    private LinkPort port(Credentials... credentials) {
        LinkPort port = new LinkPort(new RouteConfig(
                "c", "127.0.0.1", -1, List.of(), ClusterSecret.of("c", List.of(credentials)), null, false));
        ports.add(port);
        return port;
    }

    /** Records the received frames as "name size". */
    private static class Collecting implements LinkStream.Handler {
        private final String name;
        private final BlockingQueue<String> heard;

        Collecting(String name, BlockingQueue<String> heard) {
            this.name = name;
            this.heard = heard;
        }

        @Override
        public void frame(Bytes frame) {
            heard.add(name + " " + frame.size());
        }

        @Override
        public void writable() {}

        @Override
        public void closed(String cause) {
            heard.add(name + " closed");
        }
    }

    private static LinkStream dialled(LinkPort from, int listening, LinkStream.Handler end) throws Exception {
        CompletableFuture<LinkStream> dialled = new CompletableFuture<>();
        from.dial(
                "127.0.0.1:" + listening,
                line -> {
                    dialled.complete(line);
                    return end;
                },
                dialled::completeExceptionally);
        return dialled.get(60, TimeUnit.SECONDS);
    }

    private String next() throws InterruptedException {
        return String.valueOf(accepted.poll(60, TimeUnit.SECONDS));
    }

    @Test
    void framesOfAllSizesArriveIfTheNodesShareASecret() throws Exception {
        int listening = port(OLD, NEW).listen(line -> new Collecting("a", accepted));

        LinkStream line = dialled(port(NEW), listening, new Collecting("b", accepted));
        line.execute(() -> {
            for (int size : new int[] {0, 1, 3_000_000, 5}) {
                line.write(Bytes.wrap(new byte[size]));
            }
        });
        assertThat(List.of(next(), next(), next(), next())).containsExactly("a 0", "a 1", "a 3000000", "a 5");
        line.close();
        assertThat(List.of(next(), next())).containsExactlyInAnyOrder("a closed", "b closed");
    }

    /** The sending node is alive, so the link must not be dropped while a response arrives over a slow connection. */
    @Test
    void aLargeFrameIsASignOfLifeBeforeAllOfItHasCome() throws Exception {
        int listening = port(OLD).listen(line -> new Collecting("a", accepted) {
            @Override
            public void frame(Bytes frame) {
                line.write(Bytes.wrap(new byte[3_000_000]));
            }
        });
        AtomicInteger signs = new AtomicInteger();
        LinkStream line = dialled(port(OLD), listening, new Collecting("b", accepted) {
            @Override
            public void arriving() {
                signs.incrementAndGet();
            }

            @Override
            public void frame(Bytes frame) {
                accepted.add(frame.size() + (signs.get() > 1 ? " announced" : " at once"));
            }
        });

        line.execute(() -> line.write(Bytes.wrap(new byte[1])));

        assertThat(next()).isEqualTo("3000000 announced");
    }

    @Test
    void aFrameThatCantBeHandledClosesTheStreamOnBothSides() throws Exception {
        int listening = port(OLD).listen(line -> new Collecting("a", accepted) {
            @Override
            public void frame(Bytes frame) {
                throw new IllegalArgumentException("unknown kind of item");
            }
        });

        LinkStream line = dialled(port(OLD), listening, new Collecting("b", accepted));
        line.execute(() -> line.write(Bytes.wrap(new byte[1])));

        assertThat(List.of(next(), next())).containsExactlyInAnyOrder("a closed", "b closed");
    }

    @Test
    void anAbandonedAttemptLeaksNothing() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            silent.setSoTimeout(60_000);
            CompletableFuture<Throwable> failed = new CompletableFuture<>();
            LinkStream attempt = port(OLD)
                    .dial(
                            "127.0.0.1:" + silent.getLocalPort(),
                            line -> new Collecting("b", accepted),
                            failed::complete);
            try (Socket socket = silent.accept()) {
                socket.setSoTimeout(60_000);

                attempt.close();

                assertThat(failed.get(60, TimeUnit.SECONDS)).isNotNull();
                assertThatCode(() -> socket.getInputStream().readAllBytes())
                        .as("reads to the end")
                        .doesNotThrowAnyException();
            }
        }
        assertThat(accepted).isEmpty();
    }

    @Test
    void unauthenticatedNodesAreRefused() throws Exception {
        int listening = port(OLD).listen(line -> new Collecting("a", accepted));
        CompletableFuture<Throwable> refused = new CompletableFuture<>();

        port(NEW).dial("127.0.0.1:" + listening, line -> new Collecting("b", accepted), refused::complete);

        assertThat(refused.get(60, TimeUnit.SECONDS)).isInstanceOf(LinkAuthentication.WrongSecretException.class);
        assertThat(accepted).isEmpty();
    }

    @Test
    void aPeerWithAnotherProtocolIsDisconnected() throws IOException {
        int listening = port(OLD).listen(line -> new Collecting("a", accepted));

        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), listening)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThatCode(() -> socket.getInputStream().readAllBytes())
                    .as("reads to the end")
                    .doesNotThrowAnyException();
        }
        assertThat(accepted).isEmpty();
    }

    /** The name is in brackets so that no DNS server is queried. */
    @Test
    void aHostNameThatIsInvalidInAUriIsStillLookedUp() throws Exception {
        CompletableFuture<Throwable> failed = new CompletableFuture<>();

        port(OLD).dial("[nats_1]:6222", line -> new Collecting("b", accepted), failed::complete);

        assertThat(failed.get(60, TimeUnit.SECONDS)).hasMessageContaining("nats_1");
    }
}
