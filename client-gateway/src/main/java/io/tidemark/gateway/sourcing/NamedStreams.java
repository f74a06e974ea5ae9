package io.tidemark.gateway.sourcing;

import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.Messages;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.port.SourceStreams;
import io.tidemark.stream.port.StreamCommandSender;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Accesses streams by name: reads the origins of mirrors and sources, and sends commands to dead letter streams.
 * Thread-safe.
 */
public final class NamedStreams implements SourceStreams, StreamCommandSender {
    private final Supplier<MetaImage> images;
    private final SubjectRouter router;
    private final SourceResolver names;
    private final Leaders leaders;
    private final BufferBudget budget = new BufferBudget(Runtime.getRuntime().maxMemory() / 8);

    /** Sends a request to the leader of its stream. */
    public interface Leaders {
        CompletableFuture<StreamResponse> ask(StreamRequest request);
    }

    /** @param domain this server's JetStream domain; empty for none */
    public NamedStreams(Supplier<MetaImage> images, SubjectRouter router, String domain, Leaders leaders) {
        this.images = images;
        this.router = router;
        this.leaders = leaders;
        names = new SourceResolver(router, domain);
    }

    @Override
    public Origin open(String account, StreamConfig copy, StreamSource source) {
        StreamSource.SourceConsumer consumer = source.consumer();
        return consumer == null
                ? selector -> read(account, source, selector)
                : delivered(
                        account,
                        source,
                        (origin, next) -> CompletableFuture.completedFuture(origin)
                                .thenApply(stream -> named(stream, consumer, source)));
    }

    /** Returns the origin, read through the consumer that {@code consumers} provides. */
    Origin delivered(String account, StreamSource source, ConsumerSource.Consumers consumers) {
        return new ConsumerSource(
                () -> find(account, source),
                consumers,
                selector -> read(account, source, selector),
                router,
                leaders,
                budget);
    }

    /**
     * Returns the user-created consumer that the source names. Throws {@link IllegalStateException} if it is missing or
     * unsuitable.
     */
    private static DesiredConsumer named(
            StreamAssignment stream, StreamSource.SourceConsumer consumer, StreamSource source) {
        DesiredConsumer found = stream.consumers().get(consumer.name());
        if (found == null) {
            throw new IllegalStateException("consumer not found");
        }
        if (found.config().ackPolicy() != AckPolicy.FLOW_CONTROL) {
            throw new IllegalStateException("consumer " + consumer.name() + " needs the ack policy flow_control");
        }
        String subject = found.config().push().deliverSubject();
        if (source.external() == null && !subject.equals(consumer.deliverSubject())) {
            throw new IllegalStateException("consumer " + consumer.name() + " delivers to " + subject);
        }
        return found;
    }

    BufferBudget budget() {
        return budget;
    }

    /** Finds the origin stream. Throws {@link IllegalStateException} with the reason if there is none. */
    StreamAssignment find(String account, StreamSource source) {
        return names.find(images.get(), account, source);
    }

    private CompletableFuture<Page> read(String account, StreamSource source, MessageSelector selector) {
        StreamAssignment origin;
        try {
            origin = find(account, source);
        } catch (IllegalStateException missing) {
            return CompletableFuture.failedFuture(missing);
        }
        return leaders.ask(new StreamRequest.ReadMessages(origin.number(), selector))
                .thenApply(response -> page(origin, response));
    }

    /** The stream's leader refuses the read if the stream was deleted in the meantime. */
    private static Page page(StreamAssignment origin, StreamResponse response) {
        if (response instanceof Messages messages) {
            return page(origin, messages);
        }
        throw new IllegalStateException(
                response instanceof StreamResponse.Refused refused
                        ? refused.reason().description()
                        : "no messages but " + response);
    }

    static Page page(StreamAssignment origin, Messages messages) {
        return new Page(messages, StreamIdentity.of(origin), origin.createdAtNanos());
    }

    @Override
    public CompletableFuture<StreamReply> propose(String account, String stream, StreamCommand command) {
        Optional<StreamAssignment> target = images.get().stream(account, stream);
        if (target.isEmpty()) {
            return CompletableFuture.failedFuture(new IllegalStateException("stream not found"));
        }
        return leaders.ask(new StreamRequest.Propose(target.get().number(), command))
                .thenApply(response -> response instanceof StreamResponse.Replied replied
                        ? replied.reply()
                        : new StreamReply.Refused(((StreamResponse.Refused) response).reason()));
    }
}
