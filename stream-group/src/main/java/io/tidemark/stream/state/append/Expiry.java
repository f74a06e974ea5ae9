package io.tidemark.stream.state.append;

import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEffect.Cause;
import io.tidemark.stream.model.GoDuration;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.read.PendingDeletes;
import io.tidemark.stream.state.removal.PrefixTruncation;
import io.tidemark.stream.state.removal.Removal;
import io.tidemark.stream.state.table.SubjectSummary;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Removes messages that have expired by {@code max_age} or by their own TTL. If subject delete markers are enabled, a
 * subject that loses its last message this way gets a marker. One instance per command.
 */
public final class Expiry {
    private final StreamContent content;
    private final Position position;
    private final WriteBatch batch;
    private final List<StreamEffect> effects;

    public Expiry(StreamContent content, Position position, WriteBatch batch, List<StreamEffect> effects) {
        this.content = content;
        this.position = position;
        this.batch = batch;
        this.effects = effects;
    }

    /** Removes up to about {@code limit} messages stored at or before the cutoff. Returns true if more remain. */
    public boolean older(long cutoffNanos, long limit) {
        new PrefixTruncation(content, position, batch, effects).expired(cutoffNanos);
        Removal removal = new Removal(content, position, batch, effects);
        boolean more = removal.markExpired(cutoffNanos, limit);
        remove(removal);
        return more;
    }

    /**
     * Removes those of the messages that still exist, until the read budget is used up. Returns the number of sequences
     * processed.
     */
    int remove(List<Long> sequences) {
        Removal removal = new Removal(content, position, batch, effects);
        int done = 0;
        while (done < sequences.size() && !removal.isFull(Long.MAX_VALUE)) {
            removal.mark(sequences.get(done++));
        }
        remove(removal);
        return done;
    }

    private void remove(Removal removal) {
        long markerTtlNanos = content.config.features().deleteMarkerTtlNanos();
        PendingDeletes pendingDeletes = content.pendingDeletes(batch);
        Set<Bytes> emptiedSubjects =
                markerTtlNanos > 0 ? losingTheirLast(removal, pendingDeletes) : new LinkedHashSet<>();
        removal.commit(Cause.AGE);
        emptiedSubjects.removeIf(subject -> {
            SubjectSummary left = content.subjects.find(batch, subject);
            return left != null && !pendingDeletes.includesAll(subject, left);
        });
        if (!emptiedSubjects.isEmpty()) {
            Bytes headers = markerHeaders(markerTtlNanos);
            MessageBlock.Builder markers = new MessageBlock.Builder(emptiedSubjects.size() * (headers.size() + 64));
            emptiedSubjects.forEach(subject -> markers.add(subject, headers, Bytes.EMPTY));
            new Appender(content, position, markers.build(), batch, effects).appendOwn();
        }
    }

    /** The subjects whose newest message is marked for removal and is not already a delete marker. */
    private Set<Bytes> losingTheirLast(Removal removal, PendingDeletes pendingDeletes) {
        Set<Bytes> losing = new LinkedHashSet<>();
        removal.forEachMarked((message, sequence) -> {
            SubjectSummary summary = Objects.requireNonNull(content.subjects.find(batch, message.subjectBytes()));
            if (summary.last.sequence() == sequence
                    && !isMarker(message.headers())
                    && !pendingDeletes.includesAll(message.subjectBytes(), summary)) {
                losing.add(Bytes.wrap(message.subjectBytes().toArray()));
            }
        });
        return losing;
    }

    private static boolean isMarker(Bytes headers) {
        return HeaderBlock.value(headers, "Nats-Marker-Reason") != null
                || "PURGE".equals(HeaderBlock.value(headers, "KV-Operation"));
    }

    private static Bytes markerHeaders(long ttlNanos) {
        Bytes reason = HeaderBlock.with(Bytes.EMPTY, "Nats-Marker-Reason", "MaxAge");
        Bytes ttl = HeaderBlock.with(reason, "Nats-TTL", GoDuration.format(ttlNanos));
        return HeaderBlock.with(ttl, "Nats-Rollup", "sub");
    }
}
