package io.tidemark.stream.state.append;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.model.ZoneOffsets;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.header.PublishHeaders;
import io.tidemark.stream.state.table.DueTable;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a stream's timed work (message TTLs, schedules, batch timeouts) and reports the next due time. One instance per
 * command.
 */
public final class DueWork {
    /**
     * Limits the scheduled messages that one command buffers in memory. Further schedules wait for the next command.
     */
    private static final int MAX_PRODUCED_BYTES = 4 << 20;

    private static final long ROOM_WAIT_NANOS = 1_000_000_000L;
    private static final long RESTORE_WAIT_NANOS = 1_000_000_000L;

    /** Retry delay for a schedule whose time zone the leader does not know. A later leader may know the zone. */
    private static final long UNKNOWN_ZONE_WAIT_NANOS = 60_000_000_000L;

    private final StreamContent content;
    private final Position position;
    private final WriteBatch batch;
    private final List<StreamEffect> effects;

    /** Due schedules whose time zones the entry does not carry. */
    private final List<DueTable.Row> withoutZone = new ArrayList<>();

    public DueWork(StreamContent content, Position position, WriteBatch batch, List<StreamEffect> effects) {
        this.content = content;
        this.position = position;
        this.batch = batch;
        this.effects = effects;
    }

    /** Processes up to {@code limit} rows. A schedule whose message exceeds {@code roomBytes} is postponed. */
    public void run(int limit, long roomBytes) {
        if (content.appliesAtLeast(ApplyVersion.FORMAT_6) && content.config.isBeingRestored()) {
            // Delete markers and scheduled messages would use the sequences of messages that are not yet restored.
            effects.add(new StreamEffect.DueAt(content.stream, position.timeNanos() + RESTORE_WAIT_NANOS));
            return;
        }
        List<Long> expired = new ArrayList<>();
        MessageBlock.Builder produced = new MessageBlock.Builder(0);
        for (DueTable.Row row : content.due.due(batch, position.timeNanos(), limit)) {
            if (produced.size() >= MAX_PRODUCED_BYTES && content.appliesAtLeast(ApplyVersion.FORMAT_6)) {
                break;
            }
            content.due.take(batch, row);
            switch (row.kind()) {
                case EXPIRE -> expired.add(row.sequence());
                case PUBLISH -> publish(row, produced, roomBytes);
            }
        }
        withoutZone.forEach(row -> content.due.add(batch, row.atNanos(), row.sequence(), row.kind()));
        if (produced.count() > 0) {
            new Appender(content, position, produced.build(), batch, effects).appendOwn();
        }
        if (!expired.isEmpty()) {
            int done = new Expiry(content, position, batch, effects).remove(expired);
            for (long sequence : expired.subList(done, expired.size())) {
                content.due.add(batch, position.timeNanos(), sequence, DueTable.Kind.EXPIRE);
            }
        }
        content.batches.expire(batch, position.timeNanos(), effects);
        long next = content.due.nextAtNanos(batch);
        long nextBatch = content.batches.expiresAtNanos();
        long earliest = next == 0 ? nextBatch : Math.min(next, nextBatch);
        if (earliest != Long.MAX_VALUE) {
            effects.add(new StreamEffect.DueAt(content.stream, earliest));
        }
    }

    private void publish(DueTable.Row row, MessageBlock.Builder into, long roomBytes) {
        long sequence = row.sequence();
        StoredMessage schedule = content.blocks.find(batch, sequence);
        ScheduleRow state = new ScheduleRow(batch, content.stream, sequence);
        if (schedule == null
                || content.pendingDeletes(batch).includes(schedule)
                || state.isCancelled()
                || isReplaced(schedule)) {
            state.delete();
        } else if (!awaitsZone(row, schedule)) {
            MessageBlock.Builder one = new MessageBlock.Builder(0);
            long next = Schedules.fire(content, batch, position.timeNanos(), schedule, one);
            if (one.count() > 0 && (long) into.size() + one.size() > roomBytes) {
                next = position.timeNanos() + ROOM_WAIT_NANOS;
            } else if (one.count() > 0) {
                into.addRecord(one.build().walkTo(0).record());
            }
            if (next > 0) {
                content.due.add(batch, next, sequence, DueTable.Kind.PUBLISH);
            } else {
                state.delete();
            }
        }
    }

    /** A later message on the subject cancels the schedule, unless another schedule has published that message. */
    private boolean isReplaced(StoredMessage schedule) {
        StoredMessage last = content.appliesAtLeast(ApplyVersion.FORMAT_7)
                ? content.last(batch, Bytes.utf8(schedule.subject()))
                : null;
        return last != null
                && last.sequence() > schedule.sequence()
                && PublishHeaders.scan(last.headers()).scheduler == null;
    }

    /** Postpones a schedule until an entry carries its time zone. Returns true if postponed. */
    private boolean awaitsZone(DueTable.Row row, StoredMessage schedule) {
        String name = PublishHeaders.scan(schedule.headers()).scheduleTimeZone;
        if (name == null || !content.appliesAtLeast(ApplyVersion.FORMAT_7)) {
            return false;
        }
        ZoneOffsets zone = content.zones.find(name, position.timeNanos()).orElse(null);
        if (zone == null) {
            withoutZone.add(row);
            effects.add(new StreamEffect.ZoneNeeded(content.stream, name));
        } else if (!zone.isKnown()) {
            content.due.add(batch, position.timeNanos() + UNKNOWN_ZONE_WAIT_NANOS, row.sequence(), row.kind());
        }
        return zone == null || !zone.isKnown();
    }
}
