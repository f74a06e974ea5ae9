package io.tidemark.gateway.api;

import io.tidemark.gateway.api.StatusFetcher.Described;
import io.tidemark.gateway.api.account.AccountReservations;
import io.tidemark.gateway.api.advisory.Advisories;
import io.tidemark.gateway.api.request.ApiCall;
import io.tidemark.gateway.api.request.ApiResponse;
import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.gateway.api.request.JetStreamAccounts.AccountLimits;
import io.tidemark.gateway.api.request.ListPage;
import io.tidemark.gateway.api.request.ServerIdentity;
import io.tidemark.gateway.api.request.StreamIndex;
import io.tidemark.gateway.api.template.TemplateApi;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.api.PagedRequestJson;
import io.tidemark.gateway.json.api.PurgeRequestJson;
import io.tidemark.gateway.json.api.StreamConfigJson;
import io.tidemark.gateway.json.api.StreamInfoJson;
import io.tidemark.gateway.json.api.StreamInfoRequestJson;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.command.FrameOperation.Purge;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamRequest.DescribeStream;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.StreamStatus;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.ChainRules;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfigRequest;
import io.tidemark.stream.model.config.StreamConfigRules;
import io.tidemark.stream.model.config.StreamOriginRules;
import io.tidemark.stream.model.config.StreamTemplate;
import io.tidemark.stream.model.subject.Subject;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Handles the API's stream operations. */
final class StreamApi {
    private static final int PURGE_STEPS_AT_ONCE = 4;
    private static final int DELETES_AT_ONCE = 64;

    private final ApiServices services;
    private final StreamIndex index;
    private final StatusFetcher descriptions;
    private final Advisories advisories;
    private final ClusterViews clusters;
    private final TemplateApi templates;

    StreamApi(
            ApiServices services,
            StreamIndex index,
            StatusFetcher descriptions,
            Advisories advisories,
            TemplateApi templates) {
        this.templates = templates;
        this.services = services;
        this.index = index;
        this.descriptions = descriptions;
        this.advisories = advisories;
        this.clusters = new ClusterViews(services.server());
    }

    CompletableFuture<ApiResponse> create(ApiCall call) {
        return call.with(StreamConfigJson.read(call.body()), request -> {
            if (!request.raw().name().equals(call.streamName())) {
                return call.refused(JetStreamApiError.STREAM_NAME_MISMATCH);
            }
            AccountLimits limits = call.limits().of(request.raw().replicas());
            if (limits == null) {
                return call.refused(JetStreamApiError.NO_LIMITS);
            }
            return call.with(
                    StreamConfigRules.completeNew(request, limits.server()),
                    config ->
                            call.with(besideOthers(call, request, config), complete -> create(call, limits, complete)));
        });
    }

    private Checked<StreamConfig> besideOthers(ApiCall call, StreamConfigRequest request, StreamConfig config) {
        return StreamOriginRules.completeBeside(config, request.pedantic(), name -> {
            StreamAssignment other = index.find(call.account(), name);
            return other == null ? null : other.config();
        });
    }

    CompletableFuture<ApiResponse> update(ApiCall call) {
        return call.with(StreamConfigJson.read(call.body()), request -> {
            AccountLimits limits = call.limits().of(request.raw().replicas());
            if (limits == null) {
                return call.refused(JetStreamApiError.NO_LIMITS);
            }
            return call.with(StreamConfigRules.completeUpdate(request, limits.server()), config -> {
                if (!config.name().equals(call.streamName())) {
                    return call.refused(JetStreamApiError.STREAM_NAME_MISMATCH);
                }
                return call.with(
                        besideOthers(call, request, config),
                        complete -> update(call, limits, StreamTemplate.ownedBy("", complete)));
            });
        });
    }

    CompletableFuture<ApiResponse> names(ApiCall call) {
        return call.with(PagedRequestJson.readStreamNames(call.body()), request -> {
            List<String> names = matching(call.account(), request.subject()).stream()
                    .map(stream -> stream.config().name())
                    .toList();
            ListPage<String> page = ListPage.of(names, request.offset(), ListPage.NAMES);
            return call.succeeded(json -> {
                page.write(json);
                writeNames(json, page.items());
            });
        });
    }

    CompletableFuture<ApiResponse> list(ApiCall call) {
        return call.with(PagedRequestJson.readStreams(call.body()), request -> {
            ListPage<StreamAssignment> page =
                    ListPage.of(matching(call.account(), request.subject()), request.offset(), ListPage.INFOS);
            return descriptions
                    .streams(page.items())
                    .thenApply(statuses -> call.success(json -> {
                        page.write(json);
                        writeInfos(json, statuses);
                    }));
        });
    }

    CompletableFuture<ApiResponse> info(ApiCall call) {
        return call.with(StreamInfoRequestJson.read(call.body()), request -> {
            StreamAssignment stream = index.find(call.account(), call.streamName());
            if (stream == null) {
                return call.refused(JetStreamApiError.STREAM_NOT_FOUND);
            }
            int offset = request.offset();
            String filter = request.subjectsFilter();
            DescribeStream describe = new DescribeStream(
                    stream.number(),
                    stream.revision(),
                    request.deletedDetails(),
                    Subject.isValid(filter) ? filter : null,
                    offset);
            return descriptions.stream(describe)
                    .thenApply(response -> described(call, response, (json, status) -> {
                        writeSubjectsPage(json, status, offset);
                        StreamInfoJson.write(json, status, clusters.always(stream, status.group()), now());
                        json.textIfAny("domain", services.server().domain());
                        writeAlternates(json, call);
                    }));
        });
    }

    CompletableFuture<ApiResponse> delete(ApiCall call) {
        if (!call.isBodyEmpty()) {
            return call.refused(JetStreamApiError.NOT_EMPTY_REQUEST);
        }
        StreamAssignment stream = index.find(call.account(), call.streamName());
        if (stream == null) {
            return call.refused(JetStreamApiError.STREAM_NOT_FOUND);
        }
        return delete(stream)
                .thenCompose(reply -> reply instanceof MetaReply.Done
                        ? CompletableFuture.completedFuture(call.success())
                        : call.refused(reply));
    }

    /** System account only. Deletes all stored templates of the call's account, and then its streams in batches. */
    CompletableFuture<ApiResponse> deleteAll(ApiCall call) {
        return StatusFetcher.afterCommit(templates.deleteAll(call.account()))
                .thenCompose(deleted -> deleteStreams(call));
    }

    private CompletableFuture<ApiResponse> deleteStreams(ApiCall call) {
        List<StreamAssignment> all = List.copyOf(index.all(call.account()));
        CompletableFuture<MetaReply> done = CompletableFuture.completedFuture(new MetaReply.Done(0));
        for (int first = 0; first < all.size(); first += DELETES_AT_ONCE) {
            List<StreamAssignment> some = all.subList(first, Math.min(all.size(), first + DELETES_AT_ONCE));
            done = done.thenCompose(before -> some.stream()
                    .map(this::delete)
                    .reduce(
                            CompletableFuture.completedFuture(before),
                            (one, other) -> one.thenCombine(other, StreamApi::offlineOne)));
        }
        return StatusFetcher.afterCommit(done)
                .thenApply(reply -> reply.isRefusedWith(JetStreamApiError.STREAM_OFFLINE)
                        ? call.failure(JetStreamApiError.SYSTEM_UNAVAILABLE.with(
                                "the streams that are offline were not deleted; all others were"))
                        : call.success(json -> json.flag("initiated", true)));
    }

    private static MetaReply offlineOne(MetaReply one, MetaReply other) {
        return one.isRefusedWith(JetStreamApiError.STREAM_OFFLINE) ? one : other;
    }

    private CompletableFuture<MetaReply> delete(StreamAssignment stream) {
        String name = stream.config().name();
        return services.meta().deleteStream(stream.id()).thenApply(reply -> {
            if (reply instanceof MetaReply.Done) {
                for (String consumer : new TreeSet<>(stream.consumers().keySet())) {
                    advisories.consumerDeleted(stream.account(), name, consumer);
                }
                advisories.streamDeleted(stream.account(), name);
            }
            return reply;
        });
    }

    CompletableFuture<ApiResponse> purge(ApiCall call) {
        return call.with(PurgeRequestJson.read(call.body()), request -> {
            StreamAssignment stream = index.find(call.account(), call.streamName());
            if (stream == null) {
                return call.refused(JetStreamApiError.STREAM_NOT_FOUND);
            }
            Purge purge = Purge.inSteps(request.filter(), request.belowSequence(), request.keep());
            return call.frames()
                    .submit(stream.number(), purge)
                    .thenCompose(outcome -> purged(call, stream.number(), outcome, 0));
        });
    }

    /**
     * A large purge runs in several steps, so that it doesn't block other operations. A few steps are in flight at
     * once: each continues from the end of the previous step in the log, regardless of its own start position. Steps
     * that are still searching for the messages to keep run one at a time.
     */
    private static CompletableFuture<ApiResponse> purged(ApiCall call, int stream, FrameOutcome outcome, long before) {
        if (!(outcome instanceof FrameOutcome.Purged purged)) {
            return CompletableFuture.completedFuture(call.failure(((FrameOutcome.Declined) outcome).reason()));
        }
        long count = before + purged.count();
        Purge rest = purged.rest();
        if (rest == null) {
            return CompletableFuture.completedFuture(
                    call.success(json -> json.flag("success", true).number("purged", count)));
        }
        CompletableFuture<FrameOutcome> next = call.frames().submit(stream, rest);
        for (int step = 1; rest.keep() == 0 && step < PURGE_STEPS_AT_ONCE; step++) {
            next = next.thenCombine(call.frames().submit(stream, rest), StreamApi::together);
        }
        return next.thenCompose(last -> purged(call, stream, last, count));
    }

    /** Combines the outcomes of two consecutive steps. The later one has the remaining work. */
    private static FrameOutcome together(FrameOutcome first, FrameOutcome second) {
        return first instanceof FrameOutcome.Purged one && second instanceof FrameOutcome.Purged other
                ? new FrameOutcome.Purged(one.count() + other.count(), other.rest())
                : first instanceof FrameOutcome.Purged ? second : first;
    }

    private CompletableFuture<ApiResponse> create(ApiCall call, AccountLimits limits, StreamConfig config) {
        if (AccountReservations.hasTooManyConsumers(limits, config)) {
            return call.refused(JetStreamApiError.MAXIMUM_CONSUMERS);
        }
        Collection<StreamAssignment> present = index.all(call.account());
        boolean isNew = index.find(call.account(), config.name()) == null;
        Optional<Rejected> refusal = ChainRules.checkNew(
                        config, services.meta().image().featureLevel())
                .or(() -> isNew ? AccountReservations.refuseNew(limits, present, config) : Optional.empty());
        if (refusal.isPresent()) {
            return call.refused(refusal.get());
        }
        return services.meta()
                .createStream(call.account(), config, AccountReservations.maxStreams(limits, present))
                .thenCompose(reply -> reply instanceof MetaReply.Put put ? created(call, put) : call.refused(reply));
    }

    private CompletableFuture<ApiResponse> created(ApiCall call, MetaReply.Put put) {
        // nats-server also reports did_create for a repeated create, unless it is clustered.
        boolean didCreate = put.created() || !services.server().isClustered();
        return described(call, put).thenApply(response -> {
            if (put.created()) {
                advisories.streamCreated(call.account(), call.streamName());
            }
            return described(call, response, (json, status) -> {
                writeInfo(json, call, status);
                json.flagIfAny("did_create", didCreate);
            });
        });
    }

    /** True if raising the replica count moves the stream into the tier of these limits. */
    private static boolean isRaised(AccountLimits limits, StreamConfig known, StreamConfig config) {
        return config.replicas() > known.replicas() && limits.weight(known.replicas()) == 0;
    }

    private CompletableFuture<ApiResponse> update(ApiCall call, AccountLimits limits, StreamConfig config) {
        if (AccountReservations.hasTooManyConsumers(limits, config)) {
            return call.refused(JetStreamApiError.MAXIMUM_CONSUMERS);
        }
        Collection<StreamAssignment> present = index.all(call.account());
        StreamAssignment known = index.find(call.account(), config.name());
        Optional<Rejected> fixed = known == null
                ? Optional.empty()
                : ChainRules.checkUpdate(known.config(), config).or(() -> templates.refuseUpdate(known));
        if (fixed.isPresent()) {
            return call.refused(fixed.get());
        }
        if (known != null
                && isRaised(limits, known.config(), config)
                && !AccountReservations.mayHaveAnother(limits, present)) {
            return call.refused(JetStreamApiError.MAXIMUM_STREAMS);
        }
        if (!AccountReservations.haveRoom(limits, present, config)) {
            return call.refused(StoreLimits.exceeded(config.storage()));
        }
        CompletableFuture<Optional<String>> leader =
                known == null || !services.server().isClustered()
                        ? CompletableFuture.completedFuture(Optional.of(""))
                        : descriptions.leader(known.number());
        return leader.thenCompose(name -> name.isEmpty()
                ? call.refused(JetStreamApiError.STREAM_OFFLINE)
                : services.meta()
                        .updateStream(call.account(), config, name.get())
                        .thenCompose(reply -> updated(call, reply)));
    }

    /** The response to an update of the call's stream: its info, once it has applied the change. */
    CompletableFuture<ApiResponse> updated(ApiCall call, MetaReply reply) {
        if (!(reply instanceof MetaReply.Put put)) {
            return call.refused(reply);
        }
        return described(call, put).thenApply(response -> {
            advisories.streamUpdated(call.account(), call.streamName());
            return described(call, response, (json, status) -> {
                writeInfo(json, call, status);
                writeLoneDomain(json);
            });
        });
    }

    private CompletableFuture<StreamResponse> described(ApiCall call, MetaReply.Put put) {
        long revision = index.revision(call.account(), call.streamName(), put.revision());
        return StatusFetcher.afterCommit(descriptions.stream(put.stream(), revision));
    }

    private static ApiResponse described(ApiCall call, StreamResponse response, BiConsumer<Json, StreamStatus> fields) {
        if (response instanceof StreamStatus status) {
            return call.success(json -> fields.accept(json, status));
        }
        return call.failure(
                response instanceof StreamResponse.Refused refused
                        ? refused.reason()
                        : JetStreamApiError.SYSTEM_UNAVAILABLE.rejected());
    }

    private void writeInfo(Json json, ApiCall call, StreamStatus status) {
        StreamAssignment stream = index.find(call.account(), call.streamName());
        StreamInfoJson.write(json, status, clusters.of(stream, status.group()), now());
    }

    /** In list and update responses, nats-server includes the domain only on a standalone server. */
    private void writeLoneDomain(Json json) {
        json.textIfAny(
                "domain",
                services.server().isClustered() ? "" : services.server().domain());
    }

    /**
     * If the server is clustered and the stream has mirrors, writes all streams from which its messages can be read.
     */
    private void writeAlternates(Json json, ApiCall call) {
        ServerIdentity server = services.server();
        List<String> mirrors = services.meta().image().streams().mirrorsOf(call.account(), call.streamName());
        if (server.isClustered() && !mirrors.isEmpty()) {
            json.objects(
                    "alternates",
                    Stream.concat(Stream.of(call.streamName()), mirrors.stream())
                            .toList(),
                    (fields, name) -> fields.text("name", name)
                            .textIfAny("domain", server.domain())
                            .text("cluster", server.clusterName()));
        }
    }

    private void writeInfos(Json json, List<Described> streams) {
        List<Described> answered =
                streams.stream().filter(stream -> stream.status().isPresent()).toList();
        json.objects("streams", answered, (item, described) -> {
            StreamStatus status = described.status().orElseThrow();
            StreamInfoJson.writeListed(item, status, clusters.of(described.stream(), status.group()), now());
            writeLoneDomain(item);
        });
        json.textsIfAny(
                "missing",
                streams.stream()
                        .filter(described -> described.status().isEmpty())
                        .map(described -> described.stream().config().name())
                        .toList());
    }

    /** nats-server writes null for an empty list. */
    private static void writeNames(Json json, List<String> names) {
        if (names.isEmpty()) {
            json.nullField("streams");
        } else {
            json.texts("streams", names);
        }
    }

    /** All fields are zero if no subjects were requested or none matches the filter. */
    private static void writeSubjectsPage(Json json, StreamStatus status, int offset) {
        boolean any = status.subjectsTotal() > 0;
        json.number("total", status.subjectsTotal())
                .number("offset", any ? offset : 0)
                .number("limit", any ? ListPage.SUBJECTS : 0);
    }

    private long now() {
        return services.nowNanos().getAsLong();
    }

    /**
     * The account's streams whose subjects overlap the given one, sorted by name.
     *
     * @param subject empty for all streams
     */
    private List<StreamAssignment> matching(String account, String subject) {
        if (subject.isEmpty()) {
            return List.copyOf(index.all(account));
        }
        if (!Subject.isValid(subject)) {
            return List.of();
        }
        return index.all(account).stream()
                .filter(stream -> StreamConfigRules.overlaps(stream.config().subjects(), List.of(subject)))
                .toList();
    }
}
