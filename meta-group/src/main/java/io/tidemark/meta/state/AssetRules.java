package io.tidemark.meta.state;

import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfigRules;
import io.tidemark.stream.model.config.ConsumerExtension;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfigRules;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The validation rules that involve several streams of an account or several consumers of a stream. An empty result
 * means allowed.
 */
final class AssetRules {
    private static final int MAX_TEMPLATES = 1024;

    private AssetRules() {}

    /** @param maxStreams unlimited if not positive */
    static Optional<Rejected> refuseNewStream(
            MetaImage image, TakenSubjects taken, String account, StreamConfig config, int maxStreams) {
        if (maxStreams > 0 && image.streams(account).size() >= maxStreams) {
            return Optional.of(Rejected.of(JetStreamApiError.MAXIMUM_STREAMS));
        }
        return refuseSubjects(taken, account, config);
    }

    static Optional<Rejected> refuseNewTemplate(MetaImage image, StreamTemplate template) {
        return image.templates().of(template.account()).size() >= MAX_TEMPLATES
                ? Optional.of(JetStreamApiError.TEMPLATE_CREATE.with(
                        "an account can have at most " + MAX_TEMPLATES + " templates"))
                : image.templates().refuse(template).or(() -> refuseLeftStreams(image, template));
    }

    /** A template that was removed from a configuration file leaves its streams, which a new one must not take over. */
    private static Optional<Rejected> refuseLeftStreams(MetaImage image, StreamTemplate template) {
        return image.streams().ofTemplate(template.account(), template.name()).isEmpty()
                ? Optional.empty()
                : Optional.of(JetStreamApiError.TEMPLATE_CREATE.with(
                        "streams of an earlier template with this name still exist"));
    }

    /** A stream must not outlive its template by being created while the template is deleted. */
    static Optional<Rejected> refuseByTemplate(MetaImage image, MetaCommand.CreateStream command) {
        MetaCommand.CreateStream.FromTemplate from = command.template();
        if (from == null) {
            return Optional.empty();
        }
        String name = StreamTemplate.ownerOf(command.config());
        StreamTemplate stored = image.templates().of(command.account()).get(name);
        if (!from.id().equals(stored == null ? "" : stored.id())) {
            return Optional.of(JetStreamApiError.TEMPLATE_NOT_FOUND.rejected());
        }
        return from.maxStreams() > 0
                        && image.streams().ofTemplate(command.account(), name).size() >= from.maxStreams()
                ? Optional.of(JetStreamApiError.MAXIMUM_STREAMS.rejected())
                : Optional.empty();
    }

    /** No two streams of an account may capture the same subject. */
    private static Optional<Rejected> refuseSubjects(TakenSubjects taken, String account, StreamConfig config) {
        return taken.isTaken(account, config.name(), config.subjects())
                ? Optional.of(Rejected.of(JetStreamApiError.STREAM_SUBJECT_OVERLAP))
                : Optional.empty();
    }

    /**
     * @param maxConsumers the account's limit per stream, unlimited if not positive; the stream's own limit may be
     *     lower
     */
    static Optional<Rejected> refuseNewConsumer(StreamAssignment stream, ConsumerConfig config, int maxConsumers) {
        int max = smaller(stream.config().limits().maxConsumers(), maxConsumers);
        if (!config.isForCopy() && max > 0 && stream.consumers().size() >= max && countLasting(stream) >= max) {
            return Optional.of(Rejected.of(JetStreamApiError.MAXIMUM_CONSUMERS));
        }
        return refuseSharing(stream, config);
    }

    private static long countLasting(StreamAssignment stream) {
        return stream.consumers().values().stream()
                .filter(consumer -> !consumer.config().isForCopy())
                .count();
    }

    /** No two consumers of a work queue may receive the same message. */
    static Optional<Rejected> refuseSharing(StreamAssignment stream, ConsumerConfig config) {
        boolean mattersWhoElse = stream.config().retention() == Retention.WORK_QUEUE;
        return ConsumerConfigRules.checkWorkQueue(
                stream.config(), config, mattersWhoElse ? consumers(stream) : List.of());
    }

    /**
     * A dead-letter stream must exist when it is first named or changed. A stream that is being restored is exempt,
     * because backups are restored in any order; its dead letters wait for the target.
     */
    static Optional<Rejected> refuseDeadLetters(
            MetaImage image, StreamAssignment stream, @Nullable ConsumerConfig before, ConsumerConfig config) {
        ConsumerExtension extension = config.extension();
        if (stream.config().isBeingRestored()
                || before != null && before.extension().deadLetters().equals(extension.deadLetters())) {
            return Optional.empty();
        }
        return extension.refuseTarget(
                image.stream(stream.account(), extension.deadLetters()).map(StreamAssignment::config));
    }

    /** Checks the stream's own rules, then its consumers', then the account's. */
    static Optional<Rejected> refuseUpdate(TakenSubjects taken, StreamAssignment stream, StreamConfig config) {
        return StreamConfigRules.checkUpdate(stream.config(), config)
                .or(() -> StreamConfigRules.checkConsumers(config, consumers(stream)))
                .or(() -> refuseSubjects(taken, stream.account(), config));
    }

    private static List<ConsumerConfig> consumers(StreamAssignment stream) {
        return stream.consumers().values().stream().map(DesiredConsumer::config).toList();
    }

    private static int smaller(int one, int other) {
        if (one <= 0) {
            return other;
        }
        return other <= 0 ? one : Math.min(one, other);
    }
}
