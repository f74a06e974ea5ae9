package io.tidemark.stream.state.append;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.SourceHeader;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.state.append.Overlay.Touched;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.header.CounterSources;
import io.tidemark.stream.state.table.SourcePositions;
import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Message counters: the last message of each subject holds the total, as {@code {"val":"12"}}. Increments are integers
 * of up to {@link #MAX_DIGITS} digits, because parsing time is quadratic in the length.
 */
final class Counters {
    private static final int MAX_DIGITS = 1000;
    private static final Pattern PAYLOAD = Pattern.compile("\\{\\s*\"val\"\\s*:\\s*\"(-?\\d+)\"\\s*}");
    private static final Pattern INCREMENT = Pattern.compile("[+-]?\\d+");

    /**
     * Key of a {@link SourcePositions} row which marks that the counters' headers list every source contribution. A
     * stream that started sourcing before format 6 lacks the row: its totals include contributions that no header
     * lists.
     */
    private static final String ALL_NAMED = ".counters";

    private Counters() {}

    /** Returns null if the text is not an integer. */
    static @Nullable BigInteger increment(StreamContent content, String text) {
        return isShort(content, text, MAX_DIGITS) && INCREMENT.matcher(text).matches() ? new BigInteger(text) : null;
    }

    private static boolean isShort(StreamContent content, String number, int digits) {
        return number.length() <= digits + 1 || !content.appliesAtLeast(ApplyVersion.FORMAT_7);
    }

    /** The subject's counter value; null if the subject's last message is not a valid counter. */
    static @Nullable BigInteger value(StreamContent content, Reads reads, Touched subject) {
        if (subject.counter == null) {
            StoredMessage last = subject.lastWritten == 0 ? null : content.blocks.find(reads, subject.lastWritten);
            subject.counter = last == null ? BigInteger.ZERO : sum(content, last.payload());
            String sources = last == null ? null : HeaderBlock.value(last.headers(), CounterSources.HEADER);
            subject.counterSources = sources == null ? "" : sources;
        }
        return subject.counter;
    }

    static Bytes payload(BigInteger value) {
        return Bytes.utf8("{\"val\":\"" + value + "\"}");
    }

    /** Returns null if the payload is not a counter total. */
    static @Nullable BigInteger sum(StreamContent content, Bytes payload) {
        Matcher sum = PAYLOAD.matcher(payload.utf8());
        return sum.matches() && isShort(content, sum.group(1), 2 * MAX_DIGITS) ? new BigInteger(sum.group(1)) : null;
    }

    /** Whether the stream is a counter stream whose messages carry {@link CounterSources}. */
    static boolean keepsSources(StreamContent content) {
        return content.config.features().allowCounter() && content.appliesAtLeast(ApplyVersion.FORMAT_6);
    }

    /**
     * Records a source's new total for the subject and returns the change from the previous total. The message's own
     * increment would miss increments that the source removed before they were copied.
     */
    static BigInteger contribute(
            StreamContent content,
            Reads reads,
            Touched subject,
            SourceHeader origin,
            BigInteger sum,
            BigInteger increment) {
        CounterSources sources = new CounterSources(subject.counterSources);
        BigInteger before = sources.put(origin, sum);
        subject.counterSources = sources.header();
        if (before != null) {
            return sum.subtract(before);
        }
        return SourcePositions.read(reads, content.stream, ALL_NAMED, "") > 0 ? sum : increment;
    }

    /** Called before sourced messages are stored. */
    static void noteSourcing(StreamContent content, WriteBatch batch) {
        if (keepsSources(content) && !SourcePositions.isAny(batch, content.stream)) {
            SourcePositions.write(batch, content.stream, ALL_NAMED, 1, "");
        }
    }

    /** Called with a backup's messages, whose headers show whether the original stream tracked source contributions. */
    static void noteRestored(StreamContent content, WriteBatch batch, MessageBlock messages) {
        MessageBlock.Walk walk = messages.walk();
        while (keepsSources(content) && walk.next()) {
            if (HeaderBlock.value(walk.headers(), CounterSources.HEADER) != null) {
                noteSourcing(content, batch);
                return;
            }
        }
    }
}
