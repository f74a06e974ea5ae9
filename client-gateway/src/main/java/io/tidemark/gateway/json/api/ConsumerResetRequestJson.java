package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.EmptyBody;
import io.tidemark.gateway.json.FieldTable;
import io.tidemark.gateway.json.GoValue;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.stream.model.Checked;

/** The body of a request to reset a consumer's position. */
public final class ConsumerResetRequestJson {
    private static final FieldTable<Draft, Void> FIELDS = FieldTable.<Draft, Void>lenient("JSApiConsumerResetRequest")
            .input("seq", (draft, value, place) -> draft.sequence = GoValue.unsigned(value, place));

    private ConsumerResetRequestJson() {}

    /** Returns the sequence to restart at; 0 for the first unacknowledged message. */
    public static Checked<Long> read(JsonBody body) {
        return EmptyBody.isEmpty(body.bytes())
                ? new Checked.Accepted<>(0L)
                : FIELDS.read(body, new Draft(), draft -> new Checked.Accepted<>(draft.sequence));
    }

    /** The fields parsed so far. */
    private static final class Draft {
        private long sequence;
    }
}
