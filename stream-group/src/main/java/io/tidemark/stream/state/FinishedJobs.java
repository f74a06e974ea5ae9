package io.tidemark.stream.state;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEffect.Cause;
import io.tidemark.stream.model.ConfigCodec;
import io.tidemark.stream.model.StoredMessage;
import io.tidemark.stream.model.StreamConfig.Retention;
import io.tidemark.stream.model.SubjectFilter;
import java.util.List;

/**
 * Removes the jobs of a work queue that their workers have acked, and that stayed for a copy which is deleted now. Jobs that no
 * consumer wants stay. A part goes with each {@link #proceed}.
 *
 * <pre>
 *   FINISHED_JOBS_ROW, id of the copy's consumer     next sequence (8) | that consumer's config
 * </pre>
 */
final class FinishedJobs {
    private final StreamContent content;
    private final Position position;
    private final WriteBatch batch;
    private final List<StreamEffect> effects;

    FinishedJobs(StreamContent content, Position position, WriteBatch batch, List<StreamEffect> effects) {
        this.content = content;
        this.position = position;
        this.batch = batch;
        this.effects = effects;
    }

    static void begin(WriteBatch batch, int stream, ConsumerState removed) {
        goOnWith(
                batch,
                prefix(stream).concat(Bytes.utf8(removed.id())),
                removed.neededFrom(),
                ConfigCodec.encode(removed.config()));
    }

    static boolean isLeft(Reads reads, int stream) {
        try (Cursor rows = rows(reads, stream)) {
            return rows.next();
        }
    }

    /** Looks at up to {@code limit} messages. */
    void proceed(long limit) {
        Bytes key;
        BytesReader value;
        try (Cursor rows = rows(batch, content.stream)) {
            if (!rows.next()) {
                return;
            }
            key = rows.key();
            value = new BytesReader(rows.value());
        }
        long from = Math.max(value.i64(), content.totals.firstSequence);
        Bytes config = value.rest();
        SubjectFilter copied =
                SubjectFilter.of(ConfigCodec.decodeConsumer(config).filterSubjects());
        Removal removal = new Removal(content, position, batch, effects);
        long next = content.config.retention() == Retention.WORK_QUEUE
                ? Unfinished.markWhere(
                        new StreamReader(batch, content.stream),
                        removal,
                        from,
                        Long.MAX_VALUE,
                        limit,
                        job -> copied.matches(job.subject()) && isFinished(job))
                : 0;
        removal.commit(Cause.ACKED);
        if (next == 0) {
            batch.delete(StreamTables.STATE, key);
        } else {
            goOnWith(batch, key, next, config);
        }
        effects.add(new StreamEffect.FreeNeeded(content.stream));
    }

    private boolean isFinished(StoredMessage job) {
        return content.consumers.isWanted(job.subject())
                && !content.consumers.isNeeded(batch, job.sequence(), job.subject());
    }

    private static void goOnWith(WriteBatch batch, Bytes key, long next, Bytes config) {
        batch.put(
                StreamTables.STATE,
                key,
                new BytesWriter(8 + config.size()).i64(next).bytes(config).toBytes());
    }

    private static Cursor rows(Reads reads, int stream) {
        return reads.scan(StreamTables.STATE, prefix(stream), prefix(stream).prefixEnd());
    }

    private static Bytes prefix(int stream) {
        return StreamTables.stateKey(stream, StreamTables.FINISHED_JOBS_ROW);
    }
}
