package io.tidemark.gateway.api;

import io.tidemark.gateway.api.account.DeadLetterPermissions;
import io.tidemark.gateway.api.advisory.Advisories;
import io.tidemark.gateway.api.request.ApiCall;
import io.tidemark.gateway.api.request.ApiRequest;
import io.tidemark.gateway.api.request.ApiResponse;
import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.gateway.api.request.Handling;
import io.tidemark.gateway.api.request.JetStreamAccounts.AccountLimits;
import io.tidemark.gateway.api.request.ListPage;
import io.tidemark.gateway.api.request.StatusLine;
import io.tidemark.gateway.api.request.StreamIndex;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.api.ConsumerCreateRequestJson;
import io.tidemark.gateway.json.api.ConsumerInfoJson;
import io.tidemark.gateway.json.api.ConsumerPauseJson;
import io.tidemark.gateway.json.api.ConsumerResetRequestJson;
import io.tidemark.gateway.json.api.ConsumerUnpinRequestJson;
import io.tidemark.gateway.json.api.PagedRequestJson;
import io.tidemark.gateway.json.api.PullRequestJson;
import io.tidemark.gateway.sourcing.StreamIdentity;
import io.tidemark.gateway.wire.RandomName;
import io.tidemark.meta.command.MetaCommand.PutConsumer.Action;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.Pull;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.ConsumerStatus;
import io.tidemark.stream.command.StreamResponse.ConsumerStatuses;
import io.tidemark.stream.leader.context.AdvisorySink.Subject;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfigRequest;
import io.tidemark.stream.model.config.ConsumerConfigRules;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.SourcingConsumer;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.HeaderBlock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Handles the API's consumer operations, including pull requests. */
final class ConsumerApi {
    private static final int GENERATED_NAME_LENGTH = 8;

    /** A pull request is dropped if its stream has no leader for this long. The client has retried by then. */
    private static final Duration PULL_DEADLINE = Duration.ofSeconds(30);

    private static final Duration UNPIN_DEADLINE = Duration.ofSeconds(5);

    /** Pull request bodies longer than this aren't cached. */
    private static final int MAX_KNOWN_BYTES = 256;

    /** The maximum number of attempts for a create that conflicts with concurrent requests. */
    private static final int MAX_ATTEMPTS = 5;

    private static final Executor LATER = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

    private final ApiServices services;
    private final StreamIndex index;
    private final StatusFetcher descriptions;
    private final Advisories advisories;
    private final ClusterViews clusters;
    /** Caches the last parsed pull body, since clients repeat the same one. */
    private volatile PullBody lastPull = new PullBody(Bytes.EMPTY, PullRequestJson.read(Bytes.EMPTY));

    ConsumerApi(ApiServices services, StreamIndex index, StatusFetcher descriptions, Advisories advisories) {
        this.services = services;
        this.index = index;
        this.descriptions = descriptions;
        this.advisories = advisories;
        this.clusters = new ClusterViews(services.server());
    }

    /** {@code CONSUMER.CREATE.stream}, {@code ….stream.consumer} and {@code ….stream.consumer.filter}. */
    CompletableFuture<ApiResponse> create(ApiCall call) {
        return create(call, (name, request) -> {
            if (name.isEmpty()) {
                return refuseIf(
                        !request.durableName().isEmpty(), JetStreamApiError.CONSUMER_EPHEMERAL_WITH_DURABLE_NAME);
            }
            String filter = String.join(
                    ".", call.arguments().subList(2, call.arguments().size()));
            return refuseIf(
                            !request.durableName().isEmpty()
                                    && !request.durableName().equals(name),
                            JetStreamApiError.CONSUMER_DURABLE_NAME_MISMATCH)
                    .or(() -> filter.isEmpty() ? Optional.empty() : checkFilter(request, filter));
        });
    }

    /** {@code CONSUMER.DURABLE.CREATE.stream.consumer}. */
    CompletableFuture<ApiResponse> createDurable(ApiCall call) {
        return create(
                call,
                (name, request) -> refuseIf(
                                request.durableName().isEmpty(), JetStreamApiError.CONSUMER_DURABLE_NAME_MISSING)
                        .or(() -> refuseIf(
                                !request.durableName().equals(name),
                                JetStreamApiError.CONSUMER_DURABLE_NAME_MISMATCH)));
    }

    CompletableFuture<ApiResponse> names(ApiCall call) {
        return call.with(PagedRequestJson.readConsumers(call.body()), request -> {
            StreamAssignment stream = index.find(call.account(), call.streamName());
            if (stream == null) {
                return call.refused(JetStreamApiError.STREAM_NOT_FOUND);
            }
            ListPage<String> page = ListPage.of(names(stream), request.offset(), ListPage.NAMES);
            return call.succeeded(json -> {
                page.write(json);
                json.texts("consumers", page.items());
            });
        });
    }

    CompletableFuture<ApiResponse> list(ApiCall call) {
        return call.with(PagedRequestJson.readConsumers(call.body()), request -> {
            StreamAssignment stream = index.find(call.account(), call.streamName());
            if (stream == null) {
                return call.refused(JetStreamApiError.STREAM_NOT_FOUND);
            }
            ListPage<String> page = ListPage.of(names(stream), request.offset(), ListPage.INFOS);
            return descriptions
                    .consumers(stream.number(), page.items())
                    .thenApply(statuses -> call.success(json -> {
                        page.write(json);
                        writeInfos(json, stream, page.items(), statuses);
                    }));
        });
    }

    CompletableFuture<ApiResponse> info(ApiCall call) {
        if (!call.isBodyEmpty()) {
            return call.refused(JetStreamApiError.NOT_EMPTY_REQUEST);
        }
        return known(call)
                .map(found -> descriptions
                        .consumer(found.stream().number(), found.consumer().revision(), call.consumerName())
                        .thenApply(response -> described(call, response)))
                .orElseGet(() -> unknown(call));
    }

    CompletableFuture<ApiResponse> delete(ApiCall call) {
        if (!call.isBodyEmpty()) {
            return call.refused(JetStreamApiError.NOT_EMPTY_REQUEST);
        }
        StreamAssignment stream = index.find(call.account(), call.streamName());
        if (stream == null) {
            return call.refused(JetStreamApiError.STREAM_NOT_FOUND);
        }
        String consumer = call.arguments().get(1);
        return services.meta()
                .deleteConsumer(call.account(), call.streamName(), consumer)
                .thenCompose(reply -> deleted(call, stream, consumer, reply));
    }

    CompletableFuture<ApiResponse> pause(ApiCall call) {
        return call.with(
                ConsumerPauseJson.read(call.body()),
                until -> known(call)
                        .map(found -> pause(call, found.consumer(), until))
                        .orElseGet(() -> unknown(call)));
    }

    private CompletableFuture<ApiResponse> pause(ApiCall call, DesiredConsumer consumer, long untilNanos) {
        return services.meta()
                .putConsumer(
                        call.account(),
                        call.streamName(),
                        consumer.config().paused(untilNanos),
                        Action.PAUSE,
                        call.limits().maxConsumers())
                .thenCompose(reply -> reply instanceof MetaReply.Put put
                        ? paused(call, consumer, put, untilNanos)
                        : call.refused(reply));
    }

    /**
     * Responds only after the stream's leader has applied the pause, so that nothing is delivered after the response.
     */
    private CompletableFuture<ApiResponse> paused(
            ApiCall call, DesiredConsumer consumer, MetaReply.Put put, long untilNanos) {
        String name = consumer.config().name();
        long revision = index.revision(call.account(), call.streamName(), put.revision());
        return StatusFetcher.afterCommit(descriptions.consumer(put.stream(), revision, name))
                .thenApply(response -> {
                    if (untilNanos != consumer.config().pauseUntilNanos()) {
                        advisories.paused(
                                new Subject(call.account(), call.streamName(), name), untilNanos > now(), untilNanos);
                    }
                    return call.success(json -> ConsumerPauseJson.write(json, untilNanos, now()));
                });
    }

    CompletableFuture<ApiResponse> unpin(ApiCall call) {
        return call.with(
                ConsumerUnpinRequestJson.read(call.body()),
                group -> known(call).map(found -> unpin(call, found, group)).orElseGet(() -> unknown(call)));
    }

    private CompletableFuture<ApiResponse> unpin(ApiCall call, Known found, String group) {
        ConsumerConfig config = found.consumer().config();
        if (!config.priority().groups().contains(group)) {
            return call.refused(JetStreamApiError.CONSUMER_INVALID_PRIORITY_GROUP);
        }
        return services.streams()
                .ask(new StreamRequest.Unpin(found.stream().number(), config.name(), group), UNPIN_DEADLINE)
                .thenApply(response -> response instanceof StreamResponse.Refused refused
                        ? call.failure(refused.reason())
                        : call.success(nothing -> {}));
    }

    /** Like nats-server, sends no response if the consumer doesn't exist. */
    CompletableFuture<ApiResponse> reset(ApiCall call) {
        return known(call)
                .map(found -> call.with(ConsumerResetRequestJson.read(call.body()), first -> reset(call, found, first))
                        .thenApply(
                                response -> HeaderBlock.value(call.request().headers(), StreamIdentity.HEADER) == null
                                        ? response
                                        : response.withHeader(StreamIdentity.HEADER, StreamIdentity.of(found.stream())))
                        .thenApply(ApiResponse::unaudited))
                .orElse(CompletableFuture.completedFuture(ApiResponse.SILENCE));
    }

    private CompletableFuture<ApiResponse> reset(ApiCall call, Known found, long first) {
        DesiredConsumer consumer = found.consumer();
        int stream = found.stream().number();
        return call.frames()
                .submit(stream, new FrameOperation.ResetConsumer(consumer.id(), first))
                .thenCompose(outcome -> outcome instanceof FrameOutcome.ConsumerReset reset
                        ? StatusFetcher.afterCommit(descriptions.consumer(
                                        stream,
                                        consumer.revision(),
                                        consumer.config().name()))
                                .thenApply(response -> described(call, response, reset.sequence()))
                        : call.refused(((FrameOutcome.Declined) outcome).reason()));
    }

    /**
     * Handles {@code CONSUMER.MSG.NEXT.stream.consumer}. The pull has been submitted to the leader when this returns.
     */
    Handling next(ApiRequest request, String streamName, String consumer, boolean isLevelTooHigh) {
        StreamAssignment stream = index.find(request.account(), streamName);
        if (stream == null || !stream.consumers().containsKey(consumer)) {
            return Handling.NOT_HANDLED;
        }
        if (request.reply().isEmpty()) {
            return Handling.HANDLED;
        }
        if (isLevelTooHigh) {
            services.replies()
                    .reply(request.account(), request.reply(), StatusLine.REQUIRED_API_LEVEL.headers(), Bytes.EMPTY);
            return Handling.HANDLED;
        }
        Pull pull = new Pull(stream.number(), consumer, request.reply(), spec(request.payload()));
        services.streams().ask(pull, deadline(pull.spec())).whenComplete((response, failure) -> {
            if (failure != null || response instanceof StreamResponse.Refused) {
                StatusLine end = failure == null ? StatusLine.CONSUMER_DELETED : endOfPull(failure);
                services.replies().reply(request.account(), request.reply(), end.headers(), Bytes.EMPTY);
            }
        });
        return Handling.HANDLED;
    }

    /** The status for a pull that may not have reached a leader. Either status makes the client retry. */
    private static StatusLine endOfPull(Throwable failure) {
        boolean isLeaderLost = UnavailableException.causeOf(failure) instanceof UnavailableException unavailable
                && unavailable.reason() == UnavailableException.Reason.UNKNOWN_OUTCOME;
        return isLeaderLost ? StatusLine.LEADERSHIP_CHANGE : StatusLine.REQUEST_TIMEOUT;
    }

    private PullSpec spec(Bytes body) {
        PullBody known = lastPull;
        if (body.equals(known.body)) {
            return known.spec;
        }
        PullSpec spec = PullRequestJson.read(body);
        if (body.size() <= MAX_KNOWN_BYTES) {
            lastPull = new PullBody(Bytes.wrap(body.toArray()), spec);
        }
        return spec;
    }

    /** A pull request isn't forwarded to a leader after it has expired. */
    private static Duration deadline(PullSpec spec) {
        Duration expires = Duration.ofNanos(spec.expiresNanos());
        return spec.expiresNanos() > 0 && expires.compareTo(PULL_DEADLINE) < 0 ? expires : PULL_DEADLINE;
    }

    private CompletableFuture<ApiResponse> create(ApiCall call, NameRule rule) {
        return call.with(ConsumerCreateRequestJson.read(call.body()), request -> {
            if (!request.stream().equals(call.streamName())) {
                return call.refused(JetStreamApiError.STREAM_NAME_MISMATCH);
            }
            String name = call.arguments().size() > 1 ? call.arguments().get(1) : "";
            Optional<Rejected> misnamed = rule.check(name, request.config());
            if (misnamed.isPresent()) {
                return call.refused(misnamed.get());
            }
            StreamAssignment stream = index.find(call.account(), call.streamName());
            if (stream == null) {
                return call.refused(JetStreamApiError.STREAM_NOT_FOUND);
            }
            ConsumerConfigRequest named =
                    name.isEmpty() ? request.config() : request.config().named(name);
            return named.sourcing()
                    ? createForCopy(call, stream, named, request.action())
                    : create(call, stream, named, request.action());
        });
    }

    /**
     * Creates the consumer of another server's mirror or source, which always asks for a direct consumer with the same
     * name. A stream that retains by acks gets a durable one instead, which each further request resets to its ack floor.
     */
    private CompletableFuture<ApiResponse> createForCopy(
            ApiCall call, StreamAssignment stream, ConsumerConfigRequest request, Action action) {
        String identity = StreamIdentity.of(stream);
        String expected = HeaderBlock.value(call.request().headers(), StreamIdentity.HEADER);
        if (expected != null && !expected.isEmpty() && !expected.equals(identity)) {
            return refuseIdentity(call, stream);
        }
        String name = request.raw().name();
        DesiredConsumer present = stream.consumers().get(name);
        CompletableFuture<ApiResponse> response;
        if (!request.raw().direct() || name.isEmpty()) {
            response = create(call, stream, request, action);
        } else if (present != null && SourcingConsumer.isSourcing(present.config())) {
            response = create(
                            call,
                            stream,
                            SourcingConsumer.durable(request, present.config().start()),
                            action)
                    .thenCompose(updated -> updated.failed()
                            ? CompletableFuture.completedFuture(updated)
                            : resetToAckFloor(call, stream, present));
        } else if (stream.config().retention() == StreamConfig.Retention.LIMITS) {
            response = create(call, stream, request.named(name + "-" + RandomName.of(GENERATED_NAME_LENGTH)), action);
        } else {
            response = create(
                    call,
                    stream,
                    SourcingConsumer.durable(request, request.raw().start()),
                    action);
        }
        return response.thenApply(answer -> answer.withHeader(StreamIdentity.HEADER, identity));
    }

    /** The copy starts again after this refusal, so it must not come from an outdated meta image. */
    private CompletableFuture<ApiResponse> refuseIdentity(ApiCall call, StreamAssignment stream) {
        return services.meta()
                .caughtUp()
                .thenApply(
                        revision -> services.meta().image().stream(stream.id()).isPresent()
                                ? call.failure(JetStreamApiError.CONSUMER_STREAM_IDENTITY_MISMATCH.with(
                                        StreamIdentity.of(stream)))
                                : call.failure(JetStreamApiError.SYSTEM_UNAVAILABLE));
    }

    private CompletableFuture<ApiResponse> resetToAckFloor(
            ApiCall call, StreamAssignment stream, DesiredConsumer consumer) {
        return services.streams()
                .ask(
                        new StreamRequest.Propose(
                                stream.number(), new StreamCommand.ResetConsumer(consumer.id(), 0, 0)),
                        StatusFetcher.DEADLINE)
                .thenCompose(reset ->
                        reset instanceof StreamResponse.Replied replied && replied.reply() instanceof StreamReply.Done
                                ? descriptions.consumer(
                                        stream.number(),
                                        consumer.revision(),
                                        consumer.config().name())
                                : CompletableFuture.completedFuture(reset))
                .thenApply(response -> described(call, response));
    }

    private CompletableFuture<ApiResponse> create(
            ApiCall call, StreamAssignment stream, ConsumerConfigRequest named, Action action) {
        int replicas = named.raw().replicas();
        AccountLimits limits =
                call.limits().of(replicas > 0 ? replicas : stream.config().replicas());
        if (limits == null) {
            return call.refused(JetStreamApiError.NO_LIMITS);
        }
        Checked<ConsumerConfig> completed = ConsumerConfigRules.complete(
                named, stream.config(), limits.server(), RandomName.of(GENERATED_NAME_LENGTH));
        return call.with(
                completed,
                config -> put(
                        call,
                        stream.id(),
                        config,
                        action,
                        services.accounts().maxConsumers(limits, stream.config()),
                        MAX_ATTEMPTS));
    }

    /** True if the update changes the deliver subject of a push consumer that has subscribers, which isn't allowed. A sourcing consumer moves after each outage, so a wildcard subscriber must not prevent that. */
    private boolean movesListener(ApiCall call, @Nullable DesiredConsumer known, ConsumerConfig config, Action action) {
        if (known == null || action == Action.CREATE || !config.isPush()) {
            return false;
        }
        String subject = known.config().push().deliverSubject();
        return !subject.isEmpty()
                && !subject.equals(config.push().deliverSubject())
                && (SourcingConsumer.isSourcing(known.config())
                        ? services.replies().hasExactSubscription(call.account(), subject)
                        : services.replies().hasSubscribers(call.account(), subject));
    }

    private CompletableFuture<ApiResponse> put(
            ApiCall call, StreamId stream, ConsumerConfig config, Action action, int maxConsumers, int attempts) {
        DesiredConsumer known = services.meta().image().stream(stream)
                .map(found -> found.consumers().get(config.name()))
                .orElse(null);
        Optional<Rejected> forbidden = DeadLetterPermissions.check(
                services.meta().image(), call.account(), call.request().client(), config, known);
        if (forbidden.isPresent()) {
            return call.refused(forbidden.get());
        }
        if (movesListener(call, known, config, action)) {
            return call.refused(JetStreamApiError.CONSUMER_NAME_IN_USE);
        }
        return services.meta()
                .putConsumer(stream, config, action, maxConsumers, known == null ? 0 : known.revision())
                .thenCompose(reply -> {
                    if (reply instanceof MetaReply.Put put) {
                        return created(call, config.name(), put);
                    }
                    // A concurrent request won. Retry shortly, when this node has seen that change and can check its
                    // deliver subject for subscribers.
                    boolean isOvertaken = reply instanceof MetaReply.Refused refused
                            && refused.reason().error() == JetStreamApiError.CONSUMER_NAME_IN_USE;
                    return isOvertaken && attempts > 1
                            ? CompletableFuture.supplyAsync(
                                            () -> put(call, stream, config, action, maxConsumers, attempts - 1), LATER)
                                    .thenCompose(answer -> answer)
                            : call.refused(reply);
                });
    }

    private CompletableFuture<ApiResponse> created(ApiCall call, String consumer, MetaReply.Put put) {
        long revision = index.revision(call.account(), call.streamName(), put.revision());
        return StatusFetcher.afterCommit(descriptions.consumer(put.stream(), revision, consumer))
                .thenApply(response -> {
                    if (put.created()) {
                        advisories.consumerCreated(call.account(), call.streamName(), consumer);
                    }
                    tellPause(call, consumer);
                    return described(call, response);
                });
    }

    /** Publishes a pause advisory if the created or updated consumer is paused. */
    private void tellPause(ApiCall call, String consumer) {
        StreamAssignment stream = index.find(call.account(), call.streamName());
        DesiredConsumer known = stream == null ? null : stream.consumers().get(consumer);
        if (known != null && known.config().pauseUntilNanos() > now()) {
            advisories.paused(
                    new Subject(call.account(), call.streamName(), consumer),
                    true,
                    known.config().pauseUntilNanos());
        }
    }

    /**
     * Responds once the stream has applied the deletion, or after a timeout if it has no leader. The stream then
     * applies it later.
     */
    private CompletableFuture<ApiResponse> deleted(
            ApiCall call, StreamAssignment stream, String consumer, MetaReply reply) {
        if (!(reply instanceof MetaReply.Done done)) {
            return call.refused(reply);
        }
        long revision = index.revision(call.account(), call.streamName(), done.revision());
        return descriptions.stream(stream.number(), revision).handle((response, failure) -> {
            advisories.consumerDeleted(call.account(), call.streamName(), consumer);
            return call.success();
        });
    }

    private ApiResponse described(ApiCall call, StreamResponse response) {
        return described(call, response, 0);
    }

    /** @param resetSequence the sequence that the consumer was reset to; 0 if it wasn't reset */
    private ApiResponse described(ApiCall call, StreamResponse response, long resetSequence) {
        if (response instanceof ConsumerStatuses statuses
                && !statuses.consumers().isEmpty()) {
            StreamAssignment stream = index.find(call.account(), call.streamName());
            ConsumerStatus status = statuses.consumers().get(0);
            return call.success(json -> {
                ConsumerInfoJson.write(
                        json,
                        call.streamName(),
                        status,
                        clusters.ofConsumer(stream, status.config(), statuses.group()),
                        now());
                if (resetSequence > 0) {
                    json.number("reset_seq", resetSequence);
                }
            });
        }
        return call.failure(
                response instanceof StreamResponse.Refused refused
                        ? refused.reason()
                        : JetStreamApiError.CONSUMER_NOT_FOUND.rejected());
    }

    /** Writes the consumers' infos. Consumers whose leader didn't respond are listed as missing. */
    private void writeInfos(
            Json json, StreamAssignment stream, List<String> names, Optional<ConsumerStatuses> statuses) {
        String streamName = stream.config().name();
        List<ConsumerStatus> answered =
                statuses.map(ConsumerStatuses::consumers).orElse(List.of());
        List<String> missing = new ArrayList<>(names);
        answered.forEach(status -> missing.remove(status.config().name()));
        json.objects(
                "consumers",
                answered,
                (item, status) -> ConsumerInfoJson.writeListed(
                        item,
                        streamName,
                        status,
                        clusters.ofConsumer(
                                stream, status.config(), statuses.orElseThrow().group()),
                        now()));
        json.textsIfAny("missing", missing);
    }

    private long now() {
        return services.nowNanos().getAsLong();
    }

    private Optional<Known> known(ApiCall call) {
        StreamAssignment stream = index.find(call.account(), call.streamName());
        DesiredConsumer consumer =
                stream == null ? null : stream.consumers().get(call.arguments().get(1));
        return stream == null || consumer == null ? Optional.empty() : Optional.of(new Known(stream, consumer));
    }

    private CompletableFuture<ApiResponse> unknown(ApiCall call) {
        return call.refused(
                index.find(call.account(), call.streamName()) == null
                        ? JetStreamApiError.STREAM_NOT_FOUND
                        : JetStreamApiError.CONSUMER_NOT_FOUND);
    }

    /** Returns the sorted consumer names, without the server's internal (direct) consumers. */
    private static List<String> names(StreamAssignment stream) {
        TreeMap<String, DesiredConsumer> sorted = new TreeMap<>(stream.consumers());
        sorted.values().removeIf(consumer -> consumer.config().direct());
        return List.copyOf(sorted.keySet());
    }

    private static Optional<Rejected> checkFilter(ConsumerConfigRequest request, String filter) {
        return refuseIf(
                        !request.raw().filterSubjects().isEmpty(),
                        JetStreamApiError.CONSUMER_MULTIPLE_FILTERS_NOT_ALLOWED)
                .or(() ->
                        refuseIf(!request.filterSubject().equals(filter), JetStreamApiError.CONSUMER_FILTER_MISMATCH));
    }

    private static Optional<Rejected> refuseIf(boolean wrong, JetStreamApiError error) {
        return wrong ? Optional.of(error.rejected()) : Optional.empty();
    }

    private record Known(StreamAssignment stream, DesiredConsumer consumer) {}

    /**
     * Checks the consumer name in the request's subject against the names in its body. Each create subject has its own
     * rule.
     */
    private interface NameRule {
        Optional<Rejected> check(String name, ConsumerConfigRequest request);
    }

    /** A pull request's body and its parsed form. */
    private record PullBody(Bytes body, PullSpec spec) {}
}
