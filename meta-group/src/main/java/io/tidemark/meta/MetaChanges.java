package io.tidemark.meta;

import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.command.MetaRequest;
import io.tidemark.meta.command.MetaResponse;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.StreamId;
import io.tidemark.meta.image.Successor;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Turns clients' requests, which use names, into commands, and submits them through this node's meta group member.
 * Thread-safe.
 */
final class MetaChanges implements MetaClient {
    private final MetaGroup member;
    private final RandomGenerator random;

    MetaChanges(MetaGroup member, RandomGenerator random) {
        this.member = member;
        this.random = random;
    }

    @Override
    public MetaImage image() {
        return member.image();
    }

    @Override
    public boolean isCurrent() {
        return member.isCurrent();
    }

    @Override
    public boolean isOffline(StreamAssignment stream) {
        return member.isOffline(stream);
    }

    @Override
    public CompletableFuture<Long> caughtUp() {
        return member.caughtUp();
    }

    @Override
    public CompletableFuture<MetaReply> createStream(String account, StreamConfig config, int maxStreams) {
        return createStream(account, config, maxStreams, null);
    }

    @Override
    public CompletableFuture<MetaReply> createStream(StreamTemplate template, StreamConfig config, int maxStreams) {
        return createStream(
                template.account(),
                StreamTemplate.ownedBy(template.name(), config),
                maxStreams,
                new MetaCommand.CreateStream.FromTemplate(template.id(), template.maxStreams()));
    }

    private CompletableFuture<MetaReply> createStream(
            String account,
            StreamConfig config,
            int maxStreams,
            MetaCommand.CreateStream.@Nullable FromTemplate template) {
        String id = randomId();
        return member.submit(once(
                id,
                new MetaCommand.CreateStream(
                        new StreamId(id),
                        GroupId.drawn(random),
                        List.of(),
                        account,
                        config,
                        maxStreams,
                        null,
                        template)));
    }

    @Override
    public CompletableFuture<MetaReply> createTemplate(StreamTemplate template) {
        String id = randomId();
        return member.submit(once(id, new MetaCommand.CreateTemplate(template.withId(id))));
    }

    @Override
    public CompletableFuture<MetaReply> deleteTemplate(StreamTemplate template) {
        return member.submit(
                once(randomId(), new MetaCommand.DeleteTemplate(template.account(), template.name(), template.id())));
    }

    @Override
    public CompletableFuture<MetaReply> updateStream(String account, StreamConfig config, String leader) {
        return onStream(
                account,
                config.name(),
                found -> member.submit(once(randomId(), new MetaCommand.UpdateStream(found.id(), config)), leader));
    }

    @Override
    public CompletableFuture<MetaReply> updateStream(StreamId stream, StreamConfig config) {
        return member.submit(once(randomId(), new MetaCommand.UpdateStream(stream, config)));
    }

    @Override
    public CompletableFuture<MetaReply> move(String account, String stream, Move.MoveTarget target) {
        return onStream(account, stream, found -> move(found.id(), target));
    }

    @Override
    public CompletableFuture<MetaReply> move(StreamId stream, Move.MoveTarget target) {
        return member.submit(once(randomId(), new MetaCommand.PlaceStream(stream, null, target)));
    }

    @Override
    public CompletableFuture<MetaReply> cancelMove(String account, String stream) {
        return onStream(
                account, stream, found -> member.submit(once(randomId(), new MetaCommand.CancelMove(found.id()))));
    }

    @Override
    public CompletableFuture<MetaReply> stepDown(GroupId led, PeerId leader, Successor wanted) {
        return member.ask(leader, new MetaRequest.StepDown(led, wanted)).thenApply(response -> {
            if (response instanceof MetaResponse.Unavailable unavailable) {
                throw unavailable.exception();
            }
            return ((MetaResponse.Replied) response).reply();
        });
    }

    @Override
    public CompletableFuture<MetaReply> stepDown(Successor wanted) {
        PeerId leader = member.leader();
        return leader == null
                ? CompletableFuture.failedFuture(new UnavailableException(Reason.NOT_LEADER, "no meta leader"))
                : stepDown(MetaGroup.groupId(image().clusterId()), leader, wanted);
    }

    @Override
    public CompletableFuture<MetaReply> removeNode(PeerId node) {
        return member.submit(new MetaCommand.RemoveNode(node));
    }

    @Override
    public CompletableFuture<MetaReply> deleteStream(String account, String stream) {
        return onStream(account, stream, found -> deleteStream(found.id()));
    }

    @Override
    public CompletableFuture<MetaReply> deleteStream(StreamId stream) {
        // Wrapped in Once, so that a retry gets the first reply instead of "not found".
        return member.submit(once(randomId(), new MetaCommand.DeleteStream(stream)));
    }

    @Override
    public CompletableFuture<MetaReply> putConsumer(
            String account,
            String stream,
            ConsumerConfig config,
            MetaCommand.PutConsumer.Action action,
            int maxConsumers) {
        return onStream(
                account,
                stream,
                found -> putConsumer(found.id(), config, action, maxConsumers, MetaCommand.PutConsumer.ANY));
    }

    @Override
    public CompletableFuture<MetaReply> putConsumer(
            StreamId stream,
            ConsumerConfig config,
            MetaCommand.PutConsumer.Action action,
            int maxConsumers,
            long seenRevision) {
        String id = randomId();
        return member.submit(
                once(id, new MetaCommand.PutConsumer(stream, id, config, action, maxConsumers, seenRevision)));
    }

    @Override
    public CompletableFuture<MetaReply> deleteConsumer(String account, String stream, String consumer) {
        return onStream(
                account,
                stream,
                found -> resolved(
                        () -> image().stream(found.number())
                                .flatMap(now ->
                                        Optional.ofNullable(now.consumers().get(consumer)))
                                .map(DesiredConsumer::id),
                        JetStreamApiError.CONSUMER_NOT_FOUND,
                        id -> member.submit(new MetaCommand.DeleteConsumer(found.id(), id, 0))));
    }

    private CompletableFuture<MetaReply> onStream(
            String account, String name, Function<StreamAssignment, CompletableFuture<MetaReply>> step) {
        return resolved(() -> image().stream(account, name), JetStreamApiError.STREAM_NOT_FOUND, step);
    }

    /**
     * Resolves a name in the image and runs the step with the result. If the name isn't found, the image catches up
     * first.
     */
    private <T> CompletableFuture<MetaReply> resolved(
            Supplier<Optional<T>> lookup, JetStreamApiError missing, Function<T, CompletableFuture<MetaReply>> step) {
        return lookup.get()
                .map(step)
                .orElseGet(() ->
                        caughtUp().thenCompose(ignored -> lookup.get().map(step).orElseGet(() -> refused(missing))));
    }

    /** Wraps a command that isn't idempotent, so that it is applied only once. */
    private MetaCommand once(String id, MetaCommand command) {
        return new MetaCommand.Deduplicated(id, image().revision(), command);
    }

    private String randomId() {
        return String.format("%016x%016x", random.nextLong(), random.nextLong());
    }

    private static CompletableFuture<MetaReply> refused(JetStreamApiError error) {
        return CompletableFuture.completedFuture(new MetaReply.Refused(Rejected.of(error)));
    }
}
