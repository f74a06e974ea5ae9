package io.tidemark.gateway.api;

import io.tidemark.gateway.api.advisory.Advisories;
import io.tidemark.gateway.api.request.ApiCall;
import io.tidemark.gateway.api.request.ApiOperation;
import io.tidemark.gateway.api.request.ApiOperation.ErrorFields;
import io.tidemark.gateway.api.request.ApiOperation.Operation;
import io.tidemark.gateway.api.request.ApiRequest;
import io.tidemark.gateway.api.request.ApiResponse;
import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.gateway.api.request.FrameOperations;
import io.tidemark.gateway.api.request.Handling;
import io.tidemark.gateway.api.request.JetStreamAccounts.AccountLimits;
import io.tidemark.gateway.api.request.RequestLimit;
import io.tidemark.gateway.api.request.StreamIndex;
import io.tidemark.gateway.api.request.Tokens;
import io.tidemark.gateway.api.template.TemplateApi;
import io.tidemark.gateway.api.template.TemplateCatalog;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.StreamId;
import io.tidemark.meta.recovery.proto.RecoveryProto.Report;
import io.tidemark.meta.recovery.proto.RecoveryProto.Request;
import io.tidemark.raft.UnavailableException;
import io.tidemark.stream.model.ApiLevel;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.message.HeaderBlock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes JetStream API subjects to their handlers. May be called on any event loop. Messages that must stay in order
 * (acks, pulls, flow control) are batched or sent before the call returns.
 */
public final class ApiRouter {
    private static final Logger LOG = LoggerFactory.getLogger(ApiRouter.class);

    private static final String API_PREFIX = "$JS.API.";
    private static final String FLOW_CONTROL_PREFIX = "$JS.FC.";

    private static final int LONGEST_VERB = 3;
    private static final AccountLimits NO_LIMITS = AccountLimits.unlimited("");

    private final ApiServices services;
    private final RequestLimit limit;
    private final StreamIndex index;
    private final ApiCounters counters = new ApiCounters();
    private final Advisories advisories;
    private final AccountApi accounts;
    private final TemplateCatalog catalog;
    private final TemplateApi templates;
    private final StreamApi streams;
    private final ConsumerApi consumers;
    private final MessageApi messages;
    private final BackupApi backups;
    private final ClusterApi clusters;
    private final Map<String, String> accountHashes = AckBatcher.newAccountHashes();
    private final Map<String, ApiOperation> operations = new HashMap<>();

    /** Operations of the system account, by verb. */
    private final Map<String, ApiOperation> systemOperations = new HashMap<>();

    /** Creates a router with no limit on requests in flight. */
    public ApiRouter(ApiServices services) {
        this(services, new RequestLimit(0));
    }

    public ApiRouter(ApiServices services, RequestLimit limit) {
        this.limit = limit;
        this.services = services;
        this.index = new StreamIndex(services.meta());
        this.advisories = new Advisories(services.replies(), services.server(), services.nowNanos());
        StatusFetcher descriptions = new StatusFetcher(services);
        this.accounts = new AccountApi(services, index, descriptions, counters);
        this.catalog = new TemplateCatalog(services.meta()::image);
        this.templates = new TemplateApi(services.meta(), catalog, advisories);
        this.streams = new StreamApi(services, index, descriptions, advisories, templates);
        this.consumers = new ConsumerApi(services, index, descriptions, advisories);
        this.messages = new MessageApi(services, index);
        this.backups = new BackupApi(services, index, descriptions, advisories);
        this.clusters = new ClusterApi(services, index, descriptions, streams, advisories);
        register();
        registerSystem();
    }

    /** Answers {@code META.RESCUE} with this function. Call before the first request. */
    public void recoverWith(Function<Request, CompletableFuture<Report>> recovery) {
        registerSystem(
                "META.RESCUE",
                0,
                "meta_rescue_response",
                new RescueApi(recovery, services.server(), advisories)::rescue);
    }

    /** Creates the state for one event loop, to be used only on that loop. */
    public ApiLoop newLoop(FrameOperations frames) {
        return new ApiLoop(
                new AckBatcher(index, services.streams(), services.server().domain(), accountHashes), frames);
    }

    /** The publisher of API advisories. Stream leaders also report their events through it. */
    public Advisories advisories() {
        return advisories;
    }

    /** Whether the account may use no part of the API: it has no JetStream, and isn't the system account. */
    public boolean isDisabledFor(String account) {
        return !services.accounts().isEnabled(account) && !services.accounts().isSystem(account);
    }

    public TemplateCatalog templates() {
        return catalog;
    }

    /** The request counters, for monitoring. */
    public ApiCounters counters() {
        return counters;
    }

    /**
     * Handles a message whose subject begins with {@code $JS.}.
     *
     * @param loop the state of the calling event loop
     */
    public Handling handle(ApiRequest request, ApiLoop loop) {
        String subject = request.subject();
        if (subject.startsWith(AckSubject.PREFIX)) {
            return services.accounts().isEnabled(request.account())
                    ? loop.acks().ack(request)
                    : Handling.NOT_HANDLED;
        }
        if (subject.startsWith(FLOW_CONTROL_PREFIX)) {
            return loop.acks().flowControl(request);
        }
        if (subject.startsWith(BackupApi.PREFIX)) {
            return backups.take(request) ? Handling.HANDLED : Handling.NOT_HANDLED;
        }
        String prefix = prefix(subject);
        if (prefix == null) {
            return Handling.NOT_HANDLED;
        }
        loop.flush();
        return api(request, Tokens.of(subject.substring(prefix.length())), loop.frames());
    }

    private void register() {
        register("INFO", 0, 0, "account_info_response", ErrorFields.NONE, accounts::info);
        register("STREAM.CREATE", 1, 1, "stream_create_response", ErrorFields.NONE, streams::create);
        register("STREAM.UPDATE", 1, 1, "stream_update_response", ErrorFields.NONE, streams::update);
        register("STREAM.NAMES", 0, 0, "stream_names_response", ErrorFields.STREAM_NAMES, streams::names);
        register("STREAM.LIST", 0, 0, "stream_list_response", ErrorFields.STREAMS, streams::list);
        register("STREAM.INFO", 1, 1, "stream_info_response", ErrorFields.PAGE, streams::info);
        register("STREAM.DELETE", 1, 1, "stream_delete_response", ErrorFields.NONE, streams::delete);
        register("STREAM.PURGE", 1, 1, "stream_purge_response", ErrorFields.PURGED, online(streams::purge));
        register("STREAM.MSG.GET", 1, 1, "stream_msg_get_response", ErrorFields.NONE, messages::get);
        register("STREAM.MSG.DELETE", 1, 1, "stream_msg_delete_response", ErrorFields.NONE, online(messages::delete));
        register("STREAM.SNAPSHOT", 1, 1, "stream_snapshot_response", ErrorFields.NONE, backups::snapshot);
        register("STREAM.RESTORE", 1, 1, "stream_restore_response", ErrorFields.DELIVER_SUBJECT, backups::restore);
        register(
                "STREAM.TEMPLATE.CREATE", 1, 1, "stream_template_create_response", ErrorFields.NONE, templates::create);
        register(
                "STREAM.TEMPLATE.NAMES",
                0,
                0,
                "stream_template_names_response",
                ErrorFields.STREAM_NAMES,
                current(templates::names));
        register(
                "STREAM.TEMPLATE.INFO",
                1,
                1,
                "stream_template_info_response",
                ErrorFields.NONE,
                current(templates::info));
        register(
                "STREAM.TEMPLATE.DELETE",
                1,
                1,
                "stream_template_delete_response",
                ErrorFields.NONE,
                current(templates::delete));
        register("STREAM.PEER.REMOVE", 1, 1, "stream_remove_peer_response", ErrorFields.NONE, clusters::removePeer);
        register("STREAM.PEER.EVACUATE", 1, 1, "stream_evacuate_peer_response", ErrorFields.NONE, clusters::removePeer);
        register(
                "CONSUMER.PEER.REMOVE",
                2,
                2,
                "consumer_remove_peer_response",
                ErrorFields.NONE,
                clusters::removeConsumerPeer);
        register(
                "CONSUMER.PEER.EVACUATE",
                2,
                2,
                "consumer_evacuate_peer_response",
                ErrorFields.NONE,
                clusters::removeConsumerPeer);
        register("STREAM.CANCEL_MOVE", 1, 1, "stream_cancel_move_response", ErrorFields.NONE, clusters::cancelMove);
        register(
                "STREAM.LEADER.STEPDOWN",
                1,
                1,
                "stream_leader_stepdown_response",
                ErrorFields.NONE,
                clusters::stepDown);
        register(
                "CONSUMER.CREATE",
                1,
                Integer.MAX_VALUE,
                "consumer_create_response",
                ErrorFields.NONE,
                consumers::create);
        register(
                "CONSUMER.DURABLE.CREATE",
                2,
                2,
                "consumer_create_response",
                ErrorFields.NONE,
                consumers::createDurable);
        register("CONSUMER.NAMES", 1, 1, "consumer_names_response", ErrorFields.CONSUMERS, consumers::names);
        register("CONSUMER.LIST", 1, 1, "consumer_list_response", ErrorFields.CONSUMERS, consumers::list);
        register("CONSUMER.INFO", 2, 2, "consumer_info_response", ErrorFields.NONE, consumers::info);
        register("CONSUMER.DELETE", 2, 2, "consumer_delete_response", ErrorFields.NONE, consumers::delete);
        register("CONSUMER.PAUSE", 2, 2, "consumer_pause_response", ErrorFields.PAUSE, consumers::pause);
        register("CONSUMER.UNPIN", 2, 2, "consumer_unpin_response", ErrorFields.NONE, online(consumers::unpin));
        register("CONSUMER.RESET", 2, 2, "consumer_reset_response", ErrorFields.RESET, online(consumers::reset));
        register(
                "CONSUMER.LEADER.STEPDOWN",
                2,
                2,
                "consumer_leader_stepdown_response",
                ErrorFields.NONE,
                clusters::stepDown);
    }

    /** Like nats-server, a standalone node doesn't respond to the operations that need a cluster. */
    private void registerSystem() {
        registerSystem(
                "ACCOUNT.PURGE",
                1,
                "account_purge_response",
                current(call -> streams.deleteAll(call.inNamedAccount())));
        if (services.server().isClustered()) {
            registerSystem("META.LEADER.STEPDOWN", 0, "meta_leader_stepdown_response", current(clusters::stepDownMeta));

            registerSystem("SERVER.REMOVE", 0, "meta_server_remove_response", current(clusters::removeServer));
            registerSystem("SERVER.EVACUATE", 0, "meta_server_evacuate_response", current(clusters::evacuateServer));
            registerSystem("ACCOUNT.STREAM.MOVE", 2, "stream_update_response", inNamedAccount(clusters::move));
            registerSystem(
                    "ACCOUNT.STREAM.CANCEL_MOVE",
                    2,
                    "stream_cancel_move_response",
                    inNamedAccount(clusters::cancelMove));
        }
    }

    private void registerSystem(String verb, int arguments, String type, Operation operation) {
        systemOperations.put(verb, new ApiOperation(verb, arguments, arguments, type, ErrorFields.NONE, operation));
    }

    private Operation inNamedAccount(Operation operation) {
        return current(call -> {
            ApiCall named = call.inNamedAccount();
            boolean isKnown = services.accounts().limits(named.account()) != null
                    || !index.all(named.account()).isEmpty();
            return isKnown ? operation.answer(named) : call.refused(JetStreamApiError.ACCOUNT_NOT_FOUND);
        });
    }

    /** The system account may use all system operations. Any other account may only move its own streams. */
    private boolean mayAsk(ApiCall call) {
        return services.accounts().isSystem(call.account())
                || call.operation().verb().startsWith("ACCOUNT.STREAM.")
                        && call.inNamedAccount().account().equals(call.account());
    }

    private void register(String verb, int min, int max, String type, ErrorFields errorFields, Operation operation) {
        operations.put(verb, new ApiOperation(verb, min, max, type, errorFields, operation));
    }

    private Handling api(ApiRequest request, List<String> tokens, FrameOperations frames) {
        String levelHeader = HeaderBlock.value(request.headers(), ApiLevel.REQUIRED_HEADER);
        boolean isLevelTooHigh = levelHeader != null && isLevelTooHigh(levelHeader);
        if (tokens.size() == 5 && startsWith(tokens, "CONSUMER", "MSG", "NEXT")) {
            return services.accounts().isEnabled(request.account())
                    ? consumers.next(request, tokens.get(3), tokens.get(4), isLevelTooHigh)
                    : Handling.NOT_HANDLED;
        }
        if (tokens.size() >= 3 && startsWith(tokens, "DIRECT", "GET")) {
            return services.accounts().isEnabled(request.account())
                    ? messages.direct(request, tokens.get(2), tokens.subList(3, tokens.size()), isLevelTooHigh)
                    : Handling.NOT_HANDLED;
        }
        ApiOperation system = operation(systemOperations, tokens);
        if (system != null) {
            List<String> arguments = tokens.subList(system.verbTokens(), tokens.size());
            ApiCall call = new ApiCall(
                    system,
                    request,
                    request.account(),
                    arguments,
                    new JsonBody(request.payload(), services.isStrict()),
                    NO_LIMITS,
                    frames);
            if (mayAsk(call)) {
                finish(
                        call,
                        isLevelTooHigh
                                ? call.refused(JetStreamApiError.REQUIRED_API_LEVEL)
                                : system.operation().answer(call));
            }
            return Handling.HANDLED;
        }
        ApiOperation operation = operation(operations, tokens);
        if (operation != null) {
            List<String> arguments = tokens.subList(operation.verbTokens(), tokens.size());
            answer(request, operation, arguments, frames, isLevelTooHigh);
        }
        // nats-server doesn't respond to unknown API subjects.
        return Handling.HANDLED;
    }

    private static @Nullable ApiOperation operation(Map<String, ApiOperation> operations, List<String> tokens) {
        for (int size = 1; size <= Math.min(LONGEST_VERB, tokens.size()); size++) {
            ApiOperation operation = operations.get(String.join(".", tokens.subList(0, size)));
            if (operation != null) {
                return operation.takes(tokens.size() - size) ? operation : null;
            }
        }
        return null;
    }

    private void answer(
            ApiRequest request,
            ApiOperation operation,
            List<String> arguments,
            FrameOperations frames,
            boolean isLevelTooHigh) {
        AccountLimits limits = services.accounts().limits(request.account());
        boolean isSystems = services.accounts().isSystem(request.account())
                && !operation.verb().equals("INFO");
        ApiCall call = new ApiCall(
                isSystems ? operation.forSystem() : operation,
                request,
                request.account(),
                arguments,
                new JsonBody(request.payload(), services.isStrict()),
                limits == null ? NO_LIMITS : limits,
                frames);
        CompletableFuture<ApiResponse> answer;
        if (limits == null) {
            answer = call.refused(JetStreamApiError.NOT_ENABLED_FOR_ACCOUNT);
        } else if (isLevelTooHigh) {
            answer = call.refused(JetStreamApiError.REQUIRED_API_LEVEL);
        } else {
            answer = limit.guard(call, services.meta().isCurrent() ? this::confirmed : current(operation.operation()));
        }
        finish(call, answer);
    }

    private void finish(ApiCall call, CompletableFuture<ApiResponse> answer) {
        answer.whenComplete((answered, failure) -> finish(call, failure == null ? answered : failed(call, failure)));
    }

    /**
     * Clients treat "not found" as final, but this node may not yet know of an asset created through another node. Such
     * a response is therefore sent only if the latest meta image confirms it.
     */
    private CompletableFuture<ApiResponse> confirmed(ApiCall call) {
        MetaImage seen = services.meta().image();
        return call.operation()
                .operation()
                .answer(call)
                .thenCompose(answer -> answer.isNotFound()
                        ? services.meta()
                                .caughtUp()
                                .thenCompose(revision -> revision > seen.revision() ? again(call, seen) : done(answer))
                        : done(answer));
    }

    /**
     * Retries a call that found nothing in an older meta image. A change isn't retried if the name now belongs to a
     * different stream or consumer: the client may have abandoned the request long ago, so it must send it again.
     */
    private CompletableFuture<ApiResponse> again(ApiCall call, MetaImage seen) {
        MetaImage now = services.meta().image();
        boolean hasSuccessor = !call.operation().isRead()
                && (differ(streamId(call, seen), streamId(call, now))
                        || differ(consumerId(call, seen), consumerId(call, now)));
        return hasSuccessor
                ? call.refused(JetStreamApiError.SYSTEM_UNAVAILABLE)
                : call.operation().operation().answer(call);
    }

    private static Optional<StreamId> streamId(ApiCall call, MetaImage image) {
        return image.stream(call.account(), call.streamName()).map(StreamAssignment::id);
    }

    private static Optional<String> consumerId(ApiCall call, MetaImage image) {
        return image.stream(call.account(), call.streamName())
                .filter(stream -> call.arguments().size() > 1)
                .map(stream -> stream.consumers().get(call.consumerName()))
                .map(DesiredConsumer::id);
    }

    private static <T> boolean differ(Optional<T> one, Optional<T> other) {
        return one.isPresent() && other.isPresent() && !one.equals(other);
    }

    /** Wraps the operation so that it runs once this node's meta image has caught up with the meta leader's. */
    private Operation current(Operation operation) {
        return call -> services.meta().caughtUp().thenCompose(revision -> operation.answer(call));
    }

    /** Wraps a change that goes straight to the stream's log, so that it is refused while the stream is offline. */
    private Operation online(Operation operation) {
        return call -> {
            StreamAssignment stream = index.find(call.account(), call.streamName());
            return stream != null && services.meta().isOffline(stream)
                    ? call.refused(JetStreamApiError.STREAM_OFFLINE)
                    : operation.answer(call);
        };
    }

    private static CompletableFuture<ApiResponse> done(ApiResponse answer) {
        return CompletableFuture.completedFuture(answer);
    }

    private static ApiResponse failed(ApiCall call, Throwable failure) {
        Throwable cause = UnavailableException.causeOf(failure);
        if (!(cause instanceof UnavailableException)) {
            LOG.error("API request failed subject={}", call.request().subject(), cause);
        }
        boolean hasNotHappened = call.operation().isRead()
                || cause instanceof UnavailableException unavailable && unavailable.certainlyNotProposed();
        return call.failure(
                hasNotHappened ? JetStreamApiError.SYSTEM_UNAVAILABLE.rejected() : StatusFetcher.OUTCOME_UNKNOWN);
    }

    private void finish(ApiCall call, ApiResponse answer) {
        if (answer.isSilent()) {
            return;
        }
        counters.count(call.account(), answer.failed());
        reply(call.request(), answer);
        if (answer.audited()) {
            advisories.apiAudit(call.request(), answer.json());
        }
        answer.then().run();
    }

    private void reply(ApiRequest request, ApiResponse answer) {
        if (!request.reply().isEmpty()) {
            services.replies().reply(request.account(), request.reply(), answer.headers(), answer.json());
        }
    }

    private @Nullable String prefix(String subject) {
        if (subject.startsWith(API_PREFIX)) {
            return API_PREFIX;
        }
        String domain = services.server().domain();
        String domainPrefix = "$JS." + domain + ".API.";
        return !domain.isEmpty() && subject.startsWith(domainPrefix) ? domainPrefix : null;
    }

    private static boolean isLevelTooHigh(String level) {
        try {
            return Integer.parseInt(level) > ApiLevel.SERVER_LEVEL;
        } catch (NumberFormatException e) {
            return true;
        }
    }

    private static boolean startsWith(List<String> tokens, String... verb) {
        return tokens.subList(0, verb.length).equals(List.of(verb));
    }
}
