package io.tidemark.gateway.api;

import io.tidemark.gateway.api.request.ApiCall;
import io.tidemark.gateway.api.request.ApiRequest;
import io.tidemark.gateway.api.request.ApiResponse;
import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.gateway.api.request.Handling;
import io.tidemark.gateway.api.request.StatusLine;
import io.tidemark.gateway.api.request.StreamIndex;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.api.MessageDeleteRequestJson;
import io.tidemark.gateway.json.api.MessageSelectorJson;
import io.tidemark.gateway.json.api.MessageSelectorJson.DirectProblem;
import io.tidemark.gateway.json.api.MessageSelectorJson.DirectRequest;
import io.tidemark.gateway.json.api.MessageSelectorJson.MessageQuery;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.command.FrameOperation.Delete;
import io.tidemark.stream.command.FrameOperation.Erase;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamRequest.ReadMessages;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.Messages;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the API's message operations: get, delete and direct get. */
final class MessageApi {
    private static final Logger LOG = LoggerFactory.getLogger(MessageApi.class);

    private static final int MAX_SUBJECTS = 1024;
    /** The result for an invalid subject, on which no message can be stored. */
    private static final Messages NOTHING = new Messages(List.of(), 0, 0, 0);

    private static final long MAX_BATCH_BYTES = 64 << 20;
    /** Small messages take far more memory than their size suggests. */
    private static final int MAX_BATCH_MESSAGES = 100_000;
    /** How long to wait for a stream before trying a mirror. Shorter than the clients' timeout. */
    private static final Duration BEFORE_MIRROR = Duration.ofSeconds(2);

    private final ApiServices services;
    private final StreamIndex index;

    MessageApi(ApiServices services, StreamIndex index) {
        this.services = services;
        this.index = index;
    }

    CompletableFuture<ApiResponse> get(ApiCall call) {
        return call.with(MessageSelectorJson.read(call.body()), query -> {
            StreamAssignment stream = index.find(call.account(), call.streamName());
            if (stream == null) {
                return call.refused(JetStreamApiError.STREAM_NOT_FOUND);
            }
            return read(stream, query.selector(), StatusFetcher.DEADLINE)
                    .thenApply(response -> got(call, query, response));
        });
    }

    CompletableFuture<ApiResponse> delete(ApiCall call) {
        return call.with(MessageDeleteRequestJson.read(call.body()), request -> {
            StreamAssignment stream = index.find(call.account(), call.streamName());
            if (stream == null) {
                return call.refused(JetStreamApiError.STREAM_NOT_FOUND);
            }
            Delete delete = new Delete(request.sequence(), request.erase() ? Erase.OVERWRITE : Erase.UNLINK);
            return call.frames()
                    .submit(stream.number(), delete)
                    .thenApply(outcome -> outcome instanceof FrameOutcome.Declined declined
                            ? call.failure(declined.reason())
                            : call.success());
        });
    }

    /**
     * Handles {@code DIRECT.GET.stream}, and {@code DIRECT.GET.stream.subject} for the last message on a subject. Reads
     * are linearizable: a read after a publish ack finds the message, unless the stream is unavailable and a mirror
     * responds.
     */
    Handling direct(ApiRequest request, String streamName, List<String> subject, boolean isLevelTooHigh) {
        List<StreamAssignment> streams = answering(request.account(), streamName);
        if (streams.isEmpty()) {
            return Handling.NOT_HANDLED;
        }
        if (request.reply().isEmpty()) {
            return Handling.HANDLED;
        }
        DirectMessages answer = new DirectMessages(services, request, streamName);
        if (isLevelTooHigh) {
            answer.status(StatusLine.REQUIRED_API_LEVEL);
            return Handling.HANDLED;
        }
        DirectRequest wanted = subject.isEmpty()
                ? MessageSelectorJson.readDirect(request.payload())
                : MessageSelectorJson.readDirectLast(String.join(".", subject), request.payload());
        if (wanted instanceof DirectRequest.Query found) {
            askInTurn(streams, request, found.query());
        } else {
            answer.status(status(((DirectRequest.Problem) wanted).problem()));
        }
        return Handling.HANDLED;
    }

    /** The streams that serve direct gets for a name: the stream itself, then its mirrors. A mirror of an external stream serves them only if no local stream has the name. */
    private List<StreamAssignment> answering(String account, String name) {
        List<StreamAssignment> streams = new ArrayList<>(1);
        StreamAssignment origin = index.find(account, name);
        if (origin != null && origin.config().permissions().allowDirect()) {
            streams.add(origin);
        }
        for (StreamAssignment mirror : services.meta().image().streams().mirrorsOfAny(account, name)) {
            boolean isOfNamesake =
                    origin != null && mirror.config().origins().all().get(0).external() != null;
            if (!isOfNamesake && mirror.config().permissions().mirrorDirect()) {
                streams.add(mirror);
            }
        }
        return streams;
    }

    private void askInTurn(List<StreamAssignment> streams, ApiRequest request, MessageQuery query) {
        StreamAssignment stream = streams.get(0);
        boolean isLast = streams.size() == 1;
        read(stream, bounded(query.selector()), isLast ? StatusFetcher.DEADLINE : BEFORE_MIRROR)
                .whenComplete((response, failure) -> {
                    if (failure == null || isLast) {
                        answer(
                                new DirectMessages(
                                        services, request, stream.config().name()),
                                query,
                                response,
                                failure);
                    } else {
                        askInTurn(streams.subList(1, streams.size()), request, query);
                    }
                });
    }

    /** Caps the size of a direct get batch. The byte cap is nats-server's limit on a client's pending bytes. */
    private static MessageSelector bounded(MessageSelector selector) {
        return new MessageSelector(
                selector.kind(),
                selector.sequence(),
                selector.timeNanos(),
                selector.subjects(),
                Math.min(selector.batch(), MAX_BATCH_MESSAGES),
                selector.maxBytes() > 0 ? Math.min(selector.maxBytes(), MAX_BATCH_BYTES) : MAX_BATCH_BYTES,
                selector.upToSequence(),
                selector.upToTimeNanos());
    }

    private CompletableFuture<StreamResponse> read(
            StreamAssignment stream, MessageSelector selector, Duration deadline) {
        List<String> valid =
                selector.subjects().stream().filter(Subject::isValid).toList();
        if (valid.isEmpty() && !selector.subjects().isEmpty()) {
            return CompletableFuture.completedFuture(NOTHING);
        }
        return services.streams().ask(new ReadMessages(stream.number(), selector.on(valid)), deadline);
    }

    private static ApiResponse got(ApiCall call, MessageQuery query, StreamResponse response) {
        if (response instanceof Messages found && !found.messages().isEmpty()) {
            StoredMessage message = found.messages().get(0);
            return call.success(json -> json.object("message", fields -> write(fields, message, query)))
                    .unaudited();
        }
        return call.failure(
                response instanceof StreamResponse.Refused refused
                        ? refused.reason()
                        : JetStreamApiError.NO_MESSAGE_FOUND.rejected());
    }

    private static void write(Json json, StoredMessage message, MessageQuery query) {
        json.text("subject", message.subject()).unsigned("seq", message.sequence());
        if (!query.withoutHeaders()) {
            json.bytesIfAny("hdrs", message.headers());
        }
        json.bytesIfAny("data", message.payload()).time("time", message.timeNanos());
    }

    /** Sends nothing if the stream has no leader: the client times out and retries. */
    private static void answer(
            DirectMessages answer, MessageQuery query, @Nullable StreamResponse response, @Nullable Throwable failure) {
        boolean isMulti = query.selector().kind() == MessageSelector.Kind.LAST_OF_EACH;
        if (failure != null) {
            LOG.debug("direct get failed", failure);
        } else if (response instanceof Messages found && isMulti) {
            multi(answer, query, found);
        } else if (response instanceof Messages found && !found.messages().isEmpty()) {
            some(answer, query, found);
        } else {
            answer.status(isMulti ? StatusLine.NO_RESULTS : StatusLine.MESSAGE_NOT_FOUND);
        }
    }

    private static void some(DirectMessages answer, MessageQuery query, Messages found) {
        if (query.batched()) {
            answer.batch(found, !query.withoutHeaders(), -1);
        } else {
            answer.single(found.messages().get(0), !query.withoutHeaders());
        }
    }

    private static void multi(DirectMessages answer, MessageQuery query, Messages found) {
        MessageSelector selector = query.selector();
        boolean isNextPage = selector.sequence() > 1;
        if (found.messages().size() + found.pending() > MAX_SUBJECTS) {
            answer.status(StatusLine.TOO_MANY_RESULTS);
        } else if (found.messages().isEmpty() && !isNextPage || selector.upToSequence() > found.lastSequence()) {
            answer.status(StatusLine.NO_RESULTS);
        } else {
            answer.batch(found, true, found.upToSequence()); // no_hdr is ignored here
        }
    }

    private static StatusLine status(DirectProblem problem) {
        return switch (problem) {
            case EMPTY -> StatusLine.EMPTY_REQUEST;
            case MALFORMED -> StatusLine.MALFORMED_REQUEST;
            case BAD -> StatusLine.BAD_REQUEST;
        };
    }
}
