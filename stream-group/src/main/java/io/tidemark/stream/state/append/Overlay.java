package io.tidemark.stream.state.append;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.read.PendingDeletes;
import io.tidemark.stream.state.table.SubjectSummary;
import io.tidemark.stream.state.table.SubjectSummary.Location;
import io.tidemark.stream.state.table.Totals;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state that a stream will have once the accepted messages are written. The next message is validated against this
 * state. The stream does not change before {@link #write}, so a discarded overlay has no effect. One instance per
 * command.
 */
final class Overlay {
    private final StreamContent content;
    private final WriteBatch batch;
    private final Map<Bytes, Touched> touched = new LinkedHashMap<>();
    private final Map<Bytes, Long> ids = new LinkedHashMap<>();
    private long lastSequence;
    private long lastTimeNanos;
    private long firstAdded;
    private long messages;
    private long bytes;
    private long subjects;
    private @Nullable Bytes lastMessageId;
    /** The ID that the last {@link #find} did not find. */
    private @Nullable Bytes unknownId;

    /** For a stream with one message per subject: the messages that the added ones replace. */
    private final List<Location> replaced = new ArrayList<>();
    /** Whether {@link #replaced} lists every message that the per-subject limit removes. */
    private boolean knowsReplaced;

    private @Nullable PendingDeletes pendingDeletes;

    Overlay(StreamContent content, WriteBatch batch) {
        this.content = content;
        this.batch = batch;
        knowsReplaced = keepsLastOnly();
    }

    private boolean keepsLastOnly() {
        return content.config.limits().maxMessagesPerSubject() == 1 && content.appliesAtLeast(ApplyVersion.FORMAT_6);
    }

    /** A subject that this command publishes to, after the stream's subject transform. */
    static final class Touched {
        final Bytes subject;
        /**
         * Whether messages on this subject are stored. Interest streams store only subjects that a consumer matches.
         */
        final boolean wanted;
        /** The subject's stored summary. Owned by the index; do not modify. */
        final @Nullable SubjectSummary written;
        /** The sequence of the last stored message; 0 if there is none or all are {@link PendingDeletes}. */
        final long lastWritten;
        /** Offsets of the subject's messages in the next block. */
        final BitSet offsets = new BitSet();

        /** The counter's value; null until looked up. */
        @Nullable
        BigInteger counter;

        /** The counter's {@code CounterSources} header value, looked up together with the counter; empty if none. */
        String counterSources = "";

        private long added;
        private @Nullable Location first;
        private @Nullable Location last;

        private Touched(Bytes subject, boolean wanted, @Nullable SubjectSummary written, long lastWritten) {
            this.lastWritten = lastWritten;
            this.subject = subject;
            this.wanted = wanted;
            this.written = written;
        }

        /** Returns 0 if the subject has no message. */
        long lastSequence() {
            Location known = last;
            return known != null ? known.sequence() : lastWritten;
        }

        long count() {
            return added + (written == null ? 0 : written.count);
        }

        /** The subject's oldest message if not yet written; otherwise null. */
        @Nullable
        Location firstAdded() {
            return written == null ? first : null;
        }

        boolean isAdded() {
            return added > 0;
        }
    }

    Touched touch(Bytes subject) {
        Touched known = touched.get(subject);
        if (known != null) {
            return known;
        }
        Bytes own = Bytes.wrap(subject.toArray());
        boolean wanted = content.config.retention() != Retention.INTEREST || content.consumers.isWanted(own.utf8());
        SubjectSummary written = content.subjects.find(batch, own);
        long lastWritten = written == null || pendingDeletes().includesAll(own, written) ? 0 : written.last.sequence();
        Touched made = new Touched(own, wanted, written, lastWritten);
        touched.put(own, made);
        return made;
    }

    private PendingDeletes pendingDeletes() {
        if (pendingDeletes == null) {
            pendingDeletes = content.pendingDeletes(batch);
        }
        return pendingDeletes;
    }

    /** The number of messages that count against the per-subject limit; exact only below the limit. */
    long countForLimit(Touched subject) {
        long max = content.config.limits().maxMessagesPerSubject();
        SubjectSummary written = subject.written;
        return written == null
                        || max <= 0
                        || subject.count() < max
                        || pendingDeletes().isEmpty()
                ? subject.count()
                : subject.added + pendingDeletes().unpurged(subject.subject, written, max);
    }

    Iterable<Touched> touched() {
        return touched.values();
    }

    long lastSequence() {
        return lastSequence == 0 ? content.totals.lastSequence : lastSequence;
    }

    long messages() {
        return content.totals.messages + messages;
    }

    long bytes() {
        return content.totals.bytes + bytes;
    }

    /** The ID of the last accepted message; empty if that message had none. */
    Bytes lastMessageId() {
        return lastMessageId == null ? content.totals.lastMessageId : lastMessageId;
    }

    /** The sequence stored with this ID within the deduplication window; 0 if none. */
    long find(Bytes id, long nowNanos) {
        Long taken = ids.get(id);
        long sequence =
                taken != null ? taken : content.dedup.find(batch, id, nowNanos, content.config.duplicateWindowNanos());
        unknownId = sequence == 0 ? id : null;
        return sequence;
    }

    void remember(Bytes id, long sequence, long nowNanos) {
        if (!id.equals(unknownId)) {
            content.dedup.notePossibleReuse(nowNanos);
        }
        unknownId = null;
        ids.put(id, sequence);
    }

    /** Uses up a sequence, whether or not a message is stored under it. */
    void use(long sequence, long timeNanos) {
        lastSequence = sequence;
        lastTimeNanos = timeNanos;
    }

    /** Notes the ID of a message that was accepted but isn't stored. */
    void skipped(Bytes messageId) {
        lastMessageId = messageId;
    }

    /** Adds a message at an offset in the next block. */
    void add(Touched subject, Location place, int offset, Bytes messageId) {
        if (knowsReplaced) {
            noteReplaced(subject);
        }
        subject.offsets.set(offset);
        subject.added++;
        subject.last = place;
        if (subject.first == null) {
            subject.first = place;
            subjects += subject.written == null ? 1 : 0;
        }
        if (firstAdded == 0) {
            firstAdded = place.sequence();
        }
        messages++;
        bytes += place.size();
        lastMessageId = messageId;
    }

    private void noteReplaced(Touched subject) {
        SubjectSummary written = subject.written;
        if (subject.last != null) {
            replaced.add(subject.last);
        } else if (written != null) {
            replaced.add(written.last);
            knowsReplaced =
                    written.count == 1 && !written.isListed && written.last.size() != SubjectSummary.UNKNOWN_SIZE;
        }
    }

    /** Whether {@link #indexLastOnly} is possible. */
    boolean knowsReplaced() {
        return knowsReplaced;
    }

    /**
     * Reduces each subject's summary to the last message. The caller must remove the returned messages after {@link
     * #write}.
     */
    List<Location> indexLastOnly() {
        for (Touched subject : touched.values()) {
            if (subject.last != null) {
                content.subjects.replace(batch, subject.subject, subject.written, subject.last);
            }
        }
        touched.clear();
        return List.copyOf(replaced);
    }

    /**
     * Applies the overlay to the stream's totals, subject index and deduplication window, then resets the overlay. The
     * caller writes the block and the totals row.
     *
     * @param block the first sequence of the block that holds the added messages
     * @param nowNanos the log time
     */
    void write(long block, long nowNanos) {
        Totals totals = content.totals;
        if (messages > 0) {
            for (Touched subject : touched.values()) {
                write(subject, block);
            }
        }
        ids.forEach((id, sequence) -> content.dedup.remember(batch, id, sequence, nowNanos));
        if (lastSequence > 0) {
            if (totals.messages == 0) {
                totals.firstSequence = firstAdded > 0 ? firstAdded : lastSequence + 1;
            }
            totals.lastSequence = lastSequence;
            totals.lastTimeNanos = lastTimeNanos;
        }
        totals.messages += messages;
        totals.bytes += bytes;
        totals.subjects += subjects;
        totals.lastMessageId = lastMessageId();
        clear();
    }

    private void write(Touched subject, long block) {
        Location first = subject.first;
        Location last = subject.last;
        if (first == null || last == null) {
            return;
        }
        content.subjects.add(batch, subject.subject, subject.written, block, subject.offsets, first, last);
    }

    private void clear() {
        touched.clear();
        ids.clear();
        pendingDeletes = null;
        replaced.clear();
        knowsReplaced = keepsLastOnly();
        lastSequence = 0;
        firstAdded = 0;
        messages = 0;
        bytes = 0;
        subjects = 0;
        lastMessageId = null;
    }
}
