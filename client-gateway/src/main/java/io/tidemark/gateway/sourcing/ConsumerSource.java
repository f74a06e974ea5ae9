package io.tidemark.gateway.sourcing;

import io.tidemark.gateway.subject.InternalSubscriber;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.command.StreamResponse.Messages;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.SourcingConsumer;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.port.SourceStreams.Origin;
import io.tidemark.stream.port.SourceStreams.Page;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the origin stream of a mirror or source through a push consumer on that stream. Asking for the next page
 * confirms that the previous ones are stored; this class then answers the consumer's flow control requests, which acks
 * those messages. After a missing delivery or a timeout, the consumer is reset to continue after its ack floor.
 * Thread-safe.
 */
final class ConsumerSource implements Origin {
    /** The consumer sends a heartbeat each second. */
    private static final long MAX_SILENCE_SECONDS = 10;

    /** While more bytes than this are waiting to be stored, the consumer isn't asked for more. */
    private static final long MAX_HELD_BYTES = 8 << 20;

    /** A delivery's ack subject. The groups are the stream sequence, consumer sequence, timestamp and pending count. */
    private static final Pattern DELIVERY = Pattern.compile(
            "\\$JS\\.ACK(?:\\.[^.]+){2}\\.[0-9]{1,18}\\.([0-9]{1,18})\\.([0-9]{1,18})\\.([0-9]{1,19})\\.([0-9]{1,18})");

    private final Supplier<StreamAssignment> finder;
    private final Consumers consumers;
    private final Origin whole;
    private final SubjectRouter router;
    private final NamedStreams.Leaders leaders;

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
            NamedStreams.Leaders leaders) {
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
                .thenCompose(heard -> heard.next(selector)
                        .orTimeout(MAX_SILENCE_SECONDS, TimeUnit.SECONDS)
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
        Listening begun = new Listening(stream, found);
        begun.subscription = new InternalSubscriber(router, begun::take)
                .subscribe(stream.account(), found.config().push().deliverSubject());
        listening = begun;
        return begun;
    }

    private synchronized void end(Listening over) {
        over.subscription.run();
        if (listening == over) {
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

    private record Arrived(StoredMessage message, long consumerSequence, long pending) {
        private static Arrived of(Message message, Matcher reply) {
            StoredMessage stored = new StoredMessage(
                    Long.parseLong(reply.group(1)),
                    Long.parseLong(reply.group(3)),
                    message.subject(),
                    message.headers(),
                    message.payload());
            return new Arrived(stored, Long.parseLong(reply.group(2)), Long.parseLong(reply.group(4)));
        }

        private long bytes() {
            return (long) message.headers().size() + message.payload().size();
        }
    }

    /** The subscription to the consumer's deliveries, from one reset to the next. Guarded by its own lock. */
    private final class Listening {
        private final StreamAssignment stream;
        private final DesiredConsumer consumer;
        private final Deque<Arrived> arrived = new ArrayDeque<>();
        private Runnable subscription = () -> {};
        private long lastConsumer;
        /** The origin's stream sequence of the last stored message. */
        private long storedStream;

        private long storedConsumer;
        /** The reply subject of the unanswered flow control request; empty if there is none. */
        private String flowReply = "";

        private long answeredConsumer;
        private long heldBytes;
        private boolean isBroken;
        private @Nullable MessageSelector wanted;
        private CompletableFuture<Page> reader = new CompletableFuture<>();

        private Listening(StreamAssignment stream, DesiredConsumer consumer) {
            this.consumer = consumer;
            this.stream = stream;
        }

        private CompletableFuture<Page> next(MessageSelector selector) {
            CompletableFuture<Page> next = new CompletableFuture<>();
            synchronized (this) {
                wanted = selector;
                reader = next;
            }
            serve(false);
            return next;
        }

        private void take(Message message) {
            boolean isHeartbeat = false;
            synchronized (this) {
                Matcher delivery = DELIVERY.matcher(message.reply());
                if (delivery.matches()) {
                    Arrived one = Arrived.of(message, delivery);
                    if (one.consumerSequence == 1) {
                        beginAnew();
                    } else if (lastConsumer == 0) {
                        return; // from before the reset; otherwise the next heartbeat reveals the gap
                    }
                    isBroken |= one.consumerSequence != lastConsumer + 1;
                    lastConsumer = one.consumerSequence;
                    arrived.add(one);
                    heldBytes += one.bytes();
                } else if (message.reply().startsWith("$JS.FC.")) {
                    flowReply = message.reply();
                } else if (message.payload().isEmpty()) {
                    isHeartbeat = true;
                    String last = HeaderBlock.value(message.headers(), "Nats-Last-Consumer");
                    isBroken |= last != null && !last.equals(Long.toString(lastConsumer));
                    String stalled = HeaderBlock.value(message.headers(), "Nats-Consumer-Stalled");
                    if (stalled != null) {
                        flowReply = stalled;
                    }
                }
            }
            serve(isHeartbeat);
        }

        private void beginAnew() {
            arrived.clear();
            heldBytes = 0;
            lastConsumer = 0;
            storedConsumer = 0;
            answeredConsumer = 0;
            isBroken = false;
        }

        /**
         * Completes the waiting read with the buffered messages or, on a heartbeat, with an empty page if there are
         * none.
         */
        private void serve(boolean isHeartbeat) {
            CompletableFuture<Page> to;
            Page page = null;
            String trouble = "a delivery of the consumer is missing";
            synchronized (this) {
                MessageSelector selector = wanted;
                if (selector == null) {
                    return;
                }
                to = reader;
                if (hasSequenceConflict(selector)) {
                    trouble = "the origin has other messages under sequences that the mirror has used";
                } else if (!isBroken) {
                    dropStored(selector.sequence());
                    answerFlow();
                    Messages messages = messages(selector);
                    if (messages.messages().isEmpty() && !isHeartbeat) {
                        return;
                    }
                    page = NamedStreams.page(stream, messages);
                }
                wanted = null;
            }
            if (page == null) {
                to.completeExceptionally(new IllegalStateException(trouble));
            } else {
                to.complete(page);
            }
        }

        /**
         * Whether a message's sequence says that it is already stored although it is newer than everything in the
         * mirror. It must not be acked.
         */
        private boolean hasSequenceConflict(MessageSelector selector) {
            return selector.timeNanos() > 0
                    && arrived.stream()
                            .map(Arrived::message)
                            .takeWhile(message -> message.sequence() < selector.sequence())
                            .anyMatch(message -> message.timeNanos() > selector.timeNanos());
        }

        private void dropStored(long next) {
            while (!arrived.isEmpty() && arrived.peek().message.sequence() < next) {
                Arrived stored = arrived.remove();
                heldBytes -= stored.bytes();
                storedStream = stored.message.sequence();
                storedConsumer = stored.consumerSequence;
            }
        }

        /**
         * Answers flow control with the stored position once all delivered messages are stored. Partial progress is
         * reported too, in case the destination has no room for the rest.
         */
        private void answerFlow() {
            boolean isPart = storedConsumer > answeredConsumer && heldBytes <= MAX_HELD_BYTES;
            if (!flowReply.isEmpty() && (arrived.isEmpty() || isPart)) {
                leaders.ask(new StreamRequest.FlowControl(
                        stream.number(), consumer.config().name(), flowReply, storedStream, storedConsumer));
                flowReply = "";
                answeredConsumer = storedConsumer;
            }
        }

        private Messages messages(MessageSelector selector) {
            List<StoredMessage> messages = new ArrayList<>();
            long pending = 0;
            long bytes = 0;
            for (Arrived each : arrived) {
                if (messages.size() >= selector.batch() || bytes >= selector.maxBytes()) {
                    break;
                }
                messages.add(each.message);
                bytes += each.bytes();
                pending = each.pending;
            }
            return new Messages(messages, pending, Math.max(0, selector.sequence() - 1), 0);
        }
    }
}
