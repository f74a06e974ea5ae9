package io.tidemark.gateway.sourcing;

import io.tidemark.gateway.sourcing.RemoteConsumer.OtherStream;
import io.tidemark.gateway.sourcing.RemoteConsumer.Ready;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamResponse.Messages;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.config.SourcingConsumer;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.port.SourceStreams.Origin;
import io.tidemark.stream.port.SourceStreams.Page;
import io.tidemark.stream.port.SourceStreams.SequencesReused;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Reads an origin stream on another server or cluster through a push consumer, which is set up again after a missing
 * delivery or a timeout. The first page of each consumer is empty and names the stream, so that the reader corrects its
 * position before that position acks anything.
 *
 * <p>The read in progress owns the state. {@link #close} may be called on any thread.
 */
final class RemoteSource implements Origin {
    /** These messages are in memory already, so larger pages than the reader asks for only save commits. A page still fits one stored block. */
    private static final int PAGE_FACTOR = 3;

    private static final String SILENT =
            "no messages or heartbeats from the origin for " + DeliveryBuffer.MAX_SILENCE_SECONDS
                    + " s: it is unreachable, or the deliver subject is not imported or permitted";
    private static final String STALLED =
            "flow control responses don't reach the origin: unless the connection is slow, $JS.FC.> must be imported and permitted";

    private final RemoteApi api;
    private final RemoteConsumer consumer;
    private final StreamSource source;
    private final boolean isMirror;
    private final BufferBudget budget;

    // Written under the lock.
    private volatile @Nullable Subscribed subscribed;
    private boolean isClosed;

    /** The identity that the origin's server reports; empty if it doesn't. */
    private String identity = "";

    private long sinceNanos;
    private long lastSequence;
    private long newestNanos;
    private long pending;
    /** Why the last consumer was given up; empty once its successor has been heard. */
    private String lastFailure = "";
    /** Set while a recreated origin has not reached the position of the copy. */
    private boolean isOriginBehind;

    private record Subscribed(Ready consumer, DeliveryBuffer buffer) {}

    RemoteSource(RemoteApi api, SourcingConsumer consumer, BufferBudget budget) {
        this.api = api;
        this.consumer = new RemoteConsumer(api, consumer);
        isMirror = consumer.isOfMirror();
        this.budget = budget;
        source = consumer.source();
        sinceNanos = source.startSequence() == 0 ? source.startTimeNanos() : 0;
    }

    @Override
    public CompletableFuture<Page> read(MessageSelector selector) {
        ResumePoint position = position(selector);
        Subscribed present = subscribed;
        if (present == null) {
            return consumer.open(identity, position)
                    .thenApply(outcome -> outcome instanceof Ready ready
                            ? opened(ready, position)
                            : refused((OtherStream) outcome, position));
        }
        MessageSelector wanted = new MessageSelector(
                MessageSelector.Kind.AWAITED,
                position.next(),
                isMirror || identity.isEmpty() ? position.newestNanos() : 0,
                List.of(),
                selector.batch() * PAGE_FACTOR,
                selector.maxBytes() * PAGE_FACTOR,
                0,
                0);
        return present.buffer
                .next(wanted)
                .handle((messages, failure) -> failure == null
                        ? received(messages, present.buffer, position)
                        : failed(UnavailableException.causeOf(failure), present, position));
    }

    /** A mirror stores the origin's timestamps. For a source, only those that this reader has seen are known. */
    private ResumePoint position(MessageSelector selector) {
        long next = selector.sequence();
        long seenNanos = next == lastSequence + 1 ? newestNanos : 0;
        return new ResumePoint(source, next, isMirror && next > 1 ? selector.timeNanos() : seenNanos, sinceNanos);
    }

    private Page refused(OtherStream other, ResumePoint position) {
        if (other.identity().equals(identity)) {
            throw new IllegalStateException("the origin refuses the stream identity that it reports");
        }
        isOriginBehind = isMirror && !identity.isEmpty() && position.hasCopiedAny();
        identity = other.identity();
        return emptyPage(position, 0);
    }

    private Page opened(Ready ready, ResumePoint position) {
        identity = ready.identity();
        pending = ready.pending();
        boolean endsEarlier = ready.ackPolicy() != AckPolicy.FLOW_CONTROL
                && position.hasCopiedAny()
                && ready.nextSequence() < ready.start().sequence();
        if (endsEarlier && canStartAgain(ready, position)) {
            throw startAgain(position);
        }
        isOriginBehind |= endsEarlier;
        subscribe(ready);
        return emptyPage(position, 0);
    }

    private synchronized void subscribe(Ready ready) {
        if (isClosed) {
            throw new IllegalStateException("closed");
        }
        DeliveryBuffer buffer = new DeliveryBuffer(
                budget,
                ready.ackPolicy(),
                ready.pending(),
                new Responder(api, ready.start().sequence()));
        buffer.subscribe(api.router(), api.account(), ready.deliverSubject());
        subscribed = new Subscribed(ready, buffer);
    }

    private Page received(Messages messages, DeliveryBuffer buffer, ResumePoint position) {
        for (StoredMessage message : messages.messages()) {
            lastSequence = message.sequence();
            newestNanos = Math.max(newestNanos, message.timeNanos());
            isOriginBehind = false;
        }
        pending = messages.pending();
        long silentNanos = buffer.silentNanos();
        if (TimeUnit.NANOSECONDS.toSeconds(silentNanos) >= DeliveryBuffer.MAX_SILENCE_SECONDS) {
            lastFailure = SILENT;
        } else {
            lastFailure = buffer.losesResponses() ? STALLED : "";
        }
        return page(messages, position, silentNanos);
    }

    /** A gap after some progress is no error, so the reader continues at once. */
    private Page failed(Throwable cause, Subscribed failed, ResumePoint position) {
        boolean hasProgressed = failed.buffer.hasStoredAny();
        dropBuffered();
        if (cause instanceof DeliveryBuffer.Gap && hasProgressed) {
            return emptyPage(position, failed.buffer.silentNanos());
        }
        if (cause instanceof DeliveryBuffer.SequenceConflict && canStartAgain(failed.consumer, position)) {
            throw startAgain(position);
        }
        lastFailure = cause instanceof TimeoutException ? SILENT : String.valueOf(cause.getMessage());
        throw new IllegalStateException(lastFailure);
    }

    private boolean canStartAgain(Ready ready, ResumePoint position) {
        return !isMirror && ready.isLegacy() && position.newestNanos() > 0;
    }

    /** The origin uses its sequences again. It counts as a new stream, of which only newer messages are copied. */
    private SequencesReused startAgain(ResumePoint position) {
        sinceNanos = position.newestNanos() + 1;
        return new SequencesReused();
    }

    private Page emptyPage(ResumePoint position, long silentNanos) {
        return page(new Messages(List.of(), pending, Math.max(0, position.next() - 1), 0), position, silentNanos);
    }

    private Page page(Messages messages, ResumePoint position, long silentNanos) {
        String problem = lastFailure.isEmpty() && isOriginBehind
                ? "the origin was recreated or has lost messages: copying continues at its sequence " + position.next()
                : lastFailure;
        return new Page(messages, identity, 0, silentNanos, problem);
    }

    @Override
    public synchronized void dropBuffered() {
        Subscribed present = subscribed;
        if (present != null) {
            present.buffer.close();
            subscribed = null;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        dropBuffered();
    }

    /**
     * Lost responses need no retry: heartbeats repeat a flow control request, and the next consumer delivers unacked
     * messages again.
     *
     * @param startSequence an origin that ends before this sequence delivers earlier messages, which aren't copied
     */
    private record Responder(RemoteApi api, long startSequence) implements DeliveryBuffer.Responses {
        @Override
        public void flowControl(String reply, DeliveryBuffer.Position stored) {
            Bytes headers = HeaderBlock.with(
                    HeaderBlock.with(Bytes.EMPTY, "Nats-Last-Consumer", Long.toString(stored.consumer())),
                    "Nats-Last-Stream",
                    Long.toString(stored.stream()));
            api.send(new Message(reply, "", headers, Bytes.EMPTY));
        }

        @Override
        public void ack(Delivered stored) {
            if (stored.message().sequence() >= startSequence) {
                api.send(new Message(stored.ackSubject(), "", Bytes.EMPTY, Bytes.EMPTY));
            }
        }
    }
}
