package io.tidemark.stream.state;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Reads;
import io.tidemark.stream.command.FrameOperation.Purge;
import io.tidemark.stream.command.StreamCommand.Configure;
import io.tidemark.stream.model.StoredMessage;
import io.tidemark.stream.model.SubjectFilter;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;

/**
 * The messages that a purge, a roll-up or a lowered limit per subject has removed for clients, and that later commands take out
 * of the tables. As one view sees them; one thread.
 */
public final class Doomed {
    private static final int MAX_REMEMBERED = 10_000;

    private final Reads reads;
    private final int stream;
    private final Totals totals;
    private final List<Reach> purges;
    /** 0 where no subject holds more than it may. */
    private final long perSubject;
    /** By subject: the oldest sequence that the limit has room for. */
    private final Map<String, Long> oldestKept = new HashMap<>();

    private record Reach(SubjectFilter filter, long before) {}

    Doomed(Reads reads, int stream, Totals totals) {
        this.reads = reads;
        this.stream = stream;
        this.totals = totals;
        List<Purge> left = totals.holdsDoomed ? Unfinished.purges(reads, stream) : List.of();
        purges = left.stream()
                .map(purge -> new Reach(SubjectFilter.of(purge.filter()), purge.beforeSequence()))
                .toList();
        Configure limited = totals.holdsDoomed && Unfinished.limitsSubjects(reads, stream)
                ? ReplicatedStream.configured(reads, stream)
                : null;
        perSubject = limited == null ? 0 : Math.max(0, limited.config().limits().maxMessagesPerSubject());
    }

    public boolean isEmpty() {
        return purges.isEmpty() && perSubject == 0;
    }

    public boolean includes(StoredMessage message) {
        return includes(message.subject(), message.sequence());
    }

    boolean includes(String subject, long sequence) {
        for (Reach purge : purges) {
            if (sequence < purge.before && purge.filter.matches(subject)) {
                return true;
            }
        }
        if (oldestKept.size() > MAX_REMEMBERED) {
            oldestKept.clear();
        }
        return perSubject > 0 && sequence < oldestKept.computeIfAbsent(subject, this::findOldestKept);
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
        return kept.getMin();
    }

    /** The cursor's other messages. */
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
