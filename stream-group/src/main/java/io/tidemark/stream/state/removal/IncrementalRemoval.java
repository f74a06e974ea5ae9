package io.tidemark.stream.state.removal;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.FrameOperation.Purge;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEffect.Cause;
import io.tidemark.stream.command.StreamReply.FrameOutcome.Purged;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.read.MessageCursor;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.PurgeRequests;
import io.tidemark.stream.state.table.RemovalRows;
import io.tidemark.stream.state.table.StreamTables;
import io.tidemark.stream.state.table.SubjectMatches;
import io.tidemark.stream.state.table.SubjectSummary.Location;
import io.tidemark.stream.state.table.Totals;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs removals that are too large for one command. Each removal stores its progress in a {@link RemovalRows} row, and
 * {@link #proceed} does the next step.
 */
public final class IncrementalRemoval {
    /** The most subjects that one step examines, which bounds a step that removes little. */
    private static final int MAX_SUBJECTS = 20_000;

    private final StreamContent content;
    private final Position position;
    private final WriteBatch batch;
    private final List<StreamEffect> effects;

    public IncrementalRemoval(StreamContent content, Position position, WriteBatch batch, List<StreamEffect> effects) {
        this.content = content;
        this.position = position;
        this.batch = batch;
        this.effects = effects;
    }

    /** Runs the next step of one unfinished removal. */
    public void proceed(long limit) {
        if (content.totals.holdsPendingDeletes) {
            new PurgeRequests(content.stream, position, batch, effects)
                    .takeAbandoned()
                    .forEach(purge -> note(purge, Cause.PURGE));
        }
        if (content.isRemoving) {
            if (!purge(limit) && !limitSubjects(limit)) {
                dropUnneeded(limit);
            }
            content.isRemoving = RemovalRows.isLeft(batch, content.stream);
            if (content.isRemoving) {
                left();
            }
        }
        if (content.isRemoving || content.mayHoldPendingDeletes()) {
            showPendingDeletes();
        }
    }

    /** Updates the flag in the totals that tells readers to check for {@code PendingDeletes}. */
    public void showPendingDeletes() {
        Totals totals = content.totals;
        boolean knowsPendingDeletes = content.appliesAtLeast(ApplyVersion.FORMAT_6);
        boolean holdsPendingDeletes = knowsPendingDeletes
                && (RemovalRows.limitsSubjects(batch, content.stream)
                        || !RemovalRows.purges(batch, content.stream).isEmpty());
        if (totals.holdsPendingDeletes && !holdsPendingDeletes) {
            effects.add(new StreamEffect.MaintenanceNeeded(content.stream)); // enforcement of the limits was deferred
        }
        if (holdsPendingDeletes != totals.holdsPendingDeletes || knowsPendingDeletes != totals.knowsPendingDeletes) {
            totals.holdsPendingDeletes = holdsPendingDeletes;
            totals.knowsPendingDeletes = knowsPendingDeletes;
            totals.write(batch, content.stream);
        }
    }

    private void left() {
        content.isRemoving = true;
        effects.add(new StreamEffect.MaintenanceNeeded(content.stream));
    }

    // ---- purges

    /** Runs a purge. Stores the remainder for later steps, unless the requester submits the next step itself. */
    public Purged purge(Purge purge, Cause cause, long limit) {
        Purged purged = new PurgeExecution(content, position, batch, effects, cause, limit).carryOut(purge);
        Purge rest = purged.rest();
        if (rest != null && !purge.inSteps()) {
            note(rest, cause);
        }
        if (rest != null || content.totals.holdsPendingDeletes) {
            showPendingDeletes();
        }
        return purge.inSteps() ? purged : new Purged(purged.count());
    }

    private void note(Purge rest, Cause cause) {
        Bytes from = Bytes.utf8(rest.fromSubject());
        long number = position.index();
        Bytes key = purgeKey(number);
        while (batch.get(StreamTables.STATE, key) != null) {
            key = purgeKey(++number);
        }
        batch.put(
                StreamTables.STATE,
                key,
                new BytesWriter(64)
                        .u8(cause == Cause.ROLLUP ? 1 : 0)
                        .i64(rest.beforeSequence())
                        .i64(rest.keep())
                        .varint(from.size())
                        .bytes(from)
                        .bytes(Bytes.utf8(rest.filter()))
                        .toBytes());
        left();
    }

    private boolean purge(long limit) {
        Bytes first = purgeKey(0);
        Bytes key;
        BytesReader value;
        try (Cursor cursor = batch.scan(StreamTables.STATE, first, purgeKey(Long.MAX_VALUE))) {
            if (!cursor.next()) {
                return false;
            }
            key = cursor.key();
            value = new BytesReader(cursor.value());
        }
        batch.delete(StreamTables.STATE, key);
        Cause cause = value.u8() == 1 ? Cause.ROLLUP : Cause.PURGE;
        purge(RemovalRows.decode(value), cause, limit);
        return true;
    }

    private Bytes purgeKey(long number) {
        return StreamTables.stateKey(content.stream, StreamTables.PURGE_ROW)
                .concat(new BytesWriter(8).i64(number).toBytes());
    }

    // ---- the per-subject limit

    /** Starts trimming every subject after the per-subject limit was lowered. */
    public void limitSubjects() {
        batch.put(StreamTables.STATE, key(StreamTables.SUBJECT_LIMIT_ROW), Bytes.EMPTY);
        limitSubjects(content.maxRemoved);
        if (content.appliesAtLeast(ApplyVersion.FORMAT_6)) {
            // This step may have finished an earlier limit change. Match a restarted replica, which finds no row.
            content.isRemoving = RemovalRows.isLeft(batch, content.stream);
        }
        showPendingDeletes();
    }

    private boolean limitSubjects(long limit) {
        Bytes key = key(StreamTables.SUBJECT_LIMIT_ROW);
        Bytes from = batch.get(StreamTables.STATE, key);
        if (from == null) {
            return false;
        }
        long max = content.config.limits().maxMessagesPerSubject();
        Removal removal = new Removal(content, position, batch, effects);
        Bytes next = max > 0 ? markExcess(removal, from, max, limit) : null;
        removal.commit(Cause.LIMITS);
        if (next == null) {
            batch.delete(StreamTables.STATE, key);
        } else {
            batch.put(StreamTables.STATE, key, next);
            left();
        }
        return true;
    }

    /** Returns the subject to resume at; null if none remains. */
    private @Nullable Bytes markExcess(Removal removal, Bytes from, long max, long limit) {
        removal.fromOldest();
        int looked = 0;
        try (SubjectMatches matches =
                new SubjectMatches(batch, content.stream, content.totals, SubjectFilter.ALL, from)) {
            while (matches.next()) {
                if (looked++ == MAX_SUBJECTS || removal.isFull(limit)) {
                    return matches.subject();
                }
                long excess = matches.summary().count - max;
                long wanted = Math.min(excess, limit - removal.count());
                for (Location place : removal.oldest(matches.subject(), matches.summary(), wanted)) {
                    removal.mark(place, matches.subject());
                }
                if (excess > wanted) {
                    return matches.subject();
                }
            }
        }
        return null;
    }

    // ---- interest

    /** Removes the messages that no consumer of an interest stream needs. */
    public void dropUnneeded() {
        dropUnneededFrom(content.totals.firstSequence);
    }

    /** Like {@link #dropUnneeded()}, when messages before {@code sequence} are unaffected. */
    public void dropUnneededFrom(long sequence) {
        Totals totals = content.totals;
        if (content.config.retention() != Retention.INTEREST || totals.messages == 0) {
            return;
        }
        if (content.consumers.count() == 0) {
            new Removal(content, position, batch, effects).removeAll(Cause.ACKED, totals.lastSequence + 1);
            return;
        }
        if (sequence > totals.lastSequence) {
            return;
        }
        if (totals.messages > content.maxRemoved) {
            new PrefixTruncation(content, position, batch, effects).below(content.consumers.neededFrom(), Cause.ACKED);
        }
        Bytes key = key(StreamTables.INTEREST_ROW);
        Bytes running = batch.get(StreamTables.STATE, key);
        if (running == null) {
            long first = Math.max(sequence, totals.firstSequence);
            look(first, totals.lastSequence + 1, false, content.maxRemoved);
        } else {
            BytesReader round = new BytesReader(running);
            batch.put(StreamTables.STATE, key, round(round.i64(), round.i64(), true));
        }
    }

    /**
     * Like {@link #dropUnneeded()}, for a sequence range in which more messages were settled than one command checks.
     */
    public void dropUnneeded(long from, long end) {
        Bytes key = key(StreamTables.INTEREST_ROW);
        Bytes running = batch.get(StreamTables.STATE, key);
        if (running == null) {
            look(from, end, false, content.maxRemoved);
        } else {
            BytesReader round = new BytesReader(running);
            long next = Math.min(round.i64(), from);
            batch.put(StreamTables.STATE, key, round(next, Math.max(round.i64(), end), round.u8() == 1));
        }
    }

    private void dropUnneeded(long limit) {
        Bytes running = batch.get(StreamTables.STATE, key(StreamTables.INTEREST_ROW));
        if (running != null) {
            BytesReader round = new BytesReader(running);
            look(round.i64(), round.i64(), round.u8() == 1, limit);
        }
    }

    /** Runs one step of a pass. A pass requested in the meantime starts when this one is complete. */
    private void look(long from, long end, boolean isAskedAgain, long limit) {
        Removal removal = new Removal(content, position, batch, effects);
        long next = content.config.retention() == Retention.INTEREST ? markUnneeded(removal, from, end, limit) : 0;
        removal.commit(Cause.ACKED);
        Bytes key = key(StreamTables.INTEREST_ROW);
        if (next > 0) {
            batch.put(StreamTables.STATE, key, round(next, end, isAskedAgain));
            left();
        } else if (isAskedAgain) {
            batch.put(
                    StreamTables.STATE,
                    key,
                    round(content.totals.firstSequence, content.totals.lastSequence + 1, false));
            left();
        } else {
            batch.delete(StreamTables.STATE, key);
        }
    }

    /** Returns the sequence to resume at; 0 if the pass is complete. */
    private long markUnneeded(Removal removal, long from, long end, long limit) {

        long looked = 0;
        long bytes = 0;
        try (MessageCursor messages = new StreamReader(batch, content.stream).scan(SubjectFilter.ALL, from)) {
            while (messages.next()) {
                StoredMessage message = messages.message();
                long sequence = message.sequence();
                if (sequence >= end) {
                    return 0;
                }
                if (looked++ == limit || bytes > Removal.MAX_READ) {
                    return sequence;
                }
                bytes += message.payload().size() + message.headers().size();
                if (!content.consumers.isNeeded(batch, sequence, message.subject())) {
                    removal.mark(sequence);
                }
            }
            return 0;
        }
    }

    private static Bytes round(long next, long end, boolean isAskedAgain) {
        return new BytesWriter(17).i64(next).i64(end).u8(isAskedAgain ? 1 : 0).toBytes();
    }

    private Bytes key(int row) {
        return StreamTables.stateKey(content.stream, row);
    }
}
