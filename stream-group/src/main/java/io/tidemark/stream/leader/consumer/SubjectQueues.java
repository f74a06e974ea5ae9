package io.tidemark.stream.leader.consumer;

import io.tidemark.stream.leader.consumer.PendingMessages.Entry;
import io.tidemark.stream.leader.consumer.PendingMessages.Stage;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Pending messages queued by subject, for consumers that keep per-subject order: only the oldest of each subject may be
 * delivered. Empty for other consumers.
 */
final class SubjectQueues {
    private final Map<String, TreeMap<Long, Entry>> lines = new HashMap<>();
    private int neverDelivered;

    /** True if an older message on the subject is pending. */
    boolean isBusy(String subject) {
        return lines.containsKey(subject);
    }

    void join(Entry entry, String subject) {
        entry.subject = subject;
        lines.computeIfAbsent(subject, name -> new TreeMap<>()).put(entry.sequence, entry);
        neverDelivered += entry.isPassedOver ? 1 : 0;
    }

    /** True if no older message on the entry's subject is pending. */
    boolean isFirst(Entry entry) {
        TreeMap<Long, Entry> line = entry.subject == null ? null : lines.get(entry.subject);
        return line == null || line.firstKey() == entry.sequence;
    }

    /** Removes the entry. Returns the waiting entry that thereby becomes the first of its subject, or null. */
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

    /** Called when the message is delivered, or never will be. */
    void delivered(Entry entry) {
        neverDelivered -= entry.isPassedOver ? 1 : 0;
        entry.isPassedOver = false;
    }

    /** How many messages were skipped and haven't been delivered since. */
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
