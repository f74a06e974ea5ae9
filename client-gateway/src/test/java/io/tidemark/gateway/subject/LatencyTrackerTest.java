package io.tidemark.gateway.subject;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.interest.InternalService;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.gateway.subject.interest.SubjectImport;
import io.tidemark.gateway.subject.latency.ClientInfo;
import io.tidemark.gateway.subject.latency.LatencySettings;
import io.tidemark.gateway.wire.NatsHeaders;
import io.tidemark.storage.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The fields of the metric are compared with nats-server's by {@code cluster-tests/differential/latency}. */
class LatencyTrackerTest {
    private static final long RTT_NANOS = 1000;

    private int drawn;
    private final SubjectRouter router =
            new SubjectRouter(new StreamSubjects(), new HeapBudget(1 << 30).subscriptions(), bound -> drawn++ % bound);
    private final List<JsonObject> metrics = new ArrayList<>();
    private final List<Message> requests = new ArrayList<>();

    private record Client(String account) implements Publisher {
        @Override
        public ClientInfo clientInfo() {
            return new ClientInfo(account, RTT_NANOS, json -> json.text("user", "somebody"));
        }

        @Override
        public void store(RouteCache cache, List<StreamTarget> streams, Message message) {
            throw new AssertionError("there are no streams");
        }

        @Override
        public boolean ask(InternalService service, String of, Message request) {
            return false;
        }
    }

    @BeforeEach
    void subscribe() {
        new InternalSubscriber(router, requests::add).subscribe("A", "ask");
        new InternalSubscriber(
                        router,
                        metric -> metrics.add(
                                JsonObject.read(metric.payload().toArray()).orElseThrow()))
                .subscribe("A", "metrics");
        track("B", "ask", "A", new LatencySettings(100, "metrics"));
    }

    private void track(String importer, String subject, String exporter, @Nullable LatencySettings latency) {
        SubjectImport service = new SubjectImport(
                exporter,
                SubjectImport.mapper(subject, subject),
                new SubjectImport.Answers(false, Duration.ofHours(1), latency, false));
        router.imports(
                importer,
                new AccountImports(List.of(new AccountImports.ImportRoute(importer, subject, service)), Map.of()));
    }

    private void publish(String account, String subject, String reply) {
        publish(account, new Message(subject, reply, Bytes.EMPTY, Bytes.EMPTY));
    }

    private void publish(String account, Message message) {
        router.publish(router.cacheFor(account), message, new Client(account));
    }

    private List<Long> statuses() {
        return metrics.stream().map(metric -> metric.number("status", 0)).toList();
    }

    @Test
    void thePercentageOfRequestsIsSampled() {
        track("B", "ask", "A", new LatencySettings(25, "metrics"));
        for (int i = 0; i < 200; i++) {
            publish("B", "ask", "inbox");
            publish("A", requests.get(i).reply(), "");
        }

        assertThat(statuses()).hasSize(50).containsOnly(200L);
    }

    @Test
    void aRequestHasOneMetricAndOnlyTheExporterAnswersIt() {
        Runnable unsubscribe = new InternalSubscriber(router, response -> {}).subscribe("B", "inbox");
        publish("B", "ask", "inbox");
        publish("B", requests.get(0).reply(), "");
        assertThat(metrics).isEmpty();

        publish("A", requests.get(0).reply(), "");
        publish("A", requests.get(0).reply(), "");
        unsubscribe.run();

        assertThat(statuses()).containsExactly(200L);
        JsonObject metric = metrics.get(0);
        assertThat(metric.object("requestor").names()).containsExactly("acc", "rtt");
        assertThat(metric.object("responder").text("acc")).isEqualTo("A");
        assertThat(metric.number("total", 0))
                .isEqualTo(metric.number("service", 0) + metric.number("system", 0) + 2 * RTT_NANOS);
    }

    @Test
    void aRequestIsAbandonedWithTheLastSubscriptionToItsInbox() {
        InternalSubscriber requestor = new InternalSubscriber(router, response -> {});
        Runnable wildcard = requestor.subscribe("B", "inbox.*");
        publish("B", "ask", "inbox.1");
        requestor.subscribe("B", "inbox.1").run();
        assertThat(metrics).isEmpty();

        wildcard.run();

        assertThat(statuses()).containsExactly(408L);
    }

    @Test
    void aRequestInFlightIsMeasuredAlthoughTrackingIsTurnedOff() {
        publish("B", "ask", "inbox");
        track("B", "ask", "A", null);
        publish("B", "ask", "inbox");
        requests.forEach(request -> publish("A", request.reply(), ""));

        assertThat(statuses()).containsExactly(200L);
    }

    @Test
    void metricsThatAreRequestsToTrackedServicesCauseNoLoop() {
        track("A", "metrics", "B", new LatencySettings(100, "ask"));

        publish("B", "ask", "");

        assertThat(statuses()).containsExactly(400L);
    }

    @Test
    void samplingPausesWhileUnansweredRequestsHoldTooMuchMemory() {
        track("B", "ask", "A", new LatencySettings(0, "metrics"));
        Message large = new Message(
                "ask",
                "inbox",
                NatsHeaders.append(Bytes.EMPTY, "b3", "1".repeat(LatencyTracker.MAX_BYTES / 16)),
                Bytes.EMPTY);
        for (int i = 0; i < 20; i++) {
            publish("B", large);
        }
        requests.forEach(request -> publish("A", request.reply(), ""));
        assertThat(statuses()).hasSize(16);

        publish("B", large);
        publish("A", requests.get(20).reply(), "");

        assertThat(statuses()).hasSize(17);
    }
}
