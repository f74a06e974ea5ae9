package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.EmptyBody;
import io.tidemark.gateway.json.FieldTable;
import io.tidemark.gateway.json.GoValue;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.stream.model.Checked;

/** The body of names and list requests. */
public final class PagedRequestJson {
    private static final FieldTable<Draft, Void> STREAM_NAMES = paged("JSApiStreamNamesRequest")
            .input("subject", (draft, value, place) -> draft.subject = GoValue.text(value, place));
    private static final FieldTable<Draft, Void> STREAMS = paged("JSApiStreamListRequest")
            .input("subject", (draft, value, place) -> draft.subject = GoValue.text(value, place));
    private static final FieldTable<Draft, Void> CONSUMERS = paged("JSApiConsumersRequest");

    private PagedRequestJson() {}

    /**
     * The requested page.
     *
     * @param offset never negative
     * @param subject empty if none was given
     */
    public record PagedRequest(int offset, String subject) {}

    /** For {@code STREAM.NAMES}. A body that doesn't begin with an object or array is ignored. */
    public static Checked<PagedRequest> readStreamNames(JsonBody body) {
        return read(STREAM_NAMES, body);
    }

    /** For {@code STREAM.LIST}. A body that doesn't begin with an object or array is ignored. */
    public static Checked<PagedRequest> readStreams(JsonBody body) {
        return read(STREAMS, body);
    }

    /** For consumer names and lists, which have no subject filter. */
    public static Checked<PagedRequest> readConsumers(JsonBody body) {
        return read(CONSUMERS, body);
    }

    private static FieldTable<Draft, Void> paged(String goType) {
        return FieldTable.<Draft, Void>strict(goType)
                .input(
                        "offset",
                        (draft, value, place) ->
                                draft.offset = GoValue.integer(value, place.embedded("ApiPagedRequest")));
    }

    private static Checked<PagedRequest> read(FieldTable<Draft, Void> fields, JsonBody body) {
        return EmptyBody.looksLikeJson(body.bytes())
                ? fields.read(body, new Draft(), draft -> new Checked.Accepted<>(draft.request()))
                : new Checked.Accepted<>(new PagedRequest(0, ""));
    }

    /** The fields parsed so far. */
    private static final class Draft {
        private int offset;
        private String subject = "";

        private PagedRequest request() {
            return new PagedRequest(Math.max(offset, 0), subject);
        }
    }
}
