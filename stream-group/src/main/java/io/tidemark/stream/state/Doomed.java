package io.tidemark.stream.state;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Reads;
import io.tidemark.stream.command.StreamCommand.Configure;
import io.tidemark.stream.model.StoredMessage;
import io.tidemark.stream.model.SubjectFilter;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;

/**
 * The messages that a roll-up or a lowered limit per subject has removed for clients, and that {@link Unfinished} has yet to
 * take out of the tables. As one view sees them; one thread.
 */
public final class Doomed {
    private static final int MAX_REMEMBERED = 10_000;

    private final Reads reads;
    private final int stream;
    private final Totals totals;
    private final List<RollUp> rollUps;
    /** 0 where no subject holds more than it may. */
    private final long perSubject;
    /** By subject: the oldest sequence that the limit has room for. */
    private final Map<String, Long> oldestKept = new HashMap<>();

    private record RollUp(SubjectFilter filter, long before) {}

    Doomed(Reads reads, int stream, Totals totals) {
        this.reads = reads;
        this.stream = stream;
        this.totals = totals;
        rollUps = Unfinished.rollUps(reads, stream).stream()
                .map(purge -> new RollUp(SubjectFilter.of(purge.filter()), purge.beforeSequence()))
                .toList();
        Configure limited =
                Unfinished.limitsSubjects(reads, stream) ? ReplicatedStream.configured(reads, stream) : null;
        perSubject = limited == null ? 0 : Math.max(0, limited.config().limits().maxMessagesPerSubject());
    }

    public boolean isEmpty() {
        return rollUps.isEmpty() && perSubject == 0;
    }

    public boolean includes(StoredMessage message) {
        for (RollUp rollUp : rollUps) {
            if (message.sequence() < rollUp.before && rollUp.filter.matches(message.subject())) {
                return true;
            }
        }
        if (oldestKept.size() > MAX_REMEMBERED) {
            oldestKept.clear();
        }
        return perSubject > 0
                && message.sequence() < oldestKept.computeIfAbsent(message.subject(), this::findOldestKept);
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
