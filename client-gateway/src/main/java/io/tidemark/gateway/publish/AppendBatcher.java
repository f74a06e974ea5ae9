package io.tidemark.gateway.publish;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.publish.StreamAppender.Appended;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.gateway.wire.NatsHeaders;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.StreamClient;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.ProposerId;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.model.ApiLevel;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.message.HeaderBlock;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches one event loop's messages for streams into frames. {@link #flush} sends the messages from a burst of reads;
 * while a stream has enough frames in flight, its open frame keeps filling. Owned by the loop.
 */
public final class AppendBatcher {
    private static final Logger LOG = LoggerFactory.getLogger(AppendBatcher.class);
    private static final int MAX_ATTEMPTS = 3;

    /** The state machine also rejects larger headers, but only after reading them. */
    private static final int MAX_HEADER_BYTES = 65_535;

    private static final int SWEEP_SIZE = 256;

    private final long gateway;
    private final int loop;
    private final StreamClient client;
    private final LoopTasks tasks;
    private final SubjectRouter router;
    private final PubAcks acks;
    private final HeapBudget.Share memory;
    private final Map<Integer, StreamAppender> appenders = new HashMap<>();
    private final Set<StreamAppender> toFlush = new LinkedHashSet<>();
    private final AwaitedStreams awaited;
    private long lastProposer;
    private int sweepAtSize = SWEEP_SIZE;

    /**
     * Creates a batcher for one event loop.
     *
     * @param gateway the gateway's incarnation ID
     * @param memory the budget for the frames of all loops
     */
    public AppendBatcher(
            long gateway,
            int loop,
            StreamClient client,
            LoopTasks tasks,
            SubjectRouter router,
            PubAcks acks,
            HeapBudget.Share memory) {
        this.gateway = gateway;
        this.loop = loop;
        this.client = client;
        this.tasks = tasks;
        this.router = router;
        this.acks = acks;
        this.memory = memory;
        awaited = new AwaitedStreams(router::streamCreator, tasks, memory, this::release);
    }

    /**
     * Adds the message to the stream's frame; {@link #flush} must follow. The ack goes to the message's reply subject,
     * if it has one.
     *
     * @return false if the publisher should pause: see {@link #whenRoom}
     */
    public boolean append(StreamTarget stream, RouteCache account, Message message) {
        Bytes headers = message.headers().isEmpty() ? Bytes.EMPTY : NatsHeaders.stored(message.headers());
        return admit(stream, account, new Appended(message.subject(), message.reply(), headers, message.payload(), 0));
    }

    /** Takes a message that no stream has seen yet. */
    private boolean admit(StreamTarget stream, RouteCache account, Appended message) {
        if (stream.isTemplate() || awaited.holds(account, message.subject())) {
            return await(stream, account, message);
        }
        if (!FastBatches.isOne(message.reply()) || stream.noAck()) {
            return append(stream, account, message);
        }
        String level = HeaderBlock.value(message.headers(), ApiLevel.REQUIRED_HEADER);
        if (level != null && !ApiLevel.isOffered(level)) {
            acks.fastBatches().abandon(stream, message.reply());
            acks.refused(account, message.reply(), stream.name(), JetStreamApiError.REQUIRED_API_LEVEL.rejected());
            return true;
        }
        Bytes headers =
                level == null ? message.headers() : HeaderBlock.remove(message.headers(), ApiLevel.REQUIRED_HEADER);
        return !acks.fastBatches().take(stream, account, message.reply(), tasks.nanoTime())
                || append(
                        stream,
                        account,
                        new Appended(
                                message.subject(), message.reply(), headers, message.payload(), message.attempt()));
    }

    private boolean await(StreamTarget stream, RouteCache account, Appended message) {
        if (!awaited.hasRoom()) {
            refuse(stream, account, message, JetStreamApiError.TOO_MANY_REQUESTS.rejected());
            return true;
        }
        awaited.add(stream, account, message);
        return !awaited.isFilling();
    }

    /** Routes a message again that has waited for a template's stream. */
    private void release(StreamTarget waitedFor, RouteCache account, Appended message, @Nullable Rejected refusal) {
        List<StreamTarget> streams = refusal == null ? router.streams(account, message.subject()) : List.of();
        if (streams.isEmpty() || message.attempt() >= MAX_ATTEMPTS) {
            JetStreamApiError error =
                    streams.isEmpty() ? JetStreamApiError.STREAM_NOT_FOUND : JetStreamApiError.SYSTEM_UNAVAILABLE;
            refuse(waitedFor, account, message, refusal == null ? error.rejected() : refusal);
            return;
        }
        for (StreamTarget stream : streams) {
            int attempt = message.attempt() + (stream.isTemplate() ? 1 : 0);
            admit(
                    stream,
                    account,
                    new Appended(message.subject(), message.reply(), message.headers(), message.payload(), attempt));
        }
        tasks.execute(this::flush);
    }

    /** Takes back a message whose stream was closed or deleted. Its template may create another stream. */
    void takeBack(StreamTarget stream, boolean isClosed, RouteCache account, Appended message) {
        awaited.returned(stream, isClosed, account, message);
    }

    /** Like {@link #reject}, for a message that is not yet part of a batch with flow control. */
    private void refuse(StreamTarget stream, RouteCache account, Appended message, Rejected reason) {
        if (!message.reply().isEmpty() && !stream.noAck()) {
            acks.refused(account, message.reply(), stream.name(), reason);
        }
    }

    private boolean append(StreamTarget stream, RouteCache account, Appended message) {
        int size = message.headers().size() + message.payload().size();
        boolean isLarge = size > LargeMessages.LARGE_BYTES;
        Rejected tooLarge = isLarge ? LargeMessages.refusal(size, router.featureLevel()) : null;
        if (tooLarge != null) {
            reject(stream, account, message, tooLarge);
            return true;
        }
        if (message.headers().size() > MAX_HEADER_BYTES) {
            reject(stream, account, message, JetStreamApiError.HEADERS_TOO_LARGE.rejected());
            return true;
        }
        StreamAppender appender = appender(stream.number());
        if (!appender.hasRoom(size)) {
            reject(stream, account, message, JetStreamApiError.TOO_MANY_REQUESTS.rejected());
            return true;
        }
        if (isLarge) {
            appender.addAlone(new AppendAnswer(stream, account, acks, this), message);
            return !appender.isFilling();
        }
        if (!appender.isOpen()) {
            appender.open(new AppendAnswer(stream, account, acks, this));
            toFlush.add(appender);
        }
        appender.add(message);
        return !appender.isFilling();
    }

    private void reject(StreamTarget stream, RouteCache account, Appended message, Rejected reason) {
        if (!message.reply().isEmpty() && !stream.noAck()) {
            acks.rejected(account, message.reply(), stream, reason);
        } else if (message.payload().size() > LargeMessages.LARGE_BYTES) {
            LOG.warn(
                    "large message is not stored stream={} bytes={} cause={}",
                    stream.name(),
                    message.payload().size(),
                    reason.description());
        }
    }

    /**
     * Calls {@code resume} on the loop when the stream has room again, or is stalled and will reject messages instead.
     */
    public void whenRoom(StreamTarget stream, Runnable resume) {
        if (awaited.isFilling()) {
            awaited.whenRoom(resume);
        } else {
            appender(stream.number()).whenRoom(resume);
        }
    }

    /** Completes, on the loop, once the stream has answered the messages that were added so far. */
    public CompletableFuture<?> answered(int stream) {
        if (stream == StreamTarget.TEMPLATE) {
            return awaited.released((account, subject) -> answered(router.streams(account, subject)));
        }
        StreamAppender appender = appenders.get(stream);
        return appender == null ? CompletableFuture.completedFuture(null) : appender.answered();
    }

    private CompletableFuture<?> answered(List<StreamTarget> streams) {
        return CompletableFuture.allOf(
                streams.stream().map(stream -> answered(stream.number())).toArray(CompletableFuture[]::new));
    }

    /** Sends the messages added so far. */
    public void flush() {
        if (!toFlush.isEmpty()) {
            List<StreamAppender> now = List.copyOf(toFlush);
            toFlush.clear();
            now.forEach(StreamAppender::flush);
        }
    }

    /** Sends an operation to the stream, after this loop's pending messages for it. On the loop. */
    public CompletableFuture<FrameOutcome> submit(int stream, FrameOperation operation) {
        CompletableFuture<FrameOutcome> future = new CompletableFuture<>();
        appender(stream).submit(operation, new OperationAnswer(future));
        return future;
    }

    /** Routes a message again after the stream reported that it no longer captures the subject. */
    void routeAgain(RouteCache account, Appended message) {
        if (message.attempt() < MAX_ATTEMPTS) {
            for (StreamTarget stream : router.streams(account, message.subject())) {
                if (stream.isTemplate()) {
                    await(stream, account, message);
                } else {
                    append(stream, account, message);
                }
            }
            tasks.execute(this::flush);
        }
    }

    private StreamAppender appender(int stream) {
        StreamAppender known = appenders.get(stream);
        if (known != null) {
            return known;
        }
        if (appenders.size() >= sweepAtSize) {
            appenders.values().removeIf(StreamAppender::isIdle);
            sweepAtSize = Math.max(SWEEP_SIZE, 2 * appenders.size());
        }
        StreamAppender fresh = new StreamAppender(
                progress -> new FrameSender(stream, client, tasks, this::nextProposer, progress), tasks, memory);
        appenders.put(stream, fresh);
        return fresh;
    }

    private ProposerId nextProposer() {
        return new ProposerId(gateway, loop, ++lastProposer);
    }
}
