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

/** Subjects that count: the last message of each holds its sum, as {@code {"val":"12"}}. Whole numbers of up to
 * {@link #MAX_DIGITS} digits: the time to read one grows with the square of its length. */
final class Counters {
    private static final int MAX_DIGITS = 1000;
    private static final Pattern PAYLOAD = Pattern.compile("\\{\\s*\"val\"\\s*:\\s*\"(-?\\d+)\"\\s*}");
    private static final Pattern INCREMENT = Pattern.compile("[+-]?\\d+");

    /**
     * A row among the {@link SourcePositions}: the stream's counters name all that sources have contributed to them. A stream
     * that began to copy before format 6 lacks it: its sums hold contributions that no header names.
     */
    private static final String ALL_NAMED = ".counters";

    private Counters() {}

    /** Null where the text is no whole number. */
    static @Nullable BigInteger increment(StreamContent content, String text) {
        return isShort(content, text, MAX_DIGITS) && INCREMENT.matcher(text).matches() ? new BigInteger(text) : null;
    }

    private static boolean isShort(StreamContent content, String number, int digits) {
        return number.length() <= digits + 1 || !content.follows(ApplyVersion.FORMAT_7);
    }

    /** The subject's value; null where its last message doesn't hold one. */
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

    /** Null where the payload holds none. */
    static @Nullable BigInteger sum(StreamContent content, Bytes payload) {
        Matcher sum = PAYLOAD.matcher(payload.utf8());
        return sum.matches() && isShort(content, sum.group(1), 2 * MAX_DIGITS) ? new BigInteger(sum.group(1)) : null;
    }

    /** Whether the stream counts, and its messages carry their {@link CounterSources}. */
    static boolean keepsSources(StreamContent content) {
        return content.config.features().allowCounter() && content.follows(ApplyVersion.FORMAT_6);
    }

    /**
     * Notes a source's new sum among the subject's sources, and returns by how much it has grown. The message's own increment
     * would miss those that the source has dropped before they were copied.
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

    /** Called before messages of a source are stored. */
    static void noteSourcing(StreamContent content, WriteBatch batch) {
        if (keepsSources(content) && !SourcePositions.isAny(batch, content.stream)) {
            SourcePositions.write(batch, content.stream, ALL_NAMED, 1, "");
        }
    }

    /** Called with the messages of a backup: they show whether their stream named its sources' contributions. */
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
