package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.FieldTable;
import io.tidemark.gateway.json.GoValue;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;

/** The body of a request to unpin a consumer's pinned client. */
public final class ConsumerUnpinRequestJson {
    private static final FieldTable<Draft, Void> FIELDS = FieldTable.<Draft, Void>lenient("JSApiConsumerUnpinRequest")
            .input("group", (draft, value, place) -> draft.group = GoValue.text(value, place));

    private ConsumerUnpinRequestJson() {}

    /** Returns the name of the priority group. */
    public static Checked<String> read(JsonBody body) {
        return FIELDS.read(body, new Draft(), Draft::named);
    }

    /** The fields parsed so far. */
    private static final class Draft {
        private String group = "";

        private Checked<String> named() {
            return group.isEmpty()
                    ? new Checked.Refused<>(JetStreamApiError.INVALID_JSON.with("consumer group not specified"))
                    : new Checked.Accepted<>(group);
        }
    }
}
