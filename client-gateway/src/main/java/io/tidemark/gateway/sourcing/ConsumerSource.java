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
 * A stream that is copied through a consumer of it. Whoever reads on has stored what came before:
 * this answers the consumer's flow control requests, which acks it. Where a delivery is missing, or nothing is heard, the
 * consumer begins anew behind what it knows to be acked. Any thread.
 */
final class ConsumerSource implements Origin {
    /** The consumer sends a heartbeat each second. */
    private static final long MAX_SILENCE_SECONDS = 10;

    /** With more than that waiting to be stored, the consumer isn't asked for more. */
    private static final long MAX_HELD_BYTES = 8 << 20;

    /** Where a delivery's ack would go: the sequences in the stream and the consumer, the time, how many are pending. */
    private static final Pattern DELIVERY = Pattern.compile(
            "\\$JS\\.ACK(?:\\.[^.]+){2}\\.[0-9]{1,18}\\.([0-9]{1,18})\\.([0-9]{1,18})\\.([0-9]{1,19})\\.([0-9]{1,18})");

    private final Supplier<StreamAssignment> finder;
    private final Consumers consumers;
    private final Origin whole;
    private final SubjectRouter router;
    private final NamedStreams.Leaders leaders;

    private @Nullable Listening listening;
    private boolean isClosed;
    /** The number of the stream that the reader knows to be the origin; 0 before it knows one. */
    private volatile int announced;

    /** Finds or makes the consumer; fails with the reason where there is none. */
    interface Consumers {
        /** {@code next} is the first sequence that the copy lacks. */
        CompletableFuture<DesiredConsumer> of(StreamAssignment origin, long next);
    }

    /**
     * @param finder of the stream; throws {@link IllegalStateException} with the reason where there is none
     * @param whole reads past the consumer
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
            // The reader's position may be that in a former stream of this name: nothing must be acked by it.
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

    /** An empty page that ends where this one begins: the messages themselves are to come through the consumer. */
    private static Page before(Page page) {
        List<StoredMessage> found = page.messages().messages();
        return found.isEmpty()
                ? page
                : new Page(
                        new Messages(List.of(), 0, found.get(0).sequence() - 1, 0),
                        page.origin(),
                        page.createdAtNanos());
    }

    /** Null where nothing is listened to, or the consumer that was is gone. */
    private synchronized @Nullable Listening listeningTo(StreamAssignment stream) {
        if (listening != null && stream.consumers().withId(listening.consumer.id()) == null) {
            end(listening);
        }
        return listening;
    }

    /** Subscribes before the reset: another subscriber of the subject would have the consumer begin without this one. */
    private CompletableFuture<Listening> listen(StreamAssignment stream, DesiredConsumer found, long next) {
        Listening begun = begin(stream, found);
        // The description comes once the stream's log has the consumer.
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

    /** Whether the copy's own consumer is beyond what the copy lacks, as after a change of its subjects. */
    private static boolean hasPassed(StreamResponse described, long next) {
        return described instanceof StreamResponse.ConsumerStatuses statuses
                && statuses.consumers().stream()
                        .anyMatch(status ->
                                SourcingConsumer.isOne(status.config()) && status.floorStreamSequence() >= next);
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
    public void close() {
        Listening present;
        synchronized (this) {
            isClosed = true;
            present = listening;
        }
        if (present != null) {
            end(present);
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

    /** From one beginning of the consumer to the next. Guards itself. */
    private final class Listening {
        private final StreamAssignment stream;
        private final DesiredConsumer consumer;
        private final Deque<Arrived> arrived = new ArrayDeque<>();
        private Runnable subscription = () -> {};
        private long lastConsumer;
        /** The origin's stream sequence of the last message that is stored. */
        private long storedStream;

        private long storedConsumer;
        /** The reply subject of the flow control request that waits for an answer; empty where none does. */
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
                        return; // from before the reset; otherwise the next heartbeat shows the gap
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

        /** Gives the reader what it waits for; with a heartbeat also the news that there is nothing. */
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
                if (holdsStrangers(selector)) {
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

        /** Whether something counts as stored by its sequence that is newer than all of a mirror: it must not be acked. */
        private boolean holdsStrangers(MessageSelector selector) {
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

        /** Says what is stored, once that is all that was sent. Where the copy has no room for the rest, a part counts too. */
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
