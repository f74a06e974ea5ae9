package io.tidemark.gateway.subject.latency;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.wire.RandomName;
import io.tidemark.storage.Bytes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The measurement of one request, from the moment at which it crosses into the exporting account. Any thread. */
public final class LatencyMetric {
    private static final int ID_LENGTH = 22;

    private final ClientInfo requestor;
    private final Map<String, List<String>> traceHeaders;
    private final long beganAtNanos = System.nanoTime();
    private volatile @Nullable Response response;

    /** How a request ended. */
    public enum Status {
        ANSWERED(200, ""),
        NO_REPLY_SUBJECT(400, "Bad Request"),
        ABANDONED(408, "Request Timeout"),
        NO_RESPONDERS(503, "Service Unavailable"),
        TIMED_OUT(504, "Service Timeout");

        private final int code;
        private final String description;

        Status(int code, String description) {
            this.code = code;
            this.description = description;
        }
    }

    /**
     * The measurement on the responder's node.
     *
     * @param waitedNanos from the request's arrival on that node to the response's
     */
    public record Response(JsonObject responder, long waitedNanos) {
        public static Bytes encode(ClientInfo responder, long waitedNanos) {
            return Json.object(
                    json -> json.object("responder", responder::write).number("waited", waitedNanos));
        }

        public static Response decode(Bytes encoded) {
            JsonObject json = JsonObject.read(encoded.toArray())
                    .orElseThrow(() -> new IllegalArgumentException("a latency report is no JSON object"));
            return new Response(json.object("responder"), json.number("waited", 0));
        }
    }

    public LatencyMetric(ClientInfo requestor, Map<String, List<String>> traceHeaders) {
        this.requestor = requestor;
        this.traceHeaders = traceHeaders;
    }

    public long elapsedNanos() {
        return System.nanoTime() - beganAtNanos;
    }

    public void responded(Response measured) {
        response = measured;
    }

    /** The metric of a request that ends now. */
    public Bytes encode(Status status) {
        Response measured = status == Status.ANSWERED ? response : null;
        long elapsedNanos = elapsedNanos();
        long nowNanos = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
        return Json.object(json -> {
            json.text("type", "io.nats.server.metric.v1.service_latency")
                    .text("id", RandomName.of(ID_LENGTH))
                    .time("timestamp", nowNanos)
                    .number("status", status.code)
                    .textIfAny("description", status.description)
                    .object("requestor", requestor::write);
            if (measured != null) {
                json.copy("responder", measured.responder);
            }
            if (!traceHeaders.isEmpty()) {
                json.object("header", all -> traceHeaders.forEach(all::texts));
            }
            json.time("start", nowNanos - elapsedNanos - requestor.rttNanos());
            if (status == Status.ANSWERED) {
                // A stream or the JetStream API responds without a connection.
                writeTimes(
                        json, measured == null ? new Response(JsonObject.EMPTY, elapsedNanos) : measured, elapsedNanos);
            } else {
                json.number("service", 0).number("system", 0).number("total", 0);
            }
        });
    }

    /** Round-trip times are estimates, so a difference may be negative. */
    private void writeTimes(Json json, Response measured, long elapsedNanos) {
        json.number("service", Math.max(0, measured.waitedNanos - measured.responder.number("rtt", 0)))
                .number("system", Math.max(0, elapsedNanos - measured.waitedNanos))
                .number("total", elapsedNanos + requestor.rttNanos());
    }
}
