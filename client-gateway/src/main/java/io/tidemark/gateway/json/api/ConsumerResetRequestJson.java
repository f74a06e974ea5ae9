package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.EmptyBody;
import io.tidemark.gateway.json.FieldTable;
import io.tidemark.gateway.json.GoValue;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.stream.model.Checked;

/** The request that lets a consumer begin anew. */
public final class ConsumerResetRequestJson {
    private static final FieldTable<Draft, Void> FIELDS = FieldTable.<Draft, Void>lenient("JSApiConsumerResetRequest")
            .input("seq", (draft, value, place) -> draft.sequence = GoValue.unsigned(value, place));

    private ConsumerResetRequestJson() {}

    /** The sequence to begin at; 0: the first one that isn't settled. */
    public static Checked<Long> read(JsonBody body) {
        return EmptyBody.isEmpty(body.bytes())
                ? new Checked.Accepted<>(0L)
                : FIELDS.read(body, new Draft(), draft -> new Checked.Accepted<>(draft.sequence));
    }

    /** What was read so far. */
    private static final class Draft {
        private long sequence;
    }
}
