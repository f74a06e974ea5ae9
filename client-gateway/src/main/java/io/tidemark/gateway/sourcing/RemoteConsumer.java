package io.tidemark.gateway.sourcing;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.sourcing.RemoteApi.Response;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.ApiLevel;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.DeliverPolicy;
import io.tidemark.stream.model.config.ConsumerConfig.Start;
import io.tidemark.stream.model.config.SourcingConsumer;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.model.message.HeaderBlock;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Sets up the consumer that feeds a mirror or source from another server, in the best way that server supports:
 *
 * <ul>
 *   <li>From API level 4 on, the server turns a sourcing consumer of a work queue or interest stream into a durable one
 *       that flow control acks.
 *   <li>From level 5 on, it also refuses the request if the stream's identity is not the expected one.
 *   <li>An older server can't reset a consumer, so it gets a new one each time. That one has explicit acks if the stream is known to retain by acks, and is durable on an interest stream.
 * </ul>
 *
 * One call at a time.
 */
final class RemoteConsumer {
    private static final int SOURCING_LEVEL = 4;
    private static final int IDENTITY_LEVEL = 5;
    /** No stream has this identity, so a server that checks it creates nothing and names the right one. */
    private static final String NO_IDENTITY = "?";

    private static final Duration HEARTBEAT = Duration.ofSeconds(1);
    private static final Duration INACTIVE_THRESHOLD = Duration.ofSeconds(10);
    /** Lost messages are fetched through a new consumer, not redelivered. */
    private static final Duration ACK_WAIT = Duration.ofDays(1);

    private final RemoteApi api;
    private final SourcingConsumer consumer;
    private final StreamSource source;
    private final String deliverPrefix;

    /** The retention of a stream on an older server. */
    private volatile Retention retention = Retention.LIMITS;
    /** The name of the last consumer on the work queue of an older server; empty if there is none. */
    private volatile String previous = "";

    /** The result of {@link #open}. */
    sealed interface Outcome {}

    /** Nothing was set up, because the stream has this identity instead of the expected one. */
    record OtherStream(String identity) implements Outcome {}

    /**
     * The consumer delivers as soon as its subject has a subscriber.
     *
     * @param identity the stream's; empty if the server doesn't report it
     * @param start the requested start
     * @param nextSequence the actual start
     * @param isLegacy whether the server lacks sourcing consumers
     */
    record Ready(
            String identity,
            String deliverSubject,
            AckPolicy ackPolicy,
            Start start,
            long nextSequence,
            long pending,
            boolean isLegacy)
            implements Outcome {}

    private record Request(String name, String deliverSubject, Start start, AckPolicy ackPolicy, int level) {}

    RemoteConsumer(RemoteApi api, SourcingConsumer consumer) {
        this.api = api;
        this.consumer = consumer;
        source = consumer.source();
        String given = Objects.requireNonNull(source.external()).deliver();
        deliverPrefix = (given.isEmpty() ? "$JS" : given) + (consumer.isOfMirror() ? ".M." : ".S.");
    }

    /** @param identity of the stream that the position refers to; empty if unknown */
    CompletableFuture<Outcome> open(String identity, ResumePoint position) {
        StreamSource.SourceConsumer named = source.consumer();
        if (named != null) {
            return reset(named, position);
        }
        // Servers before 2.12 ignore the level and create the consumer, so the first request must be harmless.
        boolean isProbe = identity.isEmpty();
        Request request = isProbe
                ? request(uniqueName(), new Start(DeliverPolicy.NEW, 0, 0), AckPolicy.EXPLICIT, IDENTITY_LEVEL)
                : request(consumer.name(), position.start(), AckPolicy.NONE, IDENTITY_LEVEL);
        return create(request, isProbe ? NO_IDENTITY : identity).thenCompose(response -> {
            if (response.is(JetStreamApiError.CONSUMER_STREAM_IDENTITY_MISMATCH)) {
                String text = response.error();
                return CompletableFuture.completedFuture(
                        new OtherStream(checked(text.substring(text.lastIndexOf(' ') + 1))));
            }
            if (isUnsupported(response)) {
                return openWithoutIdentity(position);
            }
            Ready ready = ready(request, response);
            return isProbe ? openLegacy(position, request.name) : CompletableFuture.completedFuture(ready);
        });
    }

    private CompletableFuture<Outcome> openWithoutIdentity(ResumePoint position) {
        Request request = request(consumer.name(), position.start(), AckPolicy.NONE, SOURCING_LEVEL);
        return create(request, "")
                .thenCompose(response -> isUnsupported(response)
                        ? openLegacy(position, "")
                        : CompletableFuture.completedFuture(ready(request, response)));
    }

    /** @param probe the name of the consumer that the first request has created; empty if there is none */
    private CompletableFuture<Outcome> openLegacy(ResumePoint position, String probe) {
        return learnRetention().thenCompose(known -> switch (known) {
            case LIMITS -> createLegacy(uniqueName(), position.startWithLastCopied(), AckPolicy.NONE);
            case WORK_QUEUE ->
                CompletableFuture.allOf(deleteUnused(probe), deleteUnused(previous))
                        .thenCompose(deleted -> {
                            previous = uniqueName();
                            return createLegacy(previous, position.startWithUnacked(), AckPolicy.EXPLICIT);
                        });
            case INTEREST -> replaceDurable(position, probe);
        });
    }

    /** The old consumers are deleted last, because an interest stream drops the messages that no consumer needs. */
    private CompletableFuture<Outcome> replaceDurable(ResumePoint position, String probe) {
        return legacyDurables()
                .thenCompose(old -> createLegacy(uniqueName(), position.startWithUnacked(), AckPolicy.EXPLICIT)
                        .thenCompose(ready -> CompletableFuture.allOf(deleteUnused(probe), deleteAll(old))
                                .thenApply(deleted -> ready)));
    }

    private CompletableFuture<Outcome> createLegacy(String name, Start start, AckPolicy ackPolicy) {
        Request request = request(name, start, ackPolicy, 0);
        return create(request, "").thenApply(response -> ready(request, response));
    }

    /** Stream info need not be exported or permitted. If two requests get no response, the last known retention applies. */
    private CompletableFuture<Retention> learnRetention() {
        String operation = "STREAM.INFO." + source.name();
        return api.request(operation)
                .exceptionallyCompose(lost -> api.request(operation))
                .handle((info, unavailable) -> {
                    if (unavailable == null) {
                        retention = switch (info.orThrow().object("config").text("retention")) {
                            case "workqueue" -> Retention.WORK_QUEUE;
                            case "interest" -> Retention.INTEREST;
                            default -> Retention.LIMITS;
                        };
                    }
                    return retention;
                });
    }

    /** An unused ephemeral consumer keeps acked messages in the origin. If it can't be deleted, it expires. */
    private CompletableFuture<?> deleteUnused(String name) {
        return deleteAll(name.isEmpty() ? List.of() : List.of(name)).handle((deleted, unavailable) -> name);
    }

    private CompletableFuture<List<String>> legacyDurables() {
        return api.request("CONSUMER.NAMES." + source.name())
                .thenApply(response -> response.orThrow().texts("consumers").stream()
                        .filter(name -> name.startsWith(consumer.name() + "_"))
                        .toList());
    }

    /** Deletes the copy's durable consumers. If consumers can't be listed, none were created on an older server. */
    CompletableFuture<?> delete() {
        return deleteAll(List.of(consumer.name()))
                .thenCompose(deleted -> legacyDurables().exceptionally(unavailable -> List.of()))
                .thenCompose(this::deleteAll);
    }

    private CompletableFuture<Void> deleteAll(List<String> names) {
        return CompletableFuture.allOf(names.stream()
                .map(name -> api.request("CONSUMER.DELETE." + source.name() + "." + name)
                        .thenAccept(RemoteConsumer::checkDeleted))
                .toArray(CompletableFuture<?>[]::new));
    }

    private static void checkDeleted(Response response) {
        if (!response.is(JetStreamApiError.CONSUMER_NOT_FOUND) && !response.is(JetStreamApiError.STREAM_NOT_FOUND)) {
            response.orThrow();
        }
    }

    private CompletableFuture<Outcome> reset(StreamSource.SourceConsumer named, ResumePoint position) {
        Request request = new Request(
                named.name(), named.deliverSubject(), position.start(), AckPolicy.FLOW_CONTROL, SOURCING_LEVEL);
        return api.request(
                        "CONSUMER.RESET." + source.name() + "." + named.name(),
                        headers(request, NO_IDENTITY),
                        Bytes.EMPTY)
                .thenApply(response -> {
                    if (!acksByFlowControl(response.orThrow())) {
                        throw new IllegalStateException(
                                "consumer " + named.name() + " needs the ack policy flow_control");
                    }
                    return ready(request, response);
                });
    }

    private String uniqueName() {
        return consumer.name() + "_" + RemoteApi.uniqueToken();
    }

    /** Each consumer gets a new subject, so that late deliveries of an earlier one aren't taken for its own. */
    private Request request(String name, Start start, AckPolicy ackPolicy, int level) {
        return new Request(name, deliverPrefix + RemoteApi.uniqueToken(), start, ackPolicy, level);
    }

    /** A single filter is part of the subject, so that an export or a permission can be limited to it. */
    private CompletableFuture<Response> create(Request request, String identity) {
        List<String> subjects = source.subjects();
        String filter = subjects.size() == 1 ? "." + subjects.get(0) : "";
        String name = filter.isEmpty() && !isDurable(request) ? "" : "." + request.name;
        return api.request(
                "CONSUMER.CREATE." + source.name() + name + filter,
                headers(request, identity),
                Json.object(json ->
                        json.text("stream_name", source.name()).object("config", config -> write(config, request))));
    }

    private static Bytes headers(Request request, String identity) {
        Bytes level = request.level == 0
                ? Bytes.EMPTY
                : HeaderBlock.with(Bytes.EMPTY, ApiLevel.REQUIRED_HEADER, Integer.toString(request.level));
        return identity.isEmpty() ? level : HeaderBlock.with(level, StreamIdentity.HEADER, identity);
    }

    private void write(Json json, Request request) {
        List<String> subjects = source.subjects();
        json.text("name", request.name)
                .text("deliver_subject", request.deliverSubject)
                .text("deliver_policy", request.start.policy().name().toLowerCase(Locale.ROOT))
                .numberIfAny("opt_start_seq", request.start.sequence())
                .timeIfAny("opt_start_time", request.start.timeNanos())
                .text("ack_policy", request.ackPolicy.name().toLowerCase(Locale.ROOT))
                .number("ack_wait", ACK_WAIT.toNanos())
                .number("idle_heartbeat", HEARTBEAT.toNanos())
                .flag("flow_control", true)
                .flagIfAny("sourcing", request.level > 0)
                .textMapIfAny("metadata", consumer.metadata());
        if (isDurable(request)) {
            json.text("durable_name", request.name);
        } else {
            json.flag("direct", true).number("inactive_threshold", INACTIVE_THRESHOLD.toNanos());
        }
        if (subjects.size() == 1) {
            json.text("filter_subject", subjects.get(0));
        } else {
            json.textsIfAny("filter_subjects", subjects);
        }
    }

    private boolean isDurable(Request request) {
        return request.level == 0 && retention == Retention.INTEREST;
    }

    private static boolean isUnsupported(Response response) {
        return response.is(JetStreamApiError.REQUIRED_API_LEVEL) || response.is(JetStreamApiError.INVALID_JSON);
    }

    private static boolean acksByFlowControl(JsonObject info) {
        return info.object("config").text("ack_policy").equals("flow_control");
    }

    private Ready ready(Request request, Response response) {
        JsonObject info = response.orThrow();
        if (!info.hasObject("config")) {
            throw new IllegalStateException("the response from \"" + api.prefix() + "\" describes no consumer");
        }
        String identity = HeaderBlock.value(response.headers(), StreamIdentity.HEADER);
        return new Ready(
                identity == null ? "" : checked(identity),
                request.deliverSubject,
                acksByFlowControl(info) ? AckPolicy.FLOW_CONTROL : request.ackPolicy,
                request.start,
                info.object("delivered").number("stream_seq", 0) + 1,
                info.number("num_pending", 0),
                request.level == 0);
    }

    /** The identity is stored in a header of each sourced message. */
    private static String checked(String identity) {
        if (!identity.matches("\\p{Graph}{1,64}")) {
            throw new IllegalStateException("the origin reports an invalid stream identity");
        }
        return identity;
    }
}
