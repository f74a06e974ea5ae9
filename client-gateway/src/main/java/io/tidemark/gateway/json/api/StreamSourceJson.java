package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.FieldTable;
import io.tidemark.gateway.json.FieldTable.Shown;
import io.tidemark.gateway.json.GoValue;
import io.tidemark.gateway.json.GoValue.Place;
import io.tidemark.gateway.json.Json;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.model.config.StreamSource.External;
import io.tidemark.stream.model.config.StreamSource.SourceConsumer;
import io.tidemark.stream.model.subject.SubjectTransform;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON of a mirror or source in a stream's config. */
final class StreamSourceJson {
    private static final FieldTable<TransformDraft, Void> TRANSFORM = FieldTable.<TransformDraft, Void>strict(
                    "SubjectTransformConfig")
            .input("src", (draft, value, place) -> draft.source = GoValue.text(value, place))
            .input("dest", (draft, value, place) -> draft.destination = GoValue.text(value, place));

    private static final FieldTable<ExternalDraft, Void> EXTERNAL = FieldTable.<ExternalDraft, Void>strict(
                    "ExternalStream")
            .input("api", (draft, value, place) -> draft.api = GoValue.text(value, place))
            .input("deliver", (draft, value, place) -> draft.deliver = GoValue.text(value, place));

    private static final FieldTable<ConsumerDraft, Void> CONSUMER = FieldTable.<ConsumerDraft, Void>strict(
                    "StreamConsumerSource")
            .input("name", (draft, value, place) -> draft.name = GoValue.text(value, place))
            .input("deliver_subject", (draft, value, place) -> draft.deliverSubject = GoValue.text(value, place));

    private static final FieldTable<Draft, StreamSource> FIELDS = FieldTable.<Draft, StreamSource>strict("StreamSource")
            .text("name", Shown.ALWAYS, (draft, value) -> draft.name = value, StreamSource::name)
            .unsigned("opt_start_seq", (draft, value) -> draft.startSequence = value, StreamSource::startSequence)
            .field(
                    "opt_start_time",
                    (draft, value, place) -> draft.startTimeNanos = Math.max(0, GoValue.time(value)),
                    (json, source) -> json.timeIfAny("opt_start_time", source.startTimeNanos()))
            .text(
                    "filter_subject",
                    Shown.IF_ANY,
                    (draft, value) -> draft.filterSubject = value,
                    StreamSource::filterSubject)
            .field("subject_transforms", StreamSourceJson::readTransforms, StreamSourceJson::writeTransforms)
            .field(
                    "external",
                    (draft, value, place) -> {
                        ExternalDraft external = new ExternalDraft();
                        EXTERNAL.readAt(value, external, place);
                        draft.external = new External(external.api, external.deliver);
                    },
                    StreamSourceJson::writeExternal)
            .field(
                    "consumer",
                    (draft, value, place) -> {
                        ConsumerDraft consumer = new ConsumerDraft();
                        CONSUMER.readAt(value, consumer, place);
                        draft.consumer = new SourceConsumer(consumer.name, consumer.deliverSubject);
                    },
                    StreamSourceJson::writeConsumer);

    private StreamSourceJson() {}

    /** Throws {@code JsonProblem}. */
    static StreamSource read(Object value, Place place) {
        Draft draft = new Draft();
        FIELDS.readAt(value, draft, place);
        return new StreamSource(
                draft.name,
                draft.startSequence,
                draft.startTimeNanos,
                draft.filterSubject,
                draft.transforms,
                draft.external,
                draft.consumer);
    }

    static void write(Json json, StreamSource source) {
        FIELDS.write(json, source);
    }

    private static void readTransforms(Draft draft, Object value, Place place) {
        for (Object each : GoValue.list(value, place, "[]server.SubjectTransformConfig")) {
            TransformDraft transform = new TransformDraft();
            TRANSFORM.readAt(each, transform, place);
            draft.transforms.add(new SubjectTransform(transform.source, transform.destination));
        }
    }

    static void writeTransforms(Json json, StreamSource source) {
        if (!source.transforms().isEmpty()) {
            json.objects(
                    "subject_transforms",
                    source.transforms(),
                    (item, transform) -> item.text("src", transform.source()).text("dest", transform.destination()));
        }
    }

    static void writeExternal(Json json, StreamSource source) {
        External external = source.external();
        if (external != null) {
            json.object("external", fields -> fields.text("api", external.api()).text("deliver", external.deliver()));
        }
    }

    private static void writeConsumer(Json json, StreamSource source) {
        SourceConsumer consumer = source.consumer();
        if (consumer != null) {
            json.object(
                    "consumer",
                    fields -> fields.textIfAny("name", consumer.name())
                            .textIfAny("deliver_subject", consumer.deliverSubject()));
        }
    }

    /** The fields parsed so far. */
    private static final class Draft {
        private String name = "";
        private long startSequence;
        private long startTimeNanos;
        private String filterSubject = "";
        private final List<SubjectTransform> transforms = new ArrayList<>();
        private @Nullable External external;
        private @Nullable SourceConsumer consumer;
    }

    /** The fields of {@code external}, which leads to another account, parsed so far. */
    private static final class ExternalDraft {
        private String api = "";
        private String deliver = "";
    }

    /** The fields of the source's consumer parsed so far. */
    private static final class ConsumerDraft {
        private String name = "";
        private String deliverSubject = "";
    }

    /** The fields of a subject transform parsed so far. */
    private static final class TransformDraft {
        private String source = "";
        private String destination = "";
    }
}
