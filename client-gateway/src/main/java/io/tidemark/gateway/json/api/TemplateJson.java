package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.FieldTable;
import io.tidemark.gateway.json.GoValue;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.ServerLimits;
import io.tidemark.stream.model.config.StreamConfigRequest;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.Collection;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** A stream template: the body of a create request, and the response to it and to an info request. */
public final class TemplateJson {
    private static final FieldTable<Draft, Void> FIELDS = FieldTable.<Draft, Void>strict("StreamTemplateConfig")
            .input("name", (draft, value, place) -> draft.name = GoValue.text(value, place))
            .input("config", (draft, value, place) -> draft.config = StreamConfigJson.readAt(value, place))
            .input(
                    "max_streams",
                    (draft, value, place) -> draft.maxStreams = GoValue.signed(value, place, "uint32", 64))
            .input(
                    "inactive_threshold",
                    (draft, value, place) -> draft.inactiveThresholdNanos = GoValue.nanos(value, place));

    private TemplateJson() {}

    /**
     * Returns the validated template, or its error.
     *
     * @param limits gives the limits for a number of replicas; null if the account has none for it
     */
    public static Checked<StreamTemplate> read(
            JsonBody body, String account, IntFunction<@Nullable ServerLimits> limits) {
        return FIELDS.read(body, new Draft(), draft -> {
            ServerLimits applying = limits.apply(draft.config.raw().replicas());
            return applying == null
                    ? new Checked.Refused<>(JetStreamApiError.NO_LIMITS.rejected())
                    : StreamTemplate.complete(
                            account,
                            draft.name,
                            draft.config,
                            draft.maxStreams,
                            draft.inactiveThresholdNanos,
                            applying);
        });
    }

    public static void write(Json json, StreamTemplate template, Collection<String> streams) {
        json.object("config", fields -> {
                    StreamConfigJson.writeListed(fields.text("name", template.name()), template.config());
                    fields.number("max_streams", template.maxStreams())
                            .numberIfAny("inactive_threshold", template.inactiveThresholdNanos());
                })
                .texts("streams", streams);
    }

    /** The fields parsed so far. */
    private static final class Draft {
        private String name = "";
        private StreamConfigRequest config = StreamConfigRequest.of(StreamConfigRequest.EMPTY);
        private long maxStreams;
        private long inactiveThresholdNanos;
    }
}
