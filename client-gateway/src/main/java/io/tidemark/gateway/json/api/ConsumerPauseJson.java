package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.EmptyBody;
import io.tidemark.gateway.json.FieldTable;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.stream.model.Checked;

/** The request that pauses or resumes a consumer, and its response. */
public final class ConsumerPauseJson {
    private static final String NO_TIME = "0001-01-01T00:00:00Z";

    private static final FieldTable<Draft, Void> FIELDS = FieldTable.<Draft, Void>strict("JSApiConsumerPauseRequest")
            .input("pause_until", (draft, value, place) -> draft.untilNanos = ConsumerConfigJson.timeOrNone(value));

    private ConsumerPauseJson() {}

    /** Returns the end of the pause in nanoseconds since the epoch; 0 to resume. */
    public static Checked<Long> read(JsonBody body) {
        return EmptyBody.looksLikeJson(body.bytes())
                ? FIELDS.read(body, new Draft(), draft -> new Checked.Accepted<>(draft.untilNanos))
                : new Checked.Accepted<>(0L);
    }

    /** Writes the response's fields. */
    public static void write(Json json, long untilNanos, long nowNanos) {
        writeUntil(json.flag("paused", untilNanos > nowNanos), untilNanos);
        if (untilNanos > nowNanos) {
            json.number("pause_remaining", untilNanos - nowNanos);
        }
    }

    static void writeUntil(Json json, long untilNanos) {
        writeTime(json, "pause_until", untilNanos);
    }

    /** Writes Go's zero time for 0. */
    static void writeTime(Json json, String name, long nanos) {
        if (nanos == 0) {
            json.text(name, NO_TIME);
        } else {
            json.time(name, nanos);
        }
    }

    /** The fields parsed so far. */
    private static final class Draft {
        private long untilNanos;
    }
}
