package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.SubjectImport;
import io.tidemark.gateway.subject.latency.ClientInfo;
import io.tidemark.gateway.subject.latency.LatencyMetric;
import io.tidemark.gateway.subject.latency.LatencyMetric.Response;
import io.tidemark.gateway.subject.latency.LatencyMetric.Status;
import io.tidemark.gateway.subject.latency.LatencySettings;
import io.tidemark.storage.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures sampled requests to exported services. The requestor's node publishes one metric for each. The reply subject
 * marks such a request, so that the responder's node can send its own measurement ahead of the response. Any thread.
 */
public final class LatencyTracker {
    /** Ends the reply subject of a sampled request, as in nats-server. */
    static final String MARK = ".T";
    /** While the unanswered requests hold this much memory, no others are sampled. */
    static final int MAX_BYTES = 16 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(LatencyTracker.class);
    private static final int REQUEST_BYTES = 1024;
    private static final int HEADER_VALUE_BYTES = 200;
    private static final int MAX_ARRIVALS = MAX_BYTES / REQUEST_BYTES;
    private static final int MAX_REPLY_LENGTH = 64;

    private final SubjectRouter router;
    private final IntUnaryOperator random;
    private final Map<Key, Sample> unanswered = new ConcurrentHashMap<>();
    private final AtomicLong heldBytes = new AtomicLong();
    /** When the sampled requests of other nodes arrived; the oldest make room. Guarded by itself. */
    private final Map<Key, Long> arrivalNanos = new LinkedHashMap<>();

    private record Key(String exporter, String reply) {}

    /** A sampled request. The first status that completes {@code outcome} is published. */
    record Sample(LatencyMetric metric, CompletableFuture<Status> outcome) {}

    LatencyTracker(SubjectRouter router, IntUnaryOperator random) {
        this.router = router;
        this.random = random;
    }

    /** Whether this is the reply subject of a sampled request. Hot path. */
    static boolean isMarked(String subject) {
        return subject.endsWith(MARK)
                && subject.startsWith(ImportReplies.PREFIX)
                && subject.length() <= MAX_REPLY_LENGTH;
    }

    /** Like {@link #isMarked(String)}. */
    public static boolean isMarked(Bytes subject) {
        return !subject.isEmpty() && subject.at(subject.size() - 1) == MARK.charAt(1) && isMarked(subject.utf8());
    }

    /** Null unless the request is sampled. The server's own messages never are, so a metric can't cause another. */
    @Nullable
    Sample sample(String exporter, SubjectImport.Answers service, Message request, Publisher publisher) {
        LatencySettings settings = service.latency();
        if (settings == null
                || heldBytes.get() >= MAX_BYTES
                || !FastBatchReply.suffix(request.reply()).isEmpty()) {
            return null;
        }
        Map<String, List<String>> trace =
                settings.sample(request.headers(), random).orElse(null);
        ClientInfo client = trace == null ? null : publisher.clientInfo();
        if (trace == null || client == null) {
            return null;
        }
        long traceBytes = trace.isEmpty()
                ? 0
                : request.headers().size()
                        + HEADER_VALUE_BYTES
                                * trace.values().stream().mapToLong(List::size).sum();
        long bytes = traceBytes + REQUEST_BYTES + request.reply().length();
        heldBytes.addAndGet(bytes);
        Sample sample = new Sample(
                new LatencyMetric(service.sharesClient() ? client : client.withoutDetails(), trace),
                new CompletableFuture<>());
        sample.outcome
                .thenAccept(status -> {
                    heldBytes.addAndGet(-bytes);
                    router.send(
                            exporter, new Message(settings.subject(), "", Bytes.EMPTY, sample.metric.encode(status)));
                })
                .exceptionally(failure -> {
                    LOG.warn(
                            "can't publish a latency metric account={} subject={}",
                            exporter,
                            settings.subject(),
                            failure);
                    return null;
                });
        if (request.reply().isEmpty()) {
            sample.outcome.complete(Status.NO_REPLY_SUBJECT);
            return null;
        }
        sample.outcome.completeOnTimeout(Status.TIMED_OUT, service.within().toNanos(), TimeUnit.NANOSECONDS);
        return sample;
    }

    /** Awaits the response on the marked reply subject. */
    void awaitResponse(Sample sample, String exporter, String reply) {
        Key key = new Key(exporter, reply);
        unanswered.put(key, sample);
        sample.outcome.thenRun(() -> unanswered.remove(key));
    }

    /** Ends the measurement when the requestor's inbox has lost its last subscriber. */
    void watchInbox(Sample sample, AccountSubjects account, String inbox) {
        InterestView.Watch watch = account.watch(inbox, () -> {
            if (!router.match(account, inbox).isTaken()) {
                sample.outcome.complete(Status.ABANDONED);
            }
        });
        sample.outcome.thenRun(watch::close);
    }

    /** Notes that another node has sent a request with a marked reply subject. */
    void requestArrived(String exporter, String reply) {
        synchronized (arrivalNanos) {
            arrivalNanos.put(new Key(exporter, reply), System.nanoTime());
            if (arrivalNanos.size() > MAX_ARRIVALS) {
                arrivalNanos.remove(arrivalNanos.keySet().iterator().next());
            }
        }
    }

    /** Call before a response to a marked subject is delivered. The requestor's node is this one or in {@code nodes}. */
    void responding(String exporter, String reply, Publisher publisher, String[] nodes) {
        Key key = new Key(exporter, reply);
        Long arrivedAtNanos;
        synchronized (arrivalNanos) {
            arrivedAtNanos = arrivalNanos.remove(key);
        }
        ClientInfo responder = publisher.clientInfo();
        if (responder == null) {
            return;
        }
        Sample own = unanswered.get(key);
        if (own != null) {
            own.metric.responded(Response.decode(Response.encode(responder, own.metric.elapsedNanos())));
        } else if (arrivedAtNanos != null) {
            Message report =
                    new Message(reply, "", Bytes.EMPTY, Response.encode(responder, System.nanoTime() - arrivedAtNanos));
            for (String node : nodes) {
                // If the link refuses the report, the metric only lacks the responder.
                router.links().send(node, Delivery.latencyReport(exporter, report));
            }
        }
    }

    /** Takes the measurement of the responder's node. */
    void reported(Delivery report) {
        Sample sample = unanswered.get(new Key(report.account(), report.to()));
        if (sample != null) {
            sample.metric.responded(Response.decode(report.message().payload()));
        }
    }

    /** Call before the response is forwarded, after which the requestor may unsubscribe. */
    void answered(String exporter, String reply) {
        Sample sample = unanswered.get(new Key(exporter, reply));
        if (sample != null) {
            sample.outcome.complete(Status.ANSWERED);
        }
    }
}
