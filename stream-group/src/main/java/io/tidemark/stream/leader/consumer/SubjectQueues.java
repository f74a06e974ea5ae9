package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.leader.consumer.PendingMessages.Entry;
import io.tidemark.stream.leader.consumer.PendingMessages.Stage;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Pending messages in line by subject: only the oldest of each may be with a client. For consumers that keep the order of
 * subjects; of others it knows nothing.
 */
final class SubjectQueues {
    private final Map<String, TreeMap<Long, Entry>> lines = new HashMap<>();
    private int neverDelivered;

    /** True where an older message of the subject is pending. */
    boolean isBusy(String subject) {
        return lines.containsKey(subject);
    }

    void join(Entry entry, String subject) {
        entry.subject = subject;
        lines.computeIfAbsent(subject, name -> new TreeMap<>()).put(entry.sequence, entry);
        neverDelivered += entry.isPassedOver ? 1 : 0;
    }

    /** True where no older message of its subject is pending. */
    boolean isFirst(Entry entry) {
        TreeMap<Long, Entry> line = entry.subject == null ? null : lines.get(entry.subject);
        return line == null || line.firstKey() == entry.sequence;
    }

    /** Returns who is first because of that, and has waited for it; null for nobody. */
    @Nullable
    Entry leave(Entry entry) {
        TreeMap<Long, Entry> line = entry.subject == null ? null : lines.get(entry.subject);
        if (line == null) {
            return null;
        }
        boolean wasFirst = line.firstKey() == entry.sequence;
        line.remove(entry.sequence);
        delivered(entry);
        if (line.isEmpty()) {
            lines.remove(entry.subject);
            return null;
        }
        Entry first = line.firstEntry().getValue();
        return wasFirst && first.stage == Stage.BEHIND ? first : null;
    }

    /** A client gets the message, or nobody ever will. */
    void delivered(Entry entry) {
        neverDelivered -= entry.isPassedOver ? 1 : 0;
        entry.isPassedOver = false;
    }

    /** How many were passed over and never delivered since. */
    int neverDelivered() {
        return neverDelivered;
    }

    boolean isEmpty() {
        return lines.isEmpty();
    }

    void clear() {
        lines.clear();
        neverDelivered = 0;
    }
}
