package io.tidemark.gateway.sourcing;

import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.Messages;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.SourcingConsumer;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.port.SourceStreams.Origin;
import io.tidemark.stream.port.SourceStreams.Page;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the origin stream of a mirror or source through a push consumer on that stream. Asking for the next page
 * confirms that the previous ones are stored; this class then answers the consumer's flow control requests, which acks
 * those messages. After a missing delivery or a timeout, the consumer is reset to continue after its ack floor.
 * Thread-safe.
 */
final class ConsumerSource implements Origin {
    private final Supplier<StreamAssignment> finder;
    private final Consumers consumers;
    private final Origin whole;
    private final SubjectRouter router;
    private final NamedStreams.Leaders leaders;
    private final BufferBudget budget;

    private @Nullable Listening listening;
    private boolean isClosed;
    /** The number of the origin stream last reported to the reader; 0 if none has been reported. */
    private volatile int announced;

    /** Finds or creates the consumer. Fails with the reason if there is none. */
    interface Consumers {
        /** {@code next} is the first sequence that the mirror or source lacks. */
        CompletableFuture<DesiredConsumer> of(StreamAssignment origin, long next);
    }

    /**
     * @param finder finds the origin stream; throws {@link IllegalStateException} with the reason if there is none
     * @param whole reads the stream directly, bypassing the consumer
     */
    ConsumerSource(
            Supplier<StreamAssignment> finder,
            Consumers consumers,
            Origin whole,
            SubjectRouter router,
            NamedStreams.Leaders leaders,
            BufferBudget budget) {
        this.budget = budget;
        this.finder = finder;
        this.consumers = consumers;
        this.whole = whole;
        this.router = router;
        this.leaders = leaders;
    }

    @Override
    public CompletableFuture<Page> read(MessageSelector selector) {
        if (selector.kind() != MessageSelector.Kind.AWAITED) {
            return whole.read(selector)
                    .thenApply(page -> selector.kind() == MessageSelector.Kind.SINCE ? before(page) : page)
                    .whenComplete((page, failure) -> {
                        if (failure != null) {
                            announced = 0;
                        }
                    });
        }
        StreamAssignment stream;
        try {
            stream = finder.get();
        } catch (IllegalStateException missing) {
            return CompletableFuture.failedFuture(missing);
        }
        if (stream.number() != announced) {
            // The reader's position may refer to an earlier stream of this name, so it must not cause any acks.
            announced = stream.number();
            return CompletableFuture.completedFuture(NamedStreams.page(stream, new Messages(List.of(), 0, 0, 0)));
        }
        Listening present = listeningTo(stream);
        return (present == null
                        ? consumers
                                .of(stream, selector.sequence())
                                .thenCompose(found -> listen(stream, found, selector.sequence()))
                        : CompletableFuture.completedFuture(present))
                .thenCompose(heard -> heard.buffer
                        .next(selector)
                        .thenApply(messages -> NamedStreams.page(stream, messages))
                        .whenComplete((page, failure) -> {
                            if (failure != null) {
                                end(heard);
                            }
                        }));
    }

    /**
     * Returns an empty page that ends just before the given one, since the messages themselves must come through the
     * consumer.
     */
    private static Page before(Page page) {
        List<StoredMessage> found = page.messages().messages();
        return found.isEmpty()
                ? page
                : new Page(
                        new Messages(List.of(), 0, found.get(0).sequence() - 1, 0),
                        page.origin(),
                        page.createdAtNanos());
    }

    /** Returns null if there is no subscription, or its consumer was deleted. */
    private synchronized @Nullable Listening listeningTo(StreamAssignment stream) {
        if (listening != null && stream.consumers().withId(listening.consumer.id()) == null) {
            end(listening);
        }
        return listening;
    }

    /**
     * Subscribes before resetting the consumer. Otherwise another subscriber on the subject would make it start
     * delivering without this one.
     */
    private CompletableFuture<Listening> listen(StreamAssignment stream, DesiredConsumer found, long next) {
        Listening begun = begin(stream, found);
        // The description is returned only once the stream has applied the consumer's creation.
        return leaders.ask(new StreamRequest.DescribeConsumers(
                        stream.number(),
                        found.revision(),
                        List.of(found.config().name())))
                .thenCompose(known -> leaders.ask(new StreamRequest.Propose(
                        stream.number(),
                        new StreamCommand.ResetConsumer(
                                found.id(), hasPassed(known, next) ? Math.max(1, next) : 0, 0))))
                .thenApply(response -> {
                    if (response instanceof StreamResponse.Replied replied
                            && replied.reply() instanceof StreamReply.Done) {
                        return begun;
                    }
                    throw new IllegalStateException("consumer " + found.config().name() + " can't begin: " + response);
                })
                .whenComplete((heard, failure) -> {
                    if (failure != null) {
                        end(begun);
                    }
                });
    }

    /**
     * Whether the auto-created sourcing consumer has passed the next needed sequence, as happens after its subjects
     * change.
     */
    private static boolean hasPassed(StreamResponse described, long next) {
        return described instanceof StreamResponse.ConsumerStatuses statuses
                && statuses.consumers().stream()
                        .anyMatch(status ->
                                SourcingConsumer.isSourcing(status.config()) && status.floorStreamSequence() >= next);
    }

    private synchronized Listening begin(StreamAssignment stream, DesiredConsumer found) {
        if (isClosed) {
            throw new IllegalStateException("closed");
        }
        DeliveryBuffer buffer = new DeliveryBuffer(
                budget,
                found.config().ackPolicy(),
                0,
                (reply, stored) -> leaders.ask(new StreamRequest.FlowControl(
                        stream.number(), found.config().name(), reply, stored.stream(), stored.consumer())));
        buffer.subscribe(router, stream.account(), found.config().push().deliverSubject());
        Listening begun = new Listening(found, buffer);
        listening = begun;
        return begun;
    }

    private synchronized void end(Listening over) {
        over.buffer.close();
        if (over.equals(listening)) {
            listening = null;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        dropBuffered();
    }

    @Override
    public synchronized void dropBuffered() {
        if (listening != null) {
            end(listening);
        }
    }

    /** The subscription to the consumer's deliveries, from one reset to the next. */
    private record Listening(DesiredConsumer consumer, DeliveryBuffer buffer) {}
}
