package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.node.Monitoring.Answer;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.storage.Bytes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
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

/** Paths below a base path, as nats-server has them, and what a page's failure looks like. */
class MonitoringTest {
    private static final NodeConfig.Listen ANY_PORT = new NodeConfig.Listen("127.0.0.1", -1);

    private final AtomicInteger busy = new AtomicInteger();
    private final CompletableFuture<Answer> busyPage = new CompletableFuture<>();
    private final PageThreads threads = new PageThreads();
    private final Monitoring monitoring = new Monitoring(ANY_PORT, "x", threads, null);

    MonitoringTest() {
        monitoring.add("/", query -> new Answer(200, "text/html", Bytes.utf8("index")));
        monitoring.add("/varz", query -> Answer.json(Bytes.utf8("{}")));
        monitoring.add("/failz", query -> {
            throw new IllegalStateException("why");
        });
        monitoring.add("/healthz", query -> Answer.json(Bytes.utf8("ok")));
        monitoring.add("/busyz", query -> {
            busy.incrementAndGet();
            return busyPage.join();
        });
        monitoring.start();
    }

    @AfterEach
    void close() {
        busyPage.complete(Answer.json(Bytes.utf8("{}")));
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
    void pagesStandBelowTheBasePath(String path, int status, String body) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + monitoring.port() + path);
        HttpResponse<String> answer = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());

        assertThat(answer.statusCode()).isEqualTo(status);
        assertThat(answer.body().strip()).isEqualTo(body);
        assertThat(monitoring.requestCounts())
                .isEqualTo(status == 404 ? Map.of() : Map.of(path.equals("/x") ? "/" : path.substring(2), 1L));
    }

    @Test
    void aPortInUseIsNamed() {
        NodeConfig.Listen taken = new NodeConfig.Listen("127.0.0.1", monitoring.port());

        assertThatThrownBy(() -> new Monitoring(taken, "", threads, null))
                .isInstanceOf(StartException.class)
                .hasMessageStartingWith("Can't start monitoring: can't listen to the monitor port: ");
    }

    @Test
    void healthIsAnsweredWhileOtherPagesHang() {
        HttpClient http = HttpClient.newHttpClient();
        Function<String, CompletableFuture<String>> get = page -> http.sendAsync(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + monitoring.port() + "/x/" + page))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::body);
        List<CompletableFuture<String>> hanging =
                Stream.generate(() -> get.apply("busyz")).limit(4).toList();
        await().atMost(Program.PATIENCE).until(() -> busy.get() >= 2);

        assertThat(get.apply("healthz"))
                .succeedsWithin(Program.PATIENCE)
                .asString()
                .startsWith("ok");
        assertThat(hanging).noneMatch(CompletableFuture::isDone);
    }
}
