package io.tidemark.gateway.api.backup;

import io.tidemark.gateway.api.advisory.Advisories;
import io.tidemark.gateway.api.request.ApiCall;
import io.tidemark.gateway.api.request.ApiRequest;
import io.tidemark.gateway.api.request.ApiServices;
import io.tidemark.gateway.json.api.ApiErrorJson;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives a backup from a client in chunks, writes it to a file, and restores the stream from that file once it is
 * complete.
 */
public final class RestoreJob {
    /** The type of the response to the last chunk. */
    public static final String ANSWER = "stream_create_response";

    private static final Logger LOG = LoggerFactory.getLogger(RestoreJob.class);
    private static final int MAX_CHUNKS = 64;
    private static final long CHUNK_WAIT_SECONDS = 5;

    private final ApiServices services;
    private final Advisories advisories;
    private final ApiCall call;
    private final StreamRestorer restorer;
    private final Uploads uploads;
    private final Supplier<Bytes> restored;
    private final BlockingQueue<ApiRequest> chunks = new ArrayBlockingQueue<>(MAX_CHUNKS);

    /** The chunk being written, or null. Owned by the job's thread. */
    private @Nullable ApiRequest taken;

    /** The bytes counted in {@link #uploads}. Owned by the job's thread. */
    private long uploadedBytes;

    /** Guarded by this. */
    private boolean hasEnded;

    /** {@code restored} builds the response with the new stream's info. */
    public RestoreJob(
            ApiServices services,
            Advisories advisories,
            ApiCall call,
            StreamRestorer restorer,
            Uploads uploads,
            Supplier<Bytes> restored) {
        this.services = services;
        this.advisories = advisories;
        this.call = call;
        this.restorer = restorer;
        this.uploads = uploads;
        this.restored = restored;
    }

    /** Queues a chunk. An empty chunk marks the end. May be called on any thread. */
    public synchronized void take(ApiRequest chunk) {
        int size = chunk.payload().size();
        if (hasEnded) {
            answer(chunk, failure("it has ended"));
        } else if (!uploads.memory().take(size)) {
            answer(chunk, failure("the backups that are being restored need more memory than this node has"));
        } else if (!chunks.offer(chunk)) {
            uploads.memory().giveBack(size);
            answer(chunk, failure("more than " + MAX_CHUNKS + " chunks on their way"));
        }
    }

    /** Responds to the chunks that are still queued, and releases their memory. */
    private synchronized void end(Bytes answer) {
        hasEnded = true;
        for (ApiRequest chunk = chunks.poll(); chunk != null; chunk = chunks.poll()) {
            uploads.memory().giveBack(chunk.payload().size());
            answer(chunk, answer);
        }
    }

    public void run() {
        long startNanos = services.nowNanos().getAsLong();
        Path file = null;
        try {
            file = Files.createTempFile(services.scratch(), "restore-", ".s2");
            ApiRequest last = receive(file);
            if (last == null) {
                LOG.warn("restore cancelled, no chunk came for {} s stream={}", CHUNK_WAIT_SECONDS, call.streamName());
                return;
            }
            long bytes = Files.size(file);
            answer(last, restore(file));
            advisories.restoreCompleted(call.request(), call.streamName(), startNanos, bytes);
        } catch (IOException e) {
            LOG.warn("restore failed stream={} cause={}", call.streamName(), e.toString());
            Bytes failure = e instanceof StreamRestorer.RefusedException refused
                    ? ApiErrorJson.response(ANSWER, refused.reason())
                    : failure(String.valueOf(e.getMessage()));
            if (taken != null) {
                answer(taken, failure);
            }
            end(failure);
        } finally {
            end(failure("it has ended"));
            delete(file);
            uploads.remove(call.account(), uploadedBytes);
        }
    }

    /** Writes the chunks to the file. Returns the final empty chunk, or null on a timeout. */
    private @Nullable ApiRequest receive(Path file) throws IOException {
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 16)) {
            while (true) {
                ApiRequest chunk = chunks.poll(CHUNK_WAIT_SECONDS, TimeUnit.SECONDS);
                taken = chunk;
                if (chunk == null || chunk.payload().isEmpty()) {
                    return chunk;
                }
                uploads.memory().giveBack(chunk.payload().size());
                Optional<Rejected> full = uploads.add(
                        call.account(), restorer.config(), chunk.payload().size());
                if (full.isPresent()) {
                    throw new StreamRestorer.RefusedException(full.get());
                }
                uploadedBytes += chunk.payload().size();
                out.write(
                        chunk.payload().array(),
                        chunk.payload().offset(),
                        chunk.payload().size());
                answer(chunk, Bytes.EMPTY);
                taken = null;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private Bytes restore(Path file) {
        try {
            restorer.restore(file, uploads.memory());
            advisories.streamCreated(call.account(), call.streamName());
            return restored.get();
        } catch (StreamRestorer.RefusedException e) {
            return ApiErrorJson.response(ANSWER, e.reason());
        } catch (IOException | CompletionException e) {
            Throwable cause = UnavailableException.causeOf(e);
            LOG.warn("restore failed stream={} cause={}", call.streamName(), String.valueOf(cause));
            return failure(String.valueOf(cause.getMessage()));
        }
    }

    private static Bytes failure(String cause) {
        return ApiErrorJson.response(ANSWER, JetStreamApiError.RESTORE_FAILED.with(cause));
    }

    private void answer(ApiRequest chunk, Bytes json) {
        if (!chunk.reply().isEmpty()) {
            services.replies().reply(chunk.account(), chunk.reply(), Bytes.EMPTY, json);
        }
    }

    private static void delete(@Nullable Path file) {
        try {
            if (file != null) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            LOG.warn("can't delete the upload of a restore: {}", file, e);
        }
    }
}
