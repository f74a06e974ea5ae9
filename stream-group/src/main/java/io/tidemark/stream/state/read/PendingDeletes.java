package io.tidemark.stream.state.read;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Reads;
import io.tidemark.stream.command.FrameOperation.Purge;
import io.tidemark.stream.command.StreamCommand.Configure;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.table.RemovalRows;
import io.tidemark.stream.state.table.StreamTables;
import io.tidemark.stream.state.table.SubjectIndex;
import io.tidemark.stream.state.table.SubjectMatches;
import io.tidemark.stream.state.table.SubjectSummary;
import io.tidemark.stream.state.table.Totals;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a purge, a rollup or a lowered per-subject limit has logically deleted, and that later commands
 * will remove from the tables. For readers, also includes {@link PendingExpiry} messages. Reflects one view; not
 * thread-safe.
 */
public final class PendingDeletes {
    private static final int MAX_REMEMBERED = 10_000;

    private final Reads reads;
    private final int stream;
    private final Totals totals;
    private final List<Reach> purges;
    /** The per-subject limit that is being enforced; 0 if no subject exceeds the limit. */
    private final long perSubject;
    /** For each subject, the oldest sequence within the limit. */
    private final Map<String, Long> oldestKept = new HashMap<>();

    private final @Nullable PendingExpiry pendingExpiry;

    private record Reach(SubjectFilter filter, long before) {}

    public PendingDeletes(
            Reads reads, int stream, Totals totals, boolean mayBeAny, @Nullable PendingExpiry pendingExpiry) {
        this.pendingExpiry = pendingExpiry;
        this.reads = reads;
        this.stream = stream;
        this.totals = totals;
        List<Purge> left = mayBeAny ? RemovalRows.purges(reads, stream) : List.of();
        purges = left.isEmpty()
                ? List.of()
                : left.stream()
                        .map(purge -> new Reach(SubjectFilter.of(purge.filter()), purge.beforeSequence()))
                        .toList();
        Configure limited =
                mayBeAny && RemovalRows.limitsSubjects(reads, stream) ? StreamTables.configured(reads, stream) : null;
        perSubject = limited == null ? 0 : Math.max(0, limited.config().limits().maxMessagesPerSubject());
    }

    public boolean isEmpty() {
        return purges.isEmpty() && perSubject == 0 && pendingExpiry == null;
    }

    public boolean includes(StoredMessage message) {
        return includes(message.subject(), message.sequence());
    }

    public boolean includes(String subject, long sequence) {
        return goesWithOlder(subject, sequence) || pendingExpiry != null && pendingExpiry.includes(subject, sequence);
    }

    /** The current subject's newest sequence at or before {@code from} that is not pending deletion; 0 if none. */
    long newestSpared(SubjectMatches matches, long from) {
        String name = matches.subject().utf8();
        if (!includes(name, from)) {
            return from;
        }
        long[] spared = {0};
        if (pendingExpiry != null) {
            SubjectIndex.newest(
                    reads,
                    stream,
                    totals,
                    matches.subject(),
                    matches.bounds(),
                    pendingExpiry.nextBelow(name, from),
                    sequence -> {
                        spared[0] = includes(name, sequence) ? 0 : sequence;
                        return spared[0] == 0 && !goesWithOlder(name, sequence);
                    });
        }
        return spared[0];
    }

    /** Whether the message is covered by a removal that also covers all older messages of the subject. */
    private boolean goesWithOlder(String subject, long sequence) {
        if (isPurged(subject, sequence)) {
            return true;
        }
        if (oldestKept.size() > MAX_REMEMBERED) {
            oldestKept.clear();
        }
        return perSubject > 0 && sequence < oldestKept.computeIfAbsent(subject, this::findOldestKept);
    }

    /** Whether a purge covers the subject's newest message, and therefore all. A limit always keeps the newest. */
    public boolean includesAll(Bytes subject, SubjectSummary summary) {
        return !purges.isEmpty() && isPurged(subject.utf8(), summary.last.sequence());
    }

    /** Counts the subject's messages that no purge covers, up to {@code most}. */
    public long unpurged(Bytes subject, SubjectSummary summary, long most) {
        String name = subject.utf8();
        if (!isPurged(name, summary.firstBound)) {
            return Math.min(summary.count, most);
        }
        long[] count = {0};
        SubjectIndex.newest(
                reads,
                stream,
                totals,
                subject,
                summary,
                totals.lastSequence,
                sequence -> !isPurged(name, sequence) && ++count[0] < most);
        return count[0];
    }

    private boolean isPurged(String subject, long sequence) {
        for (Reach purge : purges) {
            if (sequence < purge.before && purge.filter.matches(subject)) {
                return true;
            }
        }
        return false;
    }

    private long findOldestKept(String subject) {
        Bytes name = Bytes.utf8(subject);
        SubjectSummary summary = SubjectIndex.stored(reads, stream, name);
        if (summary == null || summary.count <= perSubject) {
            return 0;
        }
        LongSummaryStatistics kept = new LongSummaryStatistics();
        SubjectIndex.newest(reads, stream, totals, name, summary, totals.lastSequence, sequence -> {
            kept.accept(sequence);
            return kept.getCount() < perSubject;
        });
        // After a prefix truncation, the summary's count can exceed the number of messages found.
        return kept.getCount() < perSubject ? 0 : kept.getMin();
    }

    /** Wraps a cursor so that messages pending deletion are skipped. */
    MessageCursor leftOutOf(MessageCursor all) {
        return isEmpty()
                ? all
                : new MessageCursor() {
                    @Override
                    public boolean next() {
                        while (all.next()) {
                            if (!includes(all.message())) {
                                return true;
                            }
                        }
                        return false;
                    }

                    @Override
                    public StoredMessage message() {
                        return all.message();
                    }

                    @Override
                    public void close() {
                        all.close();
                    }
                };
    }
}
