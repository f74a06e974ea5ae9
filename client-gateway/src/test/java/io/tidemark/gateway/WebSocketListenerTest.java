package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.gateway.access.AuthConfig;
import io.tidemark.gateway.access.AuthConfig.Login;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.listener.WebSocketSettings;
import io.tidemark.gateway.listener.WebSocketSettings.Cookies;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WebSocketListenerTest {
    private static final Cookies COOKIES = new Cookies("u", "p", "t", "j");

    @RegisterExtension
    final OpenGateway gateway = new OpenGateway();

    private void start(boolean sameOrigin, List<String> origins, AuthConfig auth) {
        WebSocketSettings settings = new WebSocketSettings(
                true, sameOrigin, origins, COOKIES, Map.of("X-Served-By", "here"), Duration.ofSeconds(30), null);
        gateway.restart(new ListenerConfig("127.0.0.1", -1, null, false, settings), auth);
    }

    private Client connect(String... headers) {
        WebSocket.Builder builder = HttpClient.newHttpClient().newWebSocketBuilder();
        for (int i = 0; i < headers.length; i += 2) {
            builder.header(headers[i], headers[i + 1]);
        }
        Client client = new Client();
        client.socket = builder.buildAsync(URI.create("ws://127.0.0.1:" + gateway.port()), client)
                .join();
        return client;
    }

    @Test
    void framesCarryTheProtocol() throws InterruptedException {
        start(false, List.of(), AuthConfig.OPEN);
        Client client = connect();

        assertThat(client.until("\r\n")).startsWith("INFO {").contains("\"port\":" + gateway.port());
        client.send("CONNECT {\"verbose\":fa");
        client.send("lse}\r\nSUB a 1\r\nPUB a 2\r\nhi\r\nPING\r\n");

        assertThat(client.until("PONG\r\n")).isEqualTo("MSG a 1 2\r\nhi\r\nPONG\r\n");
    }

    @Test
    void credentialsMayComeInCookies() throws InterruptedException {
        start(false, List.of(), AuthConfig.of(Map.of("alice", new Login("secret", User.of("alice", "A")))));

        Client known = connect("Cookie", "u=alice; p=secret");
        known.until("\r\n");
        known.send("CONNECT {\"verbose\":false}\r\nPING\r\n");
        assertThat(known.until("PONG\r\n")).isEqualTo("PONG\r\n");

        Client stranger = connect("Cookie", "u=alice; p=wrong");
        stranger.until("\r\n");
        stranger.send("CONNECT {\"verbose\":false}\r\nPING\r\n");
        assertThat(stranger.until("\r\n")).isEqualTo("-ERR 'Authorization Violation'\r\n");
    }

    @Test
    void otherOriginsMayBeRefused() {
        start(true, List.of(), AuthConfig.OPEN);

        assertThat(connect("Origin", "http://127.0.0.1:" + gateway.port()).socket)
                .isNotNull();
        assertThatThrownBy(() -> connect("Origin", "http://elsewhere.example"))
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        WebSocketHandshakeException.class,
                        refused ->
                                assertThat(refused.getResponse().statusCode()).isEqualTo(403));
    }

    @Test
    void allowedOriginsMayBeListed() {
        start(false, List.of("https://app.example"), AuthConfig.OPEN);

        assertThat(connect("Origin", "https://app.example").socket).isNotNull();
        assertThat(connect().socket).isNotNull();
        assertThatThrownBy(() -> connect("Origin", "http://app.example")).isInstanceOf(CompletionException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "my_nats:80, http://my_nats, dGlkZW1hcmsgc2l4dGVlbg==, 13, 101 Switching Protocols",
        "no host, http://my_nats, dGlkZW1hcmsgc2l4dGVlbg==, 13, 403 Forbidden",
        "here, http://here, dGlkZW1hcmsgc2l4dGVlbg==, 8, 400 Bad Request",
        "here, http://here, short, 13, 400 Bad Request"
    })
    void anUpgradesHeadersAreValidated(String host, String origin, String key, int version, String status)
            throws IOException {
        start(true, List.of(), AuthConfig.OPEN);
        RawClient client = gateway.silent();

        client.send("GET / HTTP/1.1\r\nHost: %s\r\nOrigin: %s\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                        .formatted(host, origin)
                + "Sec-WebSocket-Key: %s\r\nSec-WebSocket-Version: %d\r\n\r\n".formatted(key, version));

        assertThat(client.line()).isEqualTo("HTTP/1.1 " + status + "\r\n");
        if (status.startsWith("4")) {
            assertThat(client.rest()).contains("sec-websocket-version: 13\r\n").endsWith(status.substring(4) + "\n");
        }
    }

    /** Collects everything that it receives. */
    private static final class Client implements WebSocket.Listener {
        private final BlockingQueue<String> frames = new LinkedBlockingQueue<>();
        private @Nullable WebSocket socket;

        @Override
        public @Nullable CompletionStage<?> onBinary(WebSocket from, ByteBuffer data, boolean last) {
            frames.add(StandardCharsets.UTF_8.decode(data).toString());
            from.request(1);
            return null;
        }

        void send(String text) {
            java.util.Objects.requireNonNull(socket)
                    .sendBinary(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), true)
                    .join();
        }

        /** Waits for the given text and returns everything received up to it. */
        String until(String end) throws InterruptedException {
            StringBuilder text = new StringBuilder();
            while (!text.toString().endsWith(end)) {
                String frame = frames.poll(1, TimeUnit.MINUTES);
                assertThat(frame).as("after " + text).isNotNull();
                text.append(frame);
            }
            return text.toString();
        }
    }
}
