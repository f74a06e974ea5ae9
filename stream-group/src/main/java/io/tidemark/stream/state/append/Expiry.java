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
 * Removes messages whose time is over: by the stream's age, or by their own time to live. Where the stream leaves markers, a
 * subject that loses its last message this way gets one. One command's.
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

    /** Removes what was stored at or before a time, up to about {@code limit} messages. Returns true where more is left. */
    public boolean older(long cutoffNanos, long limit) {
        new PrefixTruncation(content, position, batch, effects).expired(cutoffNanos);
        Removal removal = new Removal(content, position, batch, effects);
        boolean more = removal.markExpired(cutoffNanos, limit);
        remove(removal);
        return more;
    }

    /** Removes these, as far as they are still there and not too much is to be read for it. Returns how many it dealt with. */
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
        Set<Bytes> bereft = markerTtlNanos > 0 ? losingTheirLast(removal, pendingDeletes) : new LinkedHashSet<>();
        removal.commit(Cause.AGE);
        bereft.removeIf(subject -> {
            SubjectSummary left = content.subjects.find(batch, subject);
            return left != null && !pendingDeletes.includesAll(subject, left);
        });
        if (!bereft.isEmpty()) {
            Bytes headers = markerHeaders(markerTtlNanos);
            MessageBlock.Builder markers = new MessageBlock.Builder(bereft.size() * (headers.size() + 64));
            bereft.forEach(subject -> markers.add(subject, headers, Bytes.EMPTY));
            new Appender(content, position, markers.build(), batch, effects).appendOwn();
        }
    }

    /** The subjects whose newest message is marked, unless that only says that there is none. */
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
