package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.EmptyBody;
import io.tidemark.gateway.json.FieldTable;
import io.tidemark.gateway.json.GoValue;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.stream.model.Checked;

/** The body of a stream info request. */
public final class StreamInfoRequestJson {
    private static final FieldTable<Draft, Void> FIELDS = FieldTable.<Draft, Void>strict("JSApiStreamInfoRequest")
            .input(
                    "offset",
                    (draft, value, place) -> draft.offset = GoValue.integer(value, place.embedded("ApiPagedRequest")))
            .input("deleted_details", (draft, value, place) -> draft.deletedDetails = GoValue.flag(value, place))
            .input("subjects_filter", (draft, value, place) -> draft.subjectsFilter = GoValue.text(value, place));

    private StreamInfoRequestJson() {}

    /**
     * The details requested in addition to the state.
     *
     * @param offset into the list of subjects; never negative
     * @param subjectsFilter empty to list no subjects
     */
    public record StreamInfoRequest(int offset, boolean deletedDetails, String subjectsFilter) {}

    /** A body that doesn't begin with an object or array is ignored. */
    public static Checked<StreamInfoRequest> read(JsonBody body) {
        return EmptyBody.looksLikeJson(body.bytes())
                ? FIELDS.read(body, new Draft(), draft -> new Checked.Accepted<>(draft.request()))
                : new Checked.Accepted<>(new StreamInfoRequest(0, false, ""));
    }

    /** The fields parsed so far. */
    private static final class Draft {
        private int offset;
        private boolean deletedDetails;
        private String subjectsFilter = "";

        private StreamInfoRequest request() {
            return new StreamInfoRequest(Math.max(offset, 0), deletedDetails, subjectsFilter);
        }
    }
}
