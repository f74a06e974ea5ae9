package io.tidemark.gateway.api;

import io.tidemark.meta.MetaClient;
import io.tidemark.meta.command.MetaCommand.PutConsumer.Action;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.StreamId;
import io.tidemark.meta.image.Successor;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfigRules;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfigRules;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An in-memory meta group of one node that applies commands and responds immediately. */
public final class FakeMetaClient implements MetaClient {
    static final long CREATED_AT_NANOS = 1_700_000_000_000_000_000L;

    private static final PeerId PEER = new PeerId("n1", "00000001");

    private MetaImage image = MetaImage.EMPTY;
    private int lastNumber;
    private boolean leaderless;
    private boolean losesAnswer;
    /** The stale image that this node sees; null if the node is up to date. */
    private @Nullable MetaImage shown;

    private @Nullable Rejected nextRefusal;

    /** The meta group has no leader from now on. */
    void loseLeader() {
        leaderless = true;
    }

    /** This node sees none of the changes until it catches up. */
    void fallBehind() {
        shown = MetaImage.EMPTY;
    }

    /** Makes changes that this node doesn't see until it catches up. */
    public void hiddenFromThisNode(Runnable changes) {
        MetaImage before = image;
        changes.run();
        shown = before;
    }

    /** The next change is applied, but its response is lost. */
    public void loseNextAnswer() {
        losesAnswer = true;
    }

    /** The next change is refused with this reason. */
    void refuseNext(Rejected reason) {
        nextRefusal = reason;
    }

    @Override
    public MetaImage image() {
        return shown == null ? image : shown;
    }

    @Override
    public boolean isCurrent() {
        return true;
    }

    @Override
    public boolean isOffline(StreamAssignment stream) {
        return false;
    }

    @Override
    public CompletableFuture<Long> caughtUp() {
        if (leaderless) {
            return CompletableFuture.failedFuture(
                    new UnavailableException(UnavailableException.Reason.NOT_LEADER, "no meta leader"));
        }
        shown = null;
        return CompletableFuture.completedFuture(image.revision());
    }

    @Override
    public CompletableFuture<MetaReply> cancelMove(String account, String stream) {
        return refuse(JetStreamApiError.RECONFIGURATION_NOT_IN_PROGRESS);
    }

    @Override
    public CompletableFuture<MetaReply> move(String account, String stream, Move.MoveTarget wish) {
        return refuse(JetStreamApiError.NO_SUITABLE_PEERS);
    }

    @Override
    public CompletableFuture<MetaReply> move(StreamId stream, Move.MoveTarget wish) {
        return refuse(JetStreamApiError.NO_SUITABLE_PEERS);
    }

    @Override
    public CompletableFuture<MetaReply> stepDown(GroupId group, PeerId leader, Successor wanted) {
        return refuse(JetStreamApiError.NO_SUITABLE_PEERS);
    }

    @Override
    public CompletableFuture<MetaReply> stepDown(Successor wanted) {
        return refuse(JetStreamApiError.NO_SUITABLE_PEERS);
    }

    @Override
    public CompletableFuture<MetaReply> removeNode(PeerId node) {
        return refuse(JetStreamApiError.SERVER_NOT_MEMBER);
    }

    @Override
    public CompletableFuture<MetaReply> createStream(String account, StreamConfig config, int maxStreams) {
        StreamAssignment existing = image.stream(account, config.name()).orElse(null);
        if (existing != null) {
            return StreamConfigRules.isSame(existing.config(), config)
                    ? answer(new MetaReply.Put(existing.revision(), existing.number(), "", false))
                    : refuse(JetStreamApiError.STREAM_NAME_IN_USE);
        }
        for (StreamAssignment other : image.streams(account)) {
            if (StreamConfigRules.overlaps(other.config().subjects(), config.subjects())) {
                return refuse(JetStreamApiError.STREAM_SUBJECT_OVERLAP);
            }
        }
        int number = ++lastNumber;
        put(new StreamAssignment(
                new StreamId("stream-" + number),
                number,
                new GroupId(new UUID(0, number)),
                Replicas.bootstrap(List.of(PEER), image.revision() + 1),
                account,
                config,
                CREATED_AT_NANOS,
                image.revision() + 1,
                DesiredConsumers.NONE,
                List.of()));
        return answer(new MetaReply.Put(image.revision(), number, "", true));
    }

    @Override
    public CompletableFuture<MetaReply> updateStream(String account, StreamConfig config, String leader) {
        return updateStream(id(account, config.name()), config);
    }

    @Override
    public CompletableFuture<MetaReply> updateStream(StreamId stream, StreamConfig config) {
        StreamAssignment existing = image.stream(stream).orElse(null);
        if (existing == null) {
            return refuse(JetStreamApiError.STREAM_NOT_FOUND);
        }
        Optional<Rejected> refused = StreamConfigRules.checkUpdate(existing.config(), config);
        if (refused.isPresent()) {
            return answer(new MetaReply.Refused(refused.get()));
        }
        put(with(existing, StreamConfigRules.stored(config), existing.consumers()));
        return answer(new MetaReply.Put(image.revision(), existing.number(), "", false));
    }

    @Override
    public CompletableFuture<MetaReply> deleteStream(String account, String stream) {
        return deleteStream(id(account, stream));
    }

    @Override
    public CompletableFuture<MetaReply> deleteStream(StreamId stream) {
        StreamAssignment existing = image.stream(stream).orElse(null);
        if (existing == null) {
            return refuse(JetStreamApiError.STREAM_NOT_FOUND);
        }
        Map<Integer, StreamAssignment> streams = new HashMap<>(image.streams());
        streams.remove(existing.number());
        image = next(streams);
        return answer(new MetaReply.Done(image.revision()));
    }

    @Override
    public CompletableFuture<MetaReply> putConsumer(
            String account, String stream, ConsumerConfig config, Action action, int maxConsumers) {
        return putConsumer(id(account, stream), config, action, maxConsumers, 0);
    }

    @Override
    public CompletableFuture<MetaReply> putConsumer(
            StreamId stream, ConsumerConfig config, Action action, int maxConsumers, long seenRevision) {
        StreamAssignment existing = image.stream(stream).orElse(null);
        if (existing == null) {
            return refuse(JetStreamApiError.STREAM_NOT_FOUND);
        }
        DesiredConsumer consumer = existing.consumers().get(config.name());
        if (consumer == null && action == Action.UPDATE) {
            return refuse(JetStreamApiError.CONSUMER_DOES_NOT_EXIST);
        }
        if (consumer != null && action == Action.CREATE && !ConsumerConfigRules.isSame(consumer.config(), config)) {
            return refuse(JetStreamApiError.CONSUMER_EXISTS);
        }
        Optional<Rejected> refused =
                consumer == null ? Optional.empty() : ConsumerConfigRules.checkUpdate(consumer.config(), config);
        if (refused.isPresent()) {
            return answer(new MetaReply.Refused(refused.get()));
        }
        String id = consumer == null ? "consumer-" + (image.revision() + 1) : consumer.id();
        DesiredConsumer wanted = new DesiredConsumer(id, config, CREATED_AT_NANOS, image.revision() + 1);
        put(with(existing, existing.config(), existing.consumers().with(wanted)));
        return answer(new MetaReply.Put(image.revision(), existing.number(), id, consumer == null));
    }

    @Override
    public CompletableFuture<MetaReply> deleteConsumer(String account, String stream, String consumer) {
        StreamAssignment existing = image.stream(id(account, stream)).orElse(null);
        DesiredConsumer known = image().stream(account, stream)
                .map(found -> found.consumers().get(consumer))
                .orElse(null);
        if (existing == null) {
            return refuse(JetStreamApiError.STREAM_NOT_FOUND);
        }
        if (known == null || existing.consumers().withId(known.id()) == null) {
            return refuse(JetStreamApiError.CONSUMER_NOT_FOUND);
        }
        put(with(existing, existing.config(), existing.consumers().without(consumer)));
        return answer(new MetaReply.Done(image.revision()));
    }

    /** Resolves a stream name as this node sees it, catching up first if the name is unknown. */
    private StreamId id(String account, String stream) {
        return image().stream(account, stream)
                .or(() -> image.stream(account, stream))
                .map(StreamAssignment::id)
                .orElse(new StreamId("none"));
    }

    private void put(StreamAssignment stream) {
        Map<Integer, StreamAssignment> streams = new HashMap<>(image.streams());
        streams.put(stream.number(), stream);
        image = next(streams);
    }

    private MetaImage next(Map<Integer, StreamAssignment> streams) {
        return new MetaImage(image.revision() + 1, "cluster", 1, 99, Map.of(), Map.copyOf(streams), Map.of());
    }

    private StreamAssignment with(StreamAssignment stream, StreamConfig config, DesiredConsumers consumers) {
        return new StreamAssignment(
                stream.id(),
                stream.number(),
                stream.group(),
                stream.replicas(),
                stream.account(),
                config,
                stream.createdAtNanos(),
                image.revision() + 1,
                consumers,
                List.of());
    }

    private CompletableFuture<MetaReply> refuse(JetStreamApiError error) {
        return answer(new MetaReply.Refused(error.rejected()));
    }

    private CompletableFuture<MetaReply> answer(MetaReply reply) {
        if (leaderless) {
            return CompletableFuture.failedFuture(
                    new UnavailableException(UnavailableException.Reason.NOT_LEADER, "nobody leads"));
        }
        if (losesAnswer) {
            losesAnswer = false;
            return CompletableFuture.failedFuture(
                    new UnavailableException(UnavailableException.Reason.UNKNOWN_OUTCOME, "no answer"));
        }
        Rejected refusal = nextRefusal;
        nextRefusal = null;
        return CompletableFuture.completedFuture(refusal == null ? reply : new MetaReply.Refused(refusal));
    }

    @Override
    public CompletableFuture<MetaReply> createStream(StreamTemplate template, StreamConfig config, int maxStreams) {
        throw new UnsupportedOperationException("templates are tested on whole nodes");
    }

    @Override
    public CompletableFuture<MetaReply> createTemplate(StreamTemplate template) {
        throw new UnsupportedOperationException("templates are tested on whole nodes");
    }

    @Override
    public CompletableFuture<MetaReply> deleteTemplate(StreamTemplate template) {
        throw new UnsupportedOperationException("templates are tested on whole nodes");
    }
}
