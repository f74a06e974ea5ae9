package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.FieldTable;
import io.tidemark.gateway.json.GoValue;
import io.tidemark.gateway.json.JsonProblem;
import io.tidemark.gateway.json.JsonTree;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamRequest.Ack.AckKind;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.model.Durations;
import io.tidemark.stream.model.GoDuration;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Parses the payload of a message to an ack subject: {@code +ACK}, {@code -NAK}, {@code +WPI}, {@code +NXT} or {@code
 * +TERM}. Headers aren't part of it.
 */
public final class AckPayloadJson {
    private static final AckPayload PLAIN = new AckPayload(AckKind.ACK, 0, "", null);
    private static final AckPayload IN_PROGRESS = new AckPayload(AckKind.IN_PROGRESS, 0, "", null);
    private static final AckPayload OTHER = new AckPayload(AckKind.OTHER, 0, "", null);
    private static final int MAX_REASON_LENGTH = 8192;
    private static final Bytes ACK = Bytes.utf8("+ACK");

    private static final FieldTable<Draft, Void> NAK = FieldTable.<Draft, Void>lenient("ConsumerNakOptions")
            .input("delay", (draft, value, place) -> draft.delayNanos = GoValue.nanos(value, place));

    private AckPayloadJson() {}

    /**
     * A parsed ack payload.
     *
     * @param delayNanos the redelivery delay of a NAK; 0 for immediate redelivery
     * @param reason the reason of a TERMINATE; empty if none was given
     * @param next the pull request of a NEXT
     */
    public record AckPayload(
            AckKind kind,
            long delayNanos,
            String reason,
            @Nullable PullSpec next) {}

    public static AckPayload read(Bytes payload) {
        if (payload.isEmpty() || payload.equals(ACK)) {
            return PLAIN;
        }
        String text = new String(payload.toArray(), StandardCharsets.UTF_8);
        if (text.equals("+OK")) {
            return PLAIN;
        }
        if (text.equals("+WPI")) {
            return IN_PROGRESS;
        }
        if (text.startsWith("-NAK")) {
            return new AckPayload(
                    AckKind.NAK, Durations.bounded(delay(text.substring(4).strip())), "", null);
        }
        if (text.startsWith("+NXT")) {
            return new AckPayload(AckKind.NEXT, 0, "", PullRequestJson.read(payload.slice(4, payload.size())));
        }
        return text.startsWith("+TERM")
                ? new AckPayload(AckKind.TERMINATE, 0, reason(text.substring(5).strip()), null)
                : OTHER;
    }

    /** The reason is copied into a header of the dead letter, so it must be a single short line. */
    private static String reason(String words) {
        StringBuilder line = new StringBuilder();
        words.codePoints()
                .limit(MAX_REASON_LENGTH)
                .forEach(each -> line.appendCodePoint(Character.isISOControl(each) ? ' ' : each));
        return line.toString();
    }

    /** An invalid or negative value means no delay. */
    private static long delay(String text) {
        if (text.isEmpty()) {
            return 0;
        }
        if (!text.startsWith("{")) {
            OptionalLong delay = GoDuration.parse(text);
            return Math.max(delay.orElse(0), 0);
        }
        Draft draft = new Draft();
        try {
            NAK.readAt(JsonTree.parse(Bytes.utf8(text)), draft, GoValue.Place.BODY);
        } catch (JsonProblem problem) {
            return 0;
        }
        return Math.max(draft.delayNanos, 0);
    }

    /** The fields parsed so far. */
    private static final class Draft {
        private long delayNanos;
    }
}
