package io.tidemark.gateway.sourcing;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Streams;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.ShortHash;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfigRequest;
import io.tidemark.stream.model.config.ConsumerConfigRules;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.ServerLimits;
import io.tidemark.stream.model.config.SourcingConsumer;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.port.SourceStreams;
import io.tidemark.stream.port.SourceStreams.Origin;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the {@link SourcingConsumer} through which a work queue or interest stream is mirrored or sourced if the
 * source names no consumer. The consumer is created when copying begins and deleted when the copying stream drops that
 * origin. Thread-safe, but {@link #update} must be called on a single thread.
 */
public final class SourcingConsumers implements SourceStreams {
    private static final Logger LOG = LoggerFactory.getLogger(SourcingConsumers.class);

    private final NamedStreams streams;
    private final RemoteOrigins remotes;
    private final MetaGroup meta;
    private final ServerLimits limits;
    private final String domain;
    private Streams known = Streams.NONE;

    /** @param domain this server's JetStream domain; empty for none */
    public SourcingConsumers(
            NamedStreams streams, RemoteOrigins remotes, MetaGroup meta, ServerLimits limits, String domain) {
        this.streams = streams;
        this.remotes = remotes;
        this.meta = meta;
        this.limits = limits;
        this.domain = domain;
    }

    /** A mirroring or sourcing stream and one of its sources. */
    private record Need(String account, StreamConfig copy, StreamSource source) {}

    @Override
    public Origin open(String account, StreamConfig copy, StreamSource source) {
        return source.external() == null
                ? openLocal(account, copy, source)
                : remotes.open(account, copy, source, streams.budget(), () -> openLocal(account, copy, source));
    }

    private Origin openLocal(String account, StreamConfig copy, StreamSource source) {
        Origin plain = streams.open(account, copy, source);
        if (source.consumer() != null) {
            return plain;
        }
        Need need = new Need(account, copy, source);
        Origin delivered = streams.delivered(account, source, (origin, next) -> put(need, origin, next));
        return new Origin() {
            @Override
            public CompletableFuture<Page> read(MessageSelector selector) {
                StreamAssignment origin;
                try {
                    origin = streams.find(account, source);
                } catch (IllegalStateException missing) {
                    return CompletableFuture.failedFuture(missing);
                }
                boolean isPlain = origin.config().retention() == StreamConfig.Retention.LIMITS
                        && !origin.consumers().containsKey(on(origin, need).name());
                return (isPlain ? plain : delivered).read(selector);
            }

            @Override
            public void dropBuffered() {
                delivered.dropBuffered();
            }

            @Override
            public void close() {
                delivered.close();
            }
        };
    }

    private SourcingConsumer on(StreamAssignment origin, Need need) {
        return SourcingConsumer.of(need.account, domain, need.copy, need.source, origin.consumers());
    }

    /** Creates the consumer. An existing one keeps its position and is updated with the source's subjects. */
    private CompletableFuture<DesiredConsumer> put(Need need, StreamAssignment origin, long next) {
        if (origin.config().isBeingRestored()) {
            return CompletableFuture.failedFuture(new IllegalStateException("stream is being restored"));
        }
        String name = on(origin, need).name();
        DesiredConsumer present = origin.consumers().get(name);
        if (present != null && present.config().filterSubjects().equals(need.source.subjects())) {
            return CompletableFuture.completedFuture(present);
        }
        ConsumerConfigRequest request = present == null
                ? on(origin, need)
                        .request(
                                start(next), "$JS.S." + ShortHash.of(origin.id().value() + name))
                : on(origin, need)
                        .request(
                                present.config().start(),
                                present.config().push().deliverSubject());
        Checked<ConsumerConfig> checked = ConsumerConfigRules.complete(request, origin.config(), limits, name);
        if (checked instanceof Checked.Refused<ConsumerConfig> refused) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException(refused.reason().description()));
        }
        ConsumerConfig config = ((Checked.Accepted<ConsumerConfig>) checked).config();
        return meta.client()
                .putConsumer(
                        origin.id(),
                        config,
                        MetaCommand.PutConsumer.Action.CREATE_OR_UPDATE,
                        0,
                        MetaCommand.PutConsumer.ANY)
                .thenApply(reply -> made(need, origin.number(), reply));
    }

    private static ConsumerConfig.Start start(long next) {
        return next > 1
                ? new ConsumerConfig.Start(ConsumerConfig.DeliverPolicy.BY_START_SEQUENCE, next, 0)
                : ConsumerConfigRequest.EMPTY.start();
    }

    private DesiredConsumer made(Need need, int origin, MetaReply reply) {
        if (reply instanceof MetaReply.Refused refused) {
            throw new IllegalStateException(refused.reason().description());
        }
        // The copying stream may have been deleted while its consumer was being created.
        release(need, meta.image());
        return meta.image().stream(origin)
                .map(stream -> stream.consumers().get(on(stream, need).name()))
                .orElseThrow(() -> new IllegalStateException("consumer not found"));
    }

    /**
     * Deletes the consumers of origins that their copying streams have dropped. Every node requests the deletion, so
     * that it survives the failure of any one node. A consumer whose copying stream never existed here is kept, because
     * that stream may be restored next.
     */
    public void update(MetaImage image) {
        for (int number : image.streams().since(known)) {
            StreamAssignment before = known.get(number);
            StreamAssignment now = image.streams().get(number);
            if (before != null
                    && (now == null
                            || !now.config().origins().equals(before.config().origins()))) {
                for (StreamSource source : before.config().origins().all()) {
                    release(new Need(before.account(), before.config(), source), image);
                    remotes.release(before.account(), before.config(), source);
                }
            }
        }
        known = image.streams();
    }

    private void release(Need need, MetaImage image) {
        StreamSource source = need.source;
        // The imports that led to another account's stream may be gone, so check all streams.
        Collection<StreamAssignment> origins = source.external() == null
                ? image.stream(need.account, source.name()).stream().toList()
                : image.streams().values();
        for (StreamAssignment origin : origins) {
            DesiredConsumer consumer = origin.consumers().get(on(origin, need).name());
            if (consumer != null && !isNeeded(need, origin, image)) {
                meta.submit(new MetaCommand.DeleteConsumer(origin.id(), consumer.id(), consumer.revision()))
                        .whenComplete((reply, failure) -> {
                            if (failure != null) {
                                LOG.warn(
                                        "the consumer of a removed mirror or source may have to be deleted by hand stream={} consumer={} cause={}",
                                        origin.config().name(),
                                        on(origin, need).name(),
                                        failure.toString());
                            }
                        });
            }
        }
    }

    private boolean isNeeded(Need need, StreamAssignment origin, MetaImage image) {
        StreamConfig copy = image.stream(need.account, need.copy.name())
                .map(StreamAssignment::config)
                .orElse(null);
        String name = on(origin, need).name();
        return copy != null
                && copy.origins().all().stream()
                        .filter(source -> source.consumer() == null && mayLeadTo(origin, need.account, source))
                        .anyMatch(source -> on(origin, new Need(need.account, copy, source))
                                .name()
                                .equals(name));
    }

    /** A source whose imports are currently missing may refer to any stream of that name. */
    private boolean mayLeadTo(StreamAssignment origin, String account, StreamSource source) {
        try {
            return streams.find(account, source).id().equals(origin.id());
        } catch (IllegalStateException missing) {
            return source.external() != null
                    && source.name().equals(origin.config().name());
        }
    }
}
