package io.tidemark.stream.state.append;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.header.MessageTtl;
import io.tidemark.stream.state.header.PublishHeaders;
import io.tidemark.stream.state.read.MessageCursor;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.DueTable;
import io.tidemark.stream.state.table.StreamTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Starts the TTLs of the messages that a stream stored before it allowed TTLs, as a mirror or a source may have. Works
 * in bounded steps. One instance per command.
 */
public final class TtlScan {
    private static final long MAX_READ_BYTES = 16 << 20;

    private final StreamContent content;
    private final WriteBatch batch;
    private final List<StreamEffect> effects;
    private final Bytes key;

    public TtlScan(StreamContent content, WriteBatch batch, List<StreamEffect> effects) {
        this.content = content;
        this.batch = batch;
        this.effects = effects;
        key = StreamTables.stateKey(content.stream, StreamTables.TTL_SCAN_ROW);
    }

    /** Schedules a scan of the messages that are stored now. */
    public void begin() {
        if (content.totals.messages > 0) {
            continueAt(content.totals.firstSequence, content.totals.lastSequence);
        }
    }

    /** Reads up to {@code limit} messages, if a scan is in progress. */
    public void proceed(int limit) {
        Bytes row = batch.get(StreamTables.STATE, key);
        if (row == null) {
            return;
        }
        BytesReader range = new BytesReader(row);
        long from = range.i64();
        long last = range.i64();
        List<DueTable.Row> timers = new ArrayList<>();
        List<Long> ageless = new ArrayList<>();
        long next = read(from, last, limit, timers, ageless);
        for (long sequence : ageless) {
            content.blocks.update(
                    batch,
                    Objects.requireNonNull(content.blocks.holding(batch, sequence))
                            .withAgeless(sequence));
        }
        timers.forEach(timer -> content.due.add(batch, timer.atNanos(), timer.sequence(), timer.kind()));
        content.due.announce(effects);
        if (next > last) {
            batch.delete(StreamTables.STATE, key);
        } else {
            continueAt(next, last);
        }
    }

    /** Returns the sequence at which the next step starts. */
    private long read(long from, long last, int limit, List<DueTable.Row> timers, List<Long> ageless) {
        long bytes = 0;
        try (MessageCursor messages = new StreamReader(batch, content.stream).scan(SubjectFilter.ALL, from)) {
            for (int count = 0; messages.next(); count++) {
                StoredMessage message = messages.message();
                if (message.sequence() > last || count >= limit || bytes > MAX_READ_BYTES) {
                    return message.sequence();
                }
                bytes += message.headers().size() + (long) message.payload().size();
                String ttl = PublishHeaders.scan(message.headers()).ttl;
                long ttlNanos = ttl == null ? 0 : MessageTtl.nanos(ttl);
                if (ttlNanos == MessageTtl.NEVER) {
                    ageless.add(message.sequence());
                } else if (ttlNanos > 0) {
                    timers.add(new DueTable.Row(
                            MessageTtl.expiresAt(message.timeNanos(), ttlNanos),
                            message.sequence(),
                            DueTable.Kind.EXPIRE));
                }
            }
        }
        return last + 1;
    }

    private void continueAt(long next, long last) {
        batch.put(
                StreamTables.STATE, key, new BytesWriter(16).i64(next).i64(last).toBytes());
        effects.add(new StreamEffect.MaintenanceNeeded(content.stream));
    }
}
