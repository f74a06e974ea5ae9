package io.tidemark.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.gateway.access.AuthConfig;
import io.tidemark.gateway.access.Authenticator;
import io.tidemark.gateway.access.ConfigAuthenticator;
import io.tidemark.gateway.access.PasswordChecks;
import io.tidemark.gateway.access.User;
import io.tidemark.node.Program;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.monitor.Monitoring.Result;
import io.tidemark.node.process.StartException;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The monitoring HTTP server: paths under a base path as in nats-server, authentication and error responses. */
class MonitoringTest {
    private static final NodeConfig.Listen ANY_PORT = new NodeConfig.Listen("127.0.0.1", -1);

    private final AtomicInteger busy = new AtomicInteger();
    private final CompletableFuture<Result> busyPage = new CompletableFuture<>();
    private final MonitoringExecutor threads = new MonitoringExecutor();
    private final Monitoring monitoring = new Monitoring(ANY_PORT, "x", threads, null, readers(AuthConfig.OPEN));

    MonitoringTest() {
        monitoring.add("/", query -> new Result(200, "text/html", Bytes.utf8("index")));
        monitoring.add("/varz", query -> Result.json(Bytes.utf8("{}")));
        monitoring.add("/failz", query -> {
            throw new IllegalStateException("why");
        });
        monitoring.add("/healthz", query -> Result.json(Bytes.utf8("ok")));
        monitoring.add("/busyz", query -> {
            busy.incrementAndGet();
            return busyPage.join();
        });
        monitoring.start();
    }

    private static Authenticator readers(AuthConfig config) {
        return new ConfigAuthenticator(config, new PasswordChecks());
    }

    @AfterEach
    void close() {
        busyPage.complete(Result.json(Bytes.utf8("{}")));
        monitoring.close();
        threads.close();
    }

    @ParameterizedTest
    @CsvSource({
        "/x, 200, index",
        "/x/varz, 200, {}",
        "/x/failz, 500, why",
        "/, 404, 404 page not found",
        "/varz, 404, 404 page not found",
        "/x/, 404, 404 page not found",
        "/xvarz, 404, 404 page not found",
    })
    void endpointsAreServedUnderTheBasePath(String path, int status, String body) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + monitoring.port() + path);
        HttpResponse<String> answer = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());

        assertThat(answer.statusCode()).isEqualTo(status);
        assertThat(answer.body().strip()).isEqualTo(body);
        assertThat(monitoring.requestCounts())
                .isEqualTo(status == 404 ? Map.of() : Map.of(path.equals("/x") ? "/" : path.substring(2), 1L));
    }

    private String get(String target, String headers) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), monitoring.port())) {
            socket.setSoTimeout((int) Program.TIMEOUT.toMillis());
            socket.getOutputStream()
                    .write(("GET " + target + " HTTP/1.1\r\n" + headers + "\r\n").getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void doubledSlashesAndLargeCookiesAreAccepted() throws IOException {
        assertThat(get("//x//varz", "Cookie: " + "c".repeat(20_000) + "\r\n"))
                .startsWith("HTTP/1.1 200")
                .endsWith("{}");
        assertThat(get("/x/varz?a=%zz", "")).startsWith("HTTP/1.1 400").contains("invalid URL escape");
    }

    @Test
    void incompleteRequestsDoNotBlockOthers() throws IOException {
        List<Socket> slow = new ArrayList<>();
        try {
            for (int i = 0; i < 20; i++) {
                slow.add(new Socket(InetAddress.getLoopbackAddress(), monitoring.port()));
                slow.get(i).getOutputStream().write("GET /x/healthz HT".getBytes(StandardCharsets.UTF_8));
            }

            assertThat(get("/x/healthz", "")).endsWith("ok");
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }
    }

    @Test
    void endpointsMayRequireAPasswordOrAToken() throws IOException {
        monitoring.reload(null, readers(AuthConfig.of(Map.of("u", new AuthConfig.Login("p", User.of("u", "$G"))))));

        assertThat(get("/x/varz", "")).startsWith("HTTP/1.1 401").contains("WWW-Authenticate: Basic");
        assertThat(get("/x/varz", "Authorization: Basic dTo=\r\n"))
                .as("the name alone")
                .startsWith("HTTP/1.1 401");
        assertThat(get("/x/varz", "Authorization: Basic dTpw\r\n")).startsWith("HTTP/1.1 200");
        assertThat(get("/x/healthz?js-server-only=true", "")).endsWith("{\"status\":\"ok\"}");
        assertThat(get("/x/healthz?account=A", "")).startsWith("HTTP/1.1 401");

        monitoring.reload(null, readers(new AuthConfig(Map.of(), Map.of(), "t", "", "$SYS", false, Map.of())));

        assertThat(get("/x/varz", "Authorization: Bearer u\r\n")).startsWith("HTTP/1.1 401");
        assertThat(get("/x/varz", "Authorization: Bearer t\r\n")).startsWith("HTTP/1.1 200");
    }

    @Test
    void aPortInUseIsReported() {
        NodeConfig.Listen taken = new NodeConfig.Listen("127.0.0.1", monitoring.port());

        assertThatThrownBy(() -> new Monitoring(taken, "", threads, null, readers(AuthConfig.OPEN)))
                .isInstanceOf(StartException.class)
                .hasMessageStartingWith("Can't start monitoring: can't listen to the monitor port: ");
    }

    @Test
    void healthIsAnsweredWhileOtherEndpointsHang() {
        HttpClient http = HttpClient.newHttpClient();
        Function<String, CompletableFuture<String>> get = page -> http.sendAsync(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + monitoring.port() + "/x/" + page))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::body);
        List<CompletableFuture<String>> hanging =
                Stream.generate(() -> get.apply("busyz")).limit(4).toList();
        await().atMost(Program.TIMEOUT).until(() -> busy.get() >= 2);

        assertThat(get.apply("healthz"))
                .succeedsWithin(Program.TIMEOUT)
                .asString()
                .startsWith("ok");
        assertThat(hanging).noneMatch(CompletableFuture::isDone);
    }
}
