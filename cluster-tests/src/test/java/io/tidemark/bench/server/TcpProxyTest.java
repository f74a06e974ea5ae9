package io.tidemark.bench.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.bench.server.TcpProxy.Side;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TcpProxyTest {
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int SILENCE_MILLIS = 100;

    private TcpProxy proxy;
    private Socket client;
    private Socket server;

    @BeforeEach
    void connect() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = Cluster.freePorts(1)[0];
            proxy = new TcpProxy(port, listener.getLocalPort());
            client = new Socket(InetAddress.getLoopbackAddress(), port);
            server = listener.accept();
        }
        assertPasses(client, server);
    }

    @AfterEach
    void close() throws IOException {
        proxy.close();
        client.close();
        server.close();
    }

    @Test
    void stallHoldsOneDirectionUntilItIsHealed() throws IOException {
        proxy.stall(Side.SERVER);
        client.getOutputStream().write(1);

        assertPasses(server, client);
        assertSilent(server);
        proxy.heal();
        assertThat(read(server)).isEqualTo(1);
    }

    @Test
    void halfCloseEndsOneDirectionAtTheGivenByte() throws IOException {
        proxy.halfClose(Side.SERVER, 2);
        client.getOutputStream().write(new byte[] {1, 2, 3});

        assertThat(server.getInputStream().readAllBytes()).containsExactly(1, 2);
        assertPasses(server, client);
    }

    @Test
    void halfOpenTellsOnlyOneSide() throws IOException {
        proxy.halfOpen(Side.CLIENT);
        client.getOutputStream().write(1);

        assertThat(read(server)).isEqualTo(-1);
        assertSilent(client);
    }

    @Test
    void delayLengthensTheRoundTrip() throws IOException {
        Duration delay = Duration.ofMillis(50);
        proxy.delay(delay);
        long beganAtNanos = System.nanoTime();

        assertPasses(client, server);
        assertPasses(server, client);

        assertThat(Duration.ofNanos(System.nanoTime() - beganAtNanos)).isGreaterThanOrEqualTo(delay);
    }

    private static int read(Socket socket) throws IOException {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket.getInputStream().read();
    }

    private static void assertPasses(Socket from, Socket to) throws IOException {
        from.getOutputStream().write(7);
        assertThat(read(to)).isEqualTo(7);
    }

    private static void assertSilent(Socket socket) throws IOException {
        socket.setSoTimeout(SILENCE_MILLIS);
        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
    }
}
