package io.tidemark.gateway.api;

import io.tidemark.gateway.api.account.AccountReservations;
import io.tidemark.gateway.api.advisory.Advisories;
import io.tidemark.gateway.api.backup.RestoreJob;
import io.tidemark.gateway.api.backup.SnapshotJob;
import io.tidemark.gateway.api.backup.StreamRestorer;
import io.tidemark.gateway.api.backup.Uploads;
import io.tidemark.gateway.api.request.ApiCall;
import io.tidemark.gateway.api.request.ApiRequest;
import io.tidemark.gateway.api.request.ApiResponse;
import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.gateway.api.request.JetStreamAccounts.AccountLimits;
import io.tidemark.gateway.api.request.StreamIndex;
import io.tidemark.gateway.api.request.Tokens;
import io.tidemark.gateway.json.api.ApiErrorJson;
import io.tidemark.gateway.json.api.BackupJson;
import io.tidemark.gateway.json.api.StreamConfigJson;
import io.tidemark.gateway.json.api.StreamInfoJson;
import io.tidemark.gateway.wire.RandomName;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.LargeBudget;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.runtime.DaemonThreads;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.StreamStatus;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.ChainRules;
import io.tidemark.stream.model.config.StreamConfigRules;
import io.tidemark.stream.model.config.StreamOriginRules;
import io.tidemark.stream.model.config.StreamTemplate;
import io.tidemark.stream.model.subject.Subject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Handles snapshot and restore requests, and the acks and chunks that clients send during them. Each job runs on its
 * own thread and may block there; the request handlers don't block.
 */
final class BackupApi {
    static final String PREFIX = "$JS.SNAPSHOT.";
    private static final String SNAPSHOT_ACK = PREFIX + "ACK.";
    private static final String RESTORE_CHUNK = PREFIX + "RESTORE.";
    private static final int MAX_OF_ACCOUNT = 16;
    private static final int MAX_IN_FLIGHT = 4 * MAX_OF_ACCOUNT;
    private static final int ID_LENGTH = 22;

    private final ApiServices services;
    private final StreamIndex index;
    private final StatusFetcher descriptions;
    private final Advisories advisories;
    private final ClusterViews clusters;
    private final Map<String, InProgress<SnapshotJob>> snapshots = new ConcurrentHashMap<>();
    private final Map<String, InProgress<RestoreJob>> restores = new ConcurrentHashMap<>();
    private final ExecutorService threads = threads();
    private final Uploads uploads;
    private final LargeBudget largePages = LargeBudget.ofMessages(2);

    private record InProgress<J>(String account, J job) {}

    BackupApi(ApiServices services, StreamIndex index, StatusFetcher descriptions, Advisories advisories) {
        this.services = services;
        this.index = index;
        this.descriptions = descriptions;
        this.advisories = advisories;
        uploads = new Uploads(services.room());
        clusters = new ClusterViews(services.server());
    }

    /**
     * One thread for each job that may be in progress. A job that arrives while the previous one is finishing is
     * queued, not rejected.
     */
    private static ExecutorService threads() {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                2 * MAX_IN_FLIGHT,
                2 * MAX_IN_FLIGHT,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                DaemonThreads.named("backup"));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    /**
     * Checks the limits and registers the job atomically, since requests arrive on many threads. Returns false if too
     * many jobs are in progress.
     */
    private static <J> boolean claim(Map<String, InProgress<J>> inFlight, String account, String id, J job) {
        synchronized (inFlight) {
            long own = inFlight.values().stream()
                    .filter(other -> other.account().equals(account))
                    .count();
            return own < MAX_OF_ACCOUNT
                    && inFlight.size() < MAX_IN_FLIGHT
                    && inFlight.put(id, new InProgress<>(account, job)) == null;
        }
    }

    /** Passes a snapshot ack or restore chunk to its job. Returns false if the subject belongs to no running job. */
    boolean take(ApiRequest request) {
        if (request.subject().startsWith(SNAPSHOT_ACK)) {
            List<String> tokens = Tokens.of(request.subject());
            InProgress<SnapshotJob> found = tokens.size() == 7 ? snapshots.get(tokens.get(4)) : null;
            if (found != null) {
                found.job().acked(tokens.get(5));
            }
            return found != null;
        }
        InProgress<RestoreJob> found =
                request.subject().startsWith(RESTORE_CHUNK) ? restores.get(request.subject()) : null;
        if (found != null) {
            found.job().take(request);
        }
        return found != null;
    }

    CompletableFuture<ApiResponse> snapshot(ApiCall call) {
        if (call.isBodyEmpty()) {
            return call.refused(JetStreamApiError.BAD_REQUEST);
        }
        return call.with(BackupJson.readSnapshot(call.body()), request -> {
            StreamAssignment stream = index.find(call.account(), call.streamName());
            if (stream == null) {
                return call.refused(JetStreamApiError.STREAM_NOT_FOUND);
            }
            if (!Subject.isLiteral(request.deliverSubject())) {
                return call.refused(JetStreamApiError.SNAPSHOT_DELIVER_SUBJECT_INVALID);
            }
            return descriptions.stream(stream.number(), stream.revision())
                    .thenApply(response -> response instanceof StreamStatus status
                            ? begin(call, request, stream, status)
                            : call.failure(unavailable(response)));
        });
    }

    private ApiResponse begin(
            ApiCall call, BackupJson.SnapshotRequest request, StreamAssignment stream, StreamStatus status) {
        String id = RandomName.of(ID_LENGTH);
        String ackPrefix = SNAPSHOT_ACK + call.streamName() + "." + id + ".";
        SnapshotJob job =
                new SnapshotJob(services, advisories, call.request(), request, stream, status, ackPrefix, largePages);
        if (!claim(snapshots, call.account(), id, job)) {
            return call.failure(JetStreamApiError.SNAPSHOT_FAILED.with("too many snapshots in progress"));
        }
        advisories.snapshotCreated(call.request(), call.streamName(), status.state());
        ApiResponse answer = call.success(json -> {
            StreamConfigJson.write(json, StreamTemplate.ownedBy("", status.config()));
            StreamInfoJson.writeState(json, status.state(), Map.of(), List.of(), status.consumerCount());
        });
        // Clients subscribe to the chunks only after they receive the response.
        return answer.andThen(() -> threads.execute(() -> {
            try {
                job.run();
            } finally {
                snapshots.remove(id);
            }
        }));
    }

    CompletableFuture<ApiResponse> restore(ApiCall call) {
        if (call.isBodyEmpty()) {
            return call.refused(JetStreamApiError.BAD_REQUEST);
        }
        String id = RandomName.of(ID_LENGTH);
        String chunks = RESTORE_CHUNK + call.streamName() + "." + id;
        return call.with(BackupJson.readRestore(call.body(), StreamOriginRules.FILLING_SUBJECTS + id), request -> {
            if (!request.config().raw().name().equals(call.streamName())) {
                return call.refused(JetStreamApiError.STREAM_NAME_MISMATCH);
            }
            AccountLimits limits = call.limits().of(request.config().raw().replicas());
            if (limits == null) {
                return call.refused(JetStreamApiError.NO_LIMITS);
            }
            return call.with(
                    StreamConfigRules.completeUpdate(request.config(), limits.server()),
                    config -> call.with(StreamConfigRules.completeNew(request.hidden(), limits.server()), hidden -> {
                        if (AccountReservations.hasTooManyConsumers(limits, config)) {
                            return call.refused(JetStreamApiError.MAXIMUM_CONSUMERS);
                        }
                        Optional<Rejected> tooEarly = ChainRules.checkNew(
                                config, services.meta().image().featureLevel());
                        if (tooEarly.isPresent()) {
                            return call.refused(tooEarly.get());
                        }
                        if (index.find(call.account(), call.streamName()) != null) {
                            return call.refused(JetStreamApiError.STREAM_NAME_IN_USE_FOR_RESTORE);
                        }
                        return begin(
                                        call,
                                        chunks,
                                        new StreamRestorer(
                                                services,
                                                call.account(),
                                                call.request().client(),
                                                limits,
                                                request,
                                                config,
                                                hidden))
                                ? call.succeeded(json -> json.text("deliver_subject", chunks))
                                : call.refused(JetStreamApiError.RESTORE_FAILED.with("too many restores in progress"));
                    }));
        });
    }

    /** Returns false if too many restores are in progress. */
    private boolean begin(ApiCall call, String chunks, StreamRestorer restorer) {
        RestoreJob job = new RestoreJob(services, advisories, call, restorer, uploads, () -> restored(call));
        if (!claim(restores, call.account(), chunks, job)) {
            return false;
        }
        advisories.restoreCreated(call.request(), call.streamName());
        threads.execute(() -> {
            try {
                job.run();
            } finally {
                restores.remove(chunks);
            }
        });
        return true;
    }

    /** Builds the response to the last chunk, which is the restored stream's info. Blocks. */
    private Bytes restored(ApiCall call) {
        StreamAssignment stream = index.find(call.account(), call.streamName());
        StreamResponse response = stream == null
                ? new StreamResponse.Refused(JetStreamApiError.STREAM_NOT_FOUND.rejected())
                : descriptions.stream(stream.number(), stream.revision()).join();
        return response instanceof StreamStatus status
                ? ApiErrorJson.success(
                        RestoreJob.ANSWER,
                        json -> StreamInfoJson.write(
                                json,
                                status,
                                clusters.of(stream, status.group()),
                                services.nowNanos().getAsLong()))
                : ApiErrorJson.response(RestoreJob.ANSWER, unavailable(response));
    }

    private static Rejected unavailable(StreamResponse response) {
        return response instanceof StreamResponse.Refused refused
                ? refused.reason()
                : JetStreamApiError.SYSTEM_UNAVAILABLE.rejected();
    }
}
