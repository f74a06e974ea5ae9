package io.tidemark.gateway.api.backup;

import io.tidemark.gateway.api.advisory.Advisories;
import io.tidemark.gateway.api.request.ApiRequest;
import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.gateway.backup.ArchivedConsumer;
import io.tidemark.gateway.backup.ArchivedMessage;
import io.tidemark.gateway.backup.BackupWriter;
import io.tidemark.gateway.json.api.BackupJson;
import io.tidemark.gateway.json.api.BackupJson.SnapshotRequest;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.LargeBudget;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.ConsumerStatus;
import io.tidemark.stream.command.StreamResponse.StreamStatus;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.model.message.StoredMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a backup of one stream to one client, reading it page by page from the stream's leader. The stream stays in
 * use; messages stored after the backup began aren't included.
 */
public final class SnapshotJob {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotJob.class);
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final int PAGE_MESSAGES = 10_000;
    private static final int PAGE_BYTES = 1 << 20;
    private static final long INTEREST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long INTEREST_LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final ApiServices services;
    private final Advisories advisories;
    private final ApiRequest client;
    private final SnapshotRequest request;
    private final StreamAssignment stream;
    private final StreamStatus status;
    private final ChunkOutput out;
    private final LargeBudget largePages;

    /** The memory for the large messages of the current page. Owned by the job's thread. */
    private LargeBudget.@Nullable Reservation reserved;

    /** The client has stopped receiving the backup. */
    static final class Abandoned extends IOException {
        private static final long serialVersionUID = 1;

        Abandoned(String status) {
            super(status);
        }
    }

    /** The ack subject of a chunk is {@code ackPrefix} followed by the chunk's size and number. */
    public SnapshotJob(
            ApiServices services,
            Advisories advisories,
            ApiRequest client,
            SnapshotRequest request,
            StreamAssignment stream,
            StreamStatus status,
            String ackPrefix,
            LargeBudget largePages) {
        this.largePages = largePages;
        this.services = services;
        this.advisories = advisories;
        this.client = client;
        this.request = request;
        this.stream = stream;
        this.status = status;
        out = new ChunkOutput(
                (reply, chunk) -> services.replies().request(client.account(), request.deliverSubject(), reply, chunk),
                ackPrefix,
                request.chunkSize(),
                request.windowSize());
    }

    /** May be called on any thread. */
    public void acked(String size) {
        try {
            out.acked(Long.parseLong(size));
        } catch (NumberFormatException e) {
            LOG.debug("not an ack of a backup: size={}", size);
        }
    }

    public void run() {
        long startNanos = services.nowNanos().getAsLong();
        String name = stream.config().name();
        String error = "";
        String end = "204";
        try {
            awaitInterest();
            write();
        } catch (Abandoned e) {
            error = String.valueOf(e.getMessage());
            end = "408 " + error;
        } catch (IOException | CompletionException e) {
            Throwable cause = UnavailableException.causeOf(e);
            error = String.valueOf(cause.getMessage());
            end = "500 " + error.replaceAll("[\r\n]", " ");
        }
        if (!error.isEmpty()) {
            LOG.warn("backup ended stream={} cause={}", name, error);
        }
        services.replies()
                .reply(
                        client.account(),
                        request.deliverSubject(),
                        Bytes.utf8("NATS/1.0 " + end + "\r\n\r\n"),
                        Bytes.EMPTY);
        advisories.snapshotCompleted(client, name, startNanos, error);
    }

    /**
     * Waits for the client's subscription, which may arrive after the response. A matching wildcard subscription counts
     * only after the timeout, because it may be the client's inbox for other responses, which drops the chunks.
     */
    private void awaitInterest() throws Abandoned {
        long until = System.nanoTime() + INTEREST_WAIT_NANOS;
        while (!services.replies().hasExactSubscription(client.account(), request.deliverSubject())) {
            if (System.nanoTime() - until > 0) {
                if (services.replies().hasSubscribers(client.account(), request.deliverSubject())) {
                    return;
                }
                throw new Abandoned("No Interest");
            }
            LockSupport.parkNanos(INTEREST_LOOK_NANOS);
        }
    }

    private void write() throws IOException {
        List<ConsumerStatus> consumers = request.noConsumers() ? List.of() : consumers();
        long nowNanos = services.nowNanos().getAsLong();
        StreamState state = status.state();
        try (BackupWriter writer = new BackupWriter(out, BackupJson.state(state, consumers.size()), nowNanos)) {
            for (ConsumerStatus consumer : consumers) {
                writer.consumer(
                        new ArchivedConsumer(
                                consumer.config().name(), BackupJson.consumer(consumer, state.lastSequence())),
                        nowNanos);
            }
            BackupThrottle pace = new BackupThrottle(
                    Runtime.getRuntime().availableProcessors(), state.lastSequence(), System.nanoTime());
            long next = Math.max(1, state.firstSequence());
            while (next <= state.lastSequence()) {
                if (reserved != null) {
                    reserved.granted().join();
                }
                next = writePage(writer, pace, next);
            }
        } finally {
            releasePage();
        }
    }

    /** Returns the next sequence to read: the same one if the page is large and must wait for memory. */
    private long writePage(BackupWriter writer, BackupThrottle pace, long from) throws IOException {
        long begunAtNanos = System.nanoTime();
        StreamResponse.Messages read = messages(from);
        long largeBytes = read.largeBytes();
        if (largeBytes > 0 && (reserved == null || !reserved.covers(largeBytes))) {
            releasePage();
            reserved = largePages.reserve(largeBytes);
            if (!reserved.isGranted()) {
                return from;
            }
        }
        long last = status.state().lastSequence();
        List<StoredMessage> page = read.messages();
        for (StoredMessage message : page) {
            if (message.sequence() <= last) {
                writer.message(ArchivedMessage.of(message));
            }
        }
        long next = page.isEmpty() ? Long.MAX_VALUE : page.get(page.size() - 1).sequence() + 1;
        if (next <= last) {
            LockSupport.parkNanos(pace.restNanos(read.lastSequence(), begunAtNanos, System.nanoTime()));
        }
        releasePage();
        return next;
    }

    private void releasePage() {
        if (reserved != null) {
            reserved.close();
            reserved = null;
        }
    }

    private List<ConsumerStatus> consumers() throws IOException {
        StreamResponse response = services.streams()
                .ask(new StreamRequest.DescribeConsumers(stream.number(), stream.revision(), List.of()), DEADLINE)
                .join();
        if (response instanceof StreamResponse.ConsumerStatuses statuses) {
            return statuses.consumers();
        }
        throw new IOException("the stream's consumers can't be read");
    }

    private StreamResponse.Messages messages(long from) throws IOException {
        MessageSelector selector =
                new MessageSelector(MessageSelector.Kind.NEXT, from, 0, List.of(), PAGE_MESSAGES, PAGE_BYTES, 0, 0);
        StreamResponse response = services.streams()
                .ask(new StreamRequest.ReadMessages(stream.number(), selector), DEADLINE)
                .join();
        if (response instanceof StreamResponse.Messages messages) {
            return messages;
        }
        throw new IOException("the stream can't be read");
    }
}
