package io.tidemark.stream.leader;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.subject.SubjectFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The simplest possible reference model of a stream with consumers: one list of messages, one clock, no log, and no
 * limit on the work per call. {@link WholeStreamModelTest} compares the real stream with it.
 */
final class ReferenceStream {
    static final long NEVER = Long.MAX_VALUE;
    private static final long BATCH_IDLE_NANOS = 10 * LeaderHarness.SECOND;

    StreamConfig config;
    final TreeMap<Long, Message> messages = new TreeMap<>();
    final TreeMap<String, ReferenceConsumer> consumers = new TreeMap<>();
    final List<String> advisories = new ArrayList<>();
    /**
     * The messages that clients received, one line each: by inbox, and by consumer name for all clients of a consumer.
     */
    final TreeMap<String, List<String>> sent = new TreeMap<>();

    long lastSequence;
    long nowNanos;
    private boolean isPurged;
    private final Map<String, Seen> ids = new HashMap<>();
    private final TreeMap<String, Batch> batches = new TreeMap<>();

    ReferenceStream(StreamConfig config, long nowNanos) {
        this.config = config;
        this.nowNanos = nowNanos;
    }

    /** @param endsAtNanos when the message's own TTL expires; {@link #NEVER} if it has none */
    record Message(long sequence, long timeNanos, String subject, long endsAtNanos, Kind kind) {}

    /** How the stream's {@code max_age} affects a message. */
    enum Kind {
        ORDINARY,
        /** A message whose TTL is "never". */
        AGELESS,
        /** A marker that its subject has lost its last message. Its own removal leaves no further marker. */
        MARKER
    }

    /** A message as a client publishes it. */
    record Draft(
            String subject,
            int ttlSeconds,
            String id,
            String rollup,
            String batch,
            int batchSequence,
            boolean commits) {
        static Draft on(String subject) {
            return new Draft(subject, 0, "", "", "", 0, false);
        }

        @Override
        public String toString() {
            return subject + " "
                    + headers()
                            .utf8()
                            .replace("NATS/1.0", "")
                            .replace("\r\n", " ")
                            .strip();
        }

        Bytes headers() {
            Bytes headers = ttlSeconds == 0
                    ? Bytes.EMPTY
                    : with(Bytes.EMPTY, "Nats-TTL", ttlSeconds < 0 ? "never" : "" + ttlSeconds);
            headers = id.isEmpty() ? headers : with(headers, "Nats-Msg-Id", id);
            headers = rollup.isEmpty() ? headers : with(headers, "Nats-Rollup", rollup);
            headers = batch.isEmpty()
                    ? headers
                    : with(with(headers, "Nats-Batch-Id", batch), "Nats-Batch-Sequence", "" + batchSequence);
            return commits ? with(headers, "Nats-Batch-Commit", "1") : headers;
        }

        private static Bytes with(Bytes headers, String name, String value) {
            return HeaderBlock.with(headers, name, value);
        }
    }

    private record Seen(long sequence, long timeNanos) {}

    private record Batch(List<Draft> drafts, long usedAtNanos) {}

    // ---- publisher and operator actions

    /** Returns the response to the publisher. */
    String publish(Draft draft) {
        if (!draft.batch.isEmpty()) {
            return stage(draft);
        }
        String refusal = judge(draft);
        if (refusal.isEmpty()) {
            store(draft);
        }
        return refusal.isEmpty() ? "stored " + lastSequence : refusal;
    }

    private String judge(Draft draft) {
        Seen seen = ids.get(draft.id);
        if (!draft.id.isEmpty() && seen != null && nowNanos - seen.timeNanos < config.duplicateWindowNanos()) {
            return "duplicate of " + seen.sequence;
        }
        return isFull(List.of(draft)) ? "STORE_FAILED" : "";
    }

    /**
     * Whether one of these messages, which are published together, doesn't fit. A message that replaces another needs
     * no room.
     */
    private boolean isFull(List<Draft> drafts) {
        StreamLimits limits = config.limits();
        long perSubject = limits.maxMessagesPerSubject() > 0 ? limits.maxMessagesPerSubject() : NEVER;
        Map<String, Long> counts = new HashMap<>();
        messages.values().forEach(each -> counts.merge(each.subject, 1L, Long::sum));
        long all = messages.size();
        for (Draft draft : limits.discard() == Discard.NEW && limits.maxMessages() > 0 ? drafts : List.<Draft>of()) {
            boolean replaces = counts.getOrDefault(draft.subject, 0L) >= perSubject;
            if (isWanted(draft.subject)) {
                if (all >= limits.maxMessages() && !replaces) {
                    return true;
                }
                counts.merge(draft.subject, 1L, Long::sum);
                all++;
            }
        }
        return false;
    }

    /** The batch sequence that the batch's next message must have. */
    int nextOfBatch(String batch) {
        Batch known = batches.get(batch);
        return known == null ? 1 : known.drafts.size() + 1;
    }

    private String stage(Draft draft) {
        Batch known = batches.get(draft.batch);
        List<Draft> drafts = known == null ? new ArrayList<>() : known.drafts;
        if (draft.batchSequence != drafts.size() + 1) {
            if (known != null) {
                advisories.add("batch abandoned " + draft.batch + " incomplete");
            }
            batches.remove(draft.batch);
            return "BATCH_INCOMPLETE";
        }
        drafts.add(draft);
        batches.put(draft.batch, new Batch(drafts, nowNanos));
        if (!draft.commits) {
            return "staged";
        }
        batches.remove(draft.batch);
        if (isFull(drafts)) {
            return "STORE_FAILED";
        }
        drafts.forEach(this::store);
        return "committed " + drafts.size() + " up to " + lastSequence;
    }

    private void store(Draft draft) {
        long sequence = ++lastSequence;
        if (!draft.id.isEmpty()) {
            ids.put(draft.id, new Seen(sequence, nowNanos));
        }

        long end = draft.ttlSeconds > 0 ? nowNanos + ttlNanos(draft) : NEVER;
        if (isWanted(draft.subject)) {
            put(new Message(
                    sequence, nowNanos, draft.subject, end, draft.ttlSeconds < 0 ? Kind.AGELESS : Kind.ORDINARY));
        }
        if (draft.rollup.equals("all")) {
            remove(each -> each.sequence < sequence, Removal.ROLL_UP);
        } else if (draft.rollup.equals("sub")) {
            remove(each -> each.sequence < sequence && each.subject.equals(draft.subject), Removal.ROLL_UP);
        }
        limit();
    }

    /** A message lives at least as long as the marker that may follow it, unless that would replace it. */
    private long ttlNanos(Draft draft) {
        long markerTtl = config.limits().maxMessagesPerSubject() == 1
                ? 0
                : config.features().deleteMarkerTtlNanos();
        return Math.max(markerTtl, draft.ttlSeconds * LeaderHarness.SECOND);
    }

    private void put(Message message) {
        messages.put(message.sequence, message);
    }

    private boolean isWanted(String subject) {
        return config.retention() != Retention.INTEREST
                || consumers.values().stream()
                        .anyMatch(consumer -> consumer.filter().matches(subject));
    }

    private long count(String subject) {
        return messages.values().stream()
                .filter(each -> each.subject.equals(subject))
                .count();
    }

    void configure(StreamConfig changed) {
        config = changed;
        limit();
        advance(nowNanos);
    }

    /** Discards the messages that exceed the limits, oldest first. */
    private void limit() {
        StreamLimits limits = config.limits();
        long perSubject = limits.maxMessagesPerSubject();
        Map<String, Long> counts = new HashMap<>();
        messages.values().forEach(each -> counts.merge(each.subject, 1L, Long::sum));
        remove(each -> perSubject > 0 && counts.merge(each.subject, -1L, Long::sum) >= perSubject, Removal.OTHER);
        long excess = limits.maxMessages() > 0 && limits.discard() == Discard.OLD
                ? messages.size() - limits.maxMessages()
                : 0;
        if (excess > 0) {
            List<Long> oldest = messages.keySet().stream().limit(excess).toList();
            remove(each -> oldest.contains(each.sequence), Removal.OTHER);
        }
    }

    /** Returns how many messages were removed. */
    int purge(String filter, long before, long keep) {
        SubjectFilter matching = SubjectFilter.of(filter);
        isPurged |= filter.isEmpty() && before == 0 && keep == 0;
        List<Long> purged = messages.values().stream()
                .filter(each -> matching.matches(each.subject) && (before == 0 || each.sequence < before))
                .map(Message::sequence)
                .toList();
        List<Long> gone = purged.subList(0, (int) Math.max(0, purged.size() - keep));
        boolean skips = filter.isEmpty() && before > lastSequence + 1;
        if (skips) {
            lastSequence = before - 1;
        }
        remove(each -> gone.contains(each.sequence), Removal.PURGE);
        Message firstLeft = next(1, each -> matching.matches(each.subject));
        for (ReferenceConsumer consumer : consumers.values()) {
            if (filter.isEmpty()
                    || !consumer.filter().isAll()
                            && consumer.filter().subjects().stream().allMatch(matching::covers)) {
                consumer.skipTo(firstLeft == null ? lastSequence + 1 : firstLeft.sequence);
            }
        }
        return gone.size();
    }

    boolean delete(long sequence) {
        return remove(each -> each.sequence == sequence, Removal.OTHER) > 0;
    }

    /** How a removal affects consumers. */
    enum Removal {
        /** If the start of the stream was purged, consumers with nothing pending resume after it. */
        PURGE,
        ROLL_UP,
        /** By limits, age or single deletes; each pending message is reported. */
        OTHER,
        /** No consumer needed the messages. */
        SETTLED
    }

    int remove(Predicate<Message> which, Removal how) {
        List<Long> gone =
                messages.values().stream().filter(which).map(Message::sequence).toList();
        gone.forEach(messages::remove);
        if (!gone.isEmpty()) {
            consumers.values().forEach(consumer -> consumer.removed(gone, how));
        }
        return gone.size();
    }

    // ---- consumers

    void consumer(ConsumerConfig changed) {
        ReferenceConsumer known = consumers.get(changed.name());
        if (known == null) {
            consumers.put(changed.name(), new ReferenceConsumer(this, changed));
            dropUnneeded(messages.keySet());
        } else {
            known.config = changed;
        }
    }

    void removeConsumer(String name) {
        ReferenceConsumer removed = consumers.remove(name);
        if (removed != null) {
            removed.end("409 Consumer Deleted");
            dropUnneeded(messages.keySet());
        }
    }

    /** Called when a consumer has settled these messages. */
    void settled(Collection<Long> sequences) {
        if (config.retention() == Retention.WORK_QUEUE) {
            List<Long> gone = List.copyOf(sequences);
            remove(each -> gone.contains(each.sequence), Removal.SETTLED);
        } else {
            dropUnneeded(sequences);
        }
    }

    /** An interest stream removes the messages that no consumer needs. */
    void dropUnneeded(Collection<Long> sequences) {
        List<Long> looked = List.copyOf(sequences);
        remove(
                each -> config.retention() == Retention.INTEREST
                        && looked.contains(each.sequence)
                        && consumers.values().stream().noneMatch(consumer -> consumer.needs(each)),
                Removal.SETTLED);
    }

    // ---- time

    /** Runs everything that is due until then, in time order. */
    void advance(long untilNanos) {
        serve();
        for (long next = nextNanos(); next <= untilNanos; next = nextNanos()) {
            nowNanos = Math.max(nowNanos, next);
            expire();
            consumers.values().forEach(ReferenceConsumer::tick);
            serve();
        }
        nowNanos = untilNanos;
    }

    private void serve() {
        consumers.values().forEach(ReferenceConsumer::serve);
    }

    private long nextNanos() {
        long next = NEVER;
        for (Message message : messages.values()) {
            next = Math.min(next, endOf(message));
        }
        for (Batch batch : batches.values()) {
            next = Math.min(next, batch.usedAtNanos + BATCH_IDLE_NANOS);
        }
        for (ReferenceConsumer consumer : consumers.values()) {
            next = Math.min(next, consumer.nextNanos());
        }
        return next;
    }

    private long endOf(Message message) {
        long maxAge = config.limits().maxAgeNanos();
        boolean ages = maxAge > 0 && message.kind != Kind.AGELESS;
        return Math.min(message.endsAtNanos, ages ? message.timeNanos + maxAge : NEVER);
    }

    private void expire() {
        List<Message> over = messages.values().stream()
                .filter(each -> endOf(each) <= nowNanos)
                .toList();
        List<String> emptiedSubjects = new ArrayList<>();
        for (Message message : over) {
            boolean isNewest = messages.tailMap(message.sequence, false).values().stream()
                    .noneMatch(each -> each.subject.equals(message.subject));
            if (isNewest && message.kind != Kind.MARKER) {
                emptiedSubjects.add(message.subject);
            }
        }
        if (!over.isEmpty()) {
            remove(over::contains, Removal.OTHER);
        }
        emptiedSubjects.removeIf(subject -> count(subject) > 0);
        long markerTtl = config.features().deleteMarkerTtlNanos();
        for (String subject : markerTtl > 0 ? emptiedSubjects : List.<String>of()) {
            lastSequence++;
            if (isWanted(subject)) {
                put(new Message(lastSequence, nowNanos, subject, nowNanos + markerTtl, Kind.MARKER));
            }
        }
        limit();
        batches.entrySet().removeIf(each -> {
            boolean isOver = each.getValue().usedAtNanos + BATCH_IDLE_NANOS <= nowNanos;
            if (isOver) {
                advisories.add("batch abandoned " + each.getKey() + " timeout");
            }
            return isOver;
        });
    }

    // ---- observable state

    /**
     * The first sequence: one past the last if the stream is now empty, and 0 if it never held a message and was never
     * purged.
     */
    long firstSequence() {
        return !messages.isEmpty() ? messages.firstKey() : lastSequence == 0 && !isPurged ? 0 : lastSequence + 1;
    }

    /** The first matching message at or above the sequence; null if there is none. */
    @Nullable
    Message next(long from, Predicate<Message> passes) {
        return messages.tailMap(from).values().stream()
                .filter(passes)
                .findFirst()
                .orElse(null);
    }
}
