package io.tidemark.stream.state.header;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.Text;
import io.tidemark.stream.model.message.MessageBlock;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JetStream headers of a published message. Names are case-sensitive, the first value of a name wins, and an empty
 * value counts as absent unless noted. Only lines that start with {@code Nats-} are parsed.
 */
public final class PublishHeaders {
    public static final PublishHeaders NONE = new PublishHeaders();

    public @Nullable String messageId;

    public @Nullable String expectedStream;

    public @Nullable String expectedLastSequence;

    public @Nullable String expectedLastSubjectSequence;

    public @Nullable String expectedLastSubjectSequenceSubject;

    public @Nullable String expectedLastMessageId;

    public @Nullable String rollup;

    public @Nullable String ttl;

    public @Nullable String counter;

    public @Nullable String batchId;

    public @Nullable String batchSequence;

    /** Empty if the header is present without a value. */
    public @Nullable String batchCommit;

    public @Nullable String requiredLevel;

    public @Nullable String schedule;

    public @Nullable String scheduleTarget;

    public @Nullable String scheduleTtl;

    public @Nullable String scheduleSource;

    public @Nullable String scheduleTimeZone;

    public @Nullable String scheduleRollup;

    public @Nullable String scheduler;

    public @Nullable String scheduleNext;

    public @Nullable String streamSource;

    private static final byte[] MARK = "Nats-".getBytes(StandardCharsets.ISO_8859_1);
    private static final byte[] ZONE_HEADER = "Nats-Schedule-Time-Zone:".getBytes(StandardCharsets.ISO_8859_1);

    private static final Map<String, Setter> SETTERS = Map.ofEntries(
            Map.entry("Nats-Msg-Id", (h, v) -> h.messageId = first(h.messageId, v)),
            Map.entry("Nats-Expected-Stream", (h, v) -> h.expectedStream = first(h.expectedStream, v)),
            Map.entry(
                    "Nats-Expected-Last-Sequence", (h, v) -> h.expectedLastSequence = first(h.expectedLastSequence, v)),
            Map.entry(
                    "Nats-Expected-Last-Subject-Sequence",
                    (h, v) -> h.expectedLastSubjectSequence = first(h.expectedLastSubjectSequence, v)),
            Map.entry(
                    "Nats-Expected-Last-Subject-Sequence-Subject",
                    (h, v) -> h.expectedLastSubjectSequenceSubject = first(h.expectedLastSubjectSequenceSubject, v)),
            Map.entry(
                    "Nats-Expected-Last-Msg-Id", (h, v) -> h.expectedLastMessageId = first(h.expectedLastMessageId, v)),
            Map.entry("Nats-Rollup", (h, v) -> h.rollup = first(h.rollup, v)),
            Map.entry("Nats-TTL", (h, v) -> h.ttl = first(h.ttl, v)),
            Map.entry("Nats-Incr", (h, v) -> h.counter = first(h.counter, v)),
            Map.entry("Nats-Batch-Id", (h, v) -> h.batchId = first(h.batchId, v)),
            Map.entry("Nats-Schedule", (h, v) -> h.schedule = first(h.schedule, v)),
            Map.entry("Nats-Batch-Sequence", (h, v) -> h.batchSequence = first(h.batchSequence, v)),
            Map.entry("Nats-Batch-Commit", (h, v) -> h.batchCommit = h.batchCommit == null ? v : h.batchCommit),
            Map.entry("Nats-Required-Api-Level", (h, v) -> h.requiredLevel = first(h.requiredLevel, v)),
            Map.entry("Nats-Schedule-Target", (h, v) -> h.scheduleTarget = first(h.scheduleTarget, v)),
            Map.entry("Nats-Schedule-TTL", (h, v) -> h.scheduleTtl = first(h.scheduleTtl, v)),
            Map.entry("Nats-Schedule-Source", (h, v) -> h.scheduleSource = first(h.scheduleSource, v)),
            Map.entry("Nats-Schedule-Time-Zone", (h, v) -> h.scheduleTimeZone = first(h.scheduleTimeZone, v)),
            Map.entry("Nats-Schedule-Rollup", (h, v) -> h.scheduleRollup = first(h.scheduleRollup, v)),
            Map.entry("Nats-Stream-Source", (h, v) -> h.streamSource = first(h.streamSource, v)),
            Map.entry("Nats-Scheduler", (h, v) -> h.scheduler = first(h.scheduler, v)),
            Map.entry("Nats-Schedule-Next", (h, v) -> h.scheduleNext = first(h.scheduleNext, v)));

    private interface Setter {
        void set(PublishHeaders headers, String value);
    }

    private PublishHeaders() {}

    public static PublishHeaders of(MessageBlock.Walk message) {
        return message.headerSize() == 0 ? NONE : scan(message.headers());
    }

    /** The message's {@link #scheduleTimeZone}. Cheap for messages that have none. */
    public static @Nullable String timeZone(MessageBlock.Walk message) {
        if (message.headerSize() < ZONE_HEADER.length) {
            return null;
        }
        Bytes block = message.headers();
        byte[] array = block.array();
        int end = block.offset() + block.size();
        for (int line = block.offset(); line < end; line = lineAfter(array, line, end)) {
            if (startsWith(ZONE_HEADER, array, line, end)) {
                return scan(block).scheduleTimeZone;
            }
        }
        return null;
    }

    public static PublishHeaders scan(Bytes block) {
        byte[] array = block.array();
        int end = block.offset() + block.size();
        PublishHeaders found = NONE;
        int line = lineAfter(array, block.offset(), end);
        while (line < end) {
            int next = lineAfter(array, line, end);
            if (startsWith(MARK, array, line, end)) {
                if (found == NONE) {
                    found = new PublishHeaders();
                }
                found.take(array, line, next);
            }
            line = next;
        }
        return found;
    }

    /** Strips the status from the block's first line. Returns an empty block if no header remains. */
    public static Bytes withoutStatus(Bytes block) {
        int version = "NATS/1.0".length();
        byte[] array = block.array();
        int end = block.offset() + block.size();
        int from = block.offset() + version;
        if (block.size() < version + 2 || array[from] == '\r') {
            return block;
        }
        int at = from;
        while (at < end && array[at] != '\r') {
            at++;
        }
        if (at == end) {
            return block;
        }
        Bytes rest = Bytes.wrap(array, at, end - at);
        return rest.size() <= 4 ? Bytes.EMPTY : block.slice(0, version).concat(rest);
    }

    private void take(byte[] array, int from, int to) {
        int colon = from;
        while (colon < to && array[colon] != ':') {
            colon++;
        }
        if (colon == to) {
            return;
        }
        Setter setter = SETTERS.get(new String(array, from, colon - from, StandardCharsets.UTF_8));
        if (setter != null) {
            setter.set(this, Text.strip(new String(array, colon + 1, to - colon - 1, StandardCharsets.UTF_8)));
        }
    }

    private static @Nullable String first(@Nullable String before, String value) {
        return before == null && !value.isEmpty() ? value : before;
    }

    private static boolean startsWith(byte[] prefix, byte[] array, int from, int end) {
        if (end - from < prefix.length) {
            return false;
        }
        for (int i = 0; i < prefix.length; i++) {
            if (array[from + i] != prefix[i]) {
                return false;
            }
        }
        return true;
    }

    private static int lineAfter(byte[] array, int from, int end) {
        for (int i = from; i < end; i++) {
            if (array[i] == '\n') {
                return i + 1;
            }
        }
        return end;
    }
}
