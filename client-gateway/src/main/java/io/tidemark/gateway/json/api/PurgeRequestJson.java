package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.EmptyBody;
import io.tidemark.gateway.json.FieldTable;
import io.tidemark.gateway.json.GoValue;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.RequestLimits;
import java.util.Optional;

/** The body of a purge request. */
public final class PurgeRequestJson {
    private static final FieldTable<Draft, Void> FIELDS = FieldTable.<Draft, Void>strict("JSApiStreamPurgeRequest")
            .input("seq", (draft, value, place) -> draft.sequence = GoValue.unsigned(value, place))
            .input("filter", (draft, value, place) -> draft.filter = GoValue.text(value, place))
            .input("keep", (draft, value, place) -> draft.keep = GoValue.unsigned(value, place));

    private PurgeRequestJson() {}

    /**
     * The messages to purge.
     *
     * @param filter empty for all subjects
     * @param belowSequence 0 for no bound
     * @param keep the number of newest messages to keep; 0 for none
     */
    public record PurgeRequest(String filter, long belowSequence, long keep) {}

    /** A body that doesn't begin with an object or array is ignored. */
    public static Checked<PurgeRequest> read(JsonBody body) {
        return EmptyBody.looksLikeJson(body.bytes())
                ? FIELDS.read(body, new Draft(), Draft::request)
                : new Checked.Accepted<>(new PurgeRequest("", 0, 0));
    }

    /** The fields parsed so far. */
    private static final class Draft {
        private String filter = "";
        private long sequence;
        private long keep;

        private Checked<PurgeRequest> request() {
            Optional<Rejected> tooLarge = RequestLimits.checkSequence("seq", sequence);
            if (tooLarge.isPresent() && (filter.isEmpty() || filter.equals(">"))) {
                return new Checked.Refused<>(tooLarge.get()); // The stream would continue at that sequence.
            }
            return sequence != 0 && keep != 0
                    ? new Checked.Refused<>(JetStreamApiError.BAD_REQUEST.rejected())
                    : new Checked.Accepted<>(new PurgeRequest(filter, sequence, keep));
        }
    }
}
