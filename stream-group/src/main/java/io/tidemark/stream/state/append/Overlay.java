package io.tidemark.stream.state.append;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.read.PendingDeletes;
import io.tidemark.stream.state.table.SubjectSummary;
import io.tidemark.stream.state.table.SubjectSummary.Place;
import io.tidemark.stream.state.table.Totals;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a stream will hold once the messages that were accepted are written: the next one is judged against it. Nothing of
 * the stream itself changes before {@link #write}, so an overlay that is dropped leaves no trace. One command's.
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
    /** The id that {@link #find} has just not found. */
    private @Nullable Bytes unknownId;

    /** Of a stream that keeps one message per subject: those that the added ones replace. */
    private final List<Place> replaced = new ArrayList<>();
    /** Whether {@link #replaced} is all that goes by the limit per subject. */
    private boolean knowsReplaced;

    private @Nullable PendingDeletes pendingDeletes;

    Overlay(StreamContent content, WriteBatch batch) {
        this.content = content;
        this.batch = batch;
        knowsReplaced = keepsLastOnly();
    }

    private boolean keepsLastOnly() {
        return content.config.limits().maxMessagesPerSubject() == 1 && content.follows(ApplyVersion.FORMAT_6);
    }

    /** A subject that messages were published to, as the stream stores it. */
    static final class Touched {
        final Bytes subject;
        /** Whether what is published to it is stored: interest streams keep only what somebody wants. */
        final boolean wanted;
        /** The subject's summary as it is stored. It belongs to the index and must not be changed. */
        final @Nullable SubjectSummary written;
        /** The sequence of its last stored message; 0 where it has none, or only {@link PendingDeletes} ones. */
        final long lastWritten;
        /** Positions of its messages in the block that will be written. */
        final BitSet offsets = new BitSet();

        /** The counter's value, where it was looked up. */
        @Nullable
        BigInteger counter;

        /** The counter's {@code CounterSources} as a header holds them, looked up with its value; empty for none. */
        String counterSources = "";

        private long added;
        private @Nullable Place first;
        private @Nullable Place last;

        private Touched(Bytes subject, boolean wanted, @Nullable SubjectSummary written, long lastWritten) {
            this.lastWritten = lastWritten;
            this.subject = subject;
            this.wanted = wanted;
            this.written = written;
        }

        /** 0 where the subject has no message. */
        long lastSequence() {
            Place known = last;
            return known != null ? known.sequence() : lastWritten;
        }

        long count() {
            return added + (written == null ? 0 : written.count);
        }

        /** Its oldest message, where it isn't written yet. */
        @Nullable
        Place firstAdded() {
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

    /** How many messages count against a subject's limit; exact below that limit. */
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

    /** The id of the last message stored; empty where it had none. */
    Bytes lastMessageId() {
        return lastMessageId == null ? content.totals.lastMessageId : lastMessageId;
    }

    /** The sequence under which the id was taken within the stream's window; 0 where it wasn't. */
    long find(Bytes id, long nowNanos) {
        Long taken = ids.get(id);
        long sequence =
                taken != null ? taken : content.dedup.find(batch, id, nowNanos, content.config.duplicateWindowNanos());
        unknownId = sequence == 0 ? id : null;
        return sequence;
    }

    void remember(Bytes id, long sequence, long nowNanos) {
        if (!id.equals(unknownId)) {
            content.dedup.mayRetake(nowNanos);
        }
        unknownId = null;
        ids.put(id, sequence);
    }

    /** A sequence is used up, whether a message is stored under it or not. */
    void use(long sequence, long timeNanos) {
        lastSequence = sequence;
        lastTimeNanos = timeNanos;
    }

    /** Adds a message at a position of the next block. */
    void add(Touched subject, Place place, int offset, Bytes messageId) {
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

    /** Lets each subject's summary name its last message alone. The caller removes those that are returned, after {@link #write}. */
    List<Place> indexLastOnly() {
        for (Touched subject : touched.values()) {
            if (subject.last != null) {
                content.subjects.replace(batch, subject.subject, subject.written, subject.last);
            }
        }
        touched.clear();
        return List.copyOf(replaced);
    }

    /**
     * Makes the stream's totals, subjects and ids what this says, and begins anew on top of them. The block itself is
     * written by the caller, who writes the totals too.
     *
     * @param block the first sequence of the block with what was added
     * @param nowNanos the log's time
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
        Place first = subject.first;
        Place last = subject.last;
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
