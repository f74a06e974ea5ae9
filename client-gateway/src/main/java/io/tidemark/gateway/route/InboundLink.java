package io.tidemark.gateway.route;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.route.proto.Acquaintance;
import io.tidemark.gateway.route.proto.Hello;
import io.tidemark.gateway.route.proto.InterestChange;
import io.tidemark.gateway.route.proto.Pong;
import io.tidemark.gateway.route.proto.Refusal;
import io.tidemark.gateway.route.proto.RouteItem;
import io.tidemark.gateway.route.proto.SlowReceiver;
import io.tidemark.gateway.subject.Backpressure;
import io.tidemark.gateway.subject.Burst;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.recovery.Fence;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.MessageRun;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A link that another node dialled: receives that node's interest and messages, and answers its calls. Owned by the
 * link stream's event loop.
 */
final class InboundLink implements LinkStream.Handler, Wire.Reader {
    private static final RouteItem PONG =
            RouteItem.newBuilder().setPong(Pong.getDefaultInstance()).build();

    private static final long TELL_SLOW_NANOS = 2_000_000;

    /** Callbacks to {@link Routes}. Called on the link's thread, in order. */
    interface Events {
        /** Returns the reason to refuse the node; null to accept it. */
        @Nullable
        String refusalReason(String clusterName, Announcement theirs);

        /** This node's fence if it excludes the other node; otherwise empty. */
        Optional<Fence.State> fenceAgainst(Announcement theirs);

        void hello(InboundLink link, Announcement theirs);

        void interest(InboundLink link, InterestChange change);

        /** The remote node has links to these nodes. */
        void knownPeers(List<Acquaintance> nodes);

        /** The remote node has sent all of its initial interest. */
        void interestComplete(InboundLink link);

        void message(RouteCache cache, Delivery delivery, Announcement sender);

        /**
         * Offers the messages that follow on the same subject as a run. Those not taken arrive through {@link
         * #message}.
         */
        void run(RouteCache cache, String to, MessageRun run);

        RouteCache cacheFor(String account);

        CompletableFuture<Bytes> call(int service, Bytes request);

        void down(InboundLink link);
    }

    private final LinkStream line;
    private final Events events;
    private final Sender sender;
    private final AtomicBoolean ended = new AtomicBoolean();
    private final Wire.Texts texts = new Wire.Texts();
    private final Map<String, RouteCache> caches = new HashMap<>();
    private @Nullable Announcement theirs;
    private String slowSubject = "";
    private long slowToldNanos;
    private long messages;
    private long messageBytes;

    InboundLink(LinkStream line, HeapBudget.Share memory, Events events) {
        this.line = line;
        this.events = events;
        sender = new Sender(memory, line::execute, () -> !ended.get() && line.isWritable(), line::write);
    }

    @Nullable
    Announcement theirs() {
        return theirs;
    }

    /** Any thread; the counts may be slightly stale. */
    RouteTraffic.Amount received() {
        return new RouteTraffic.Amount(messages, messageBytes);
    }

    void send(RouteItem item) {
        if (!ended.get()) {
            sender.send(Wire.item(item));
        }
    }

    /** Closes the link and discards data still in flight. Any thread. */
    void close() {
        if (ended.compareAndSet(false, true)) {
            line.close();
            sender.close();
            events.down(this);
        }
    }

    @Override
    public void frame(Bytes frame) {
        Burst.of(() -> Wire.read(frame, texts, this, ended::get));
    }

    @Override
    public void writable() {
        sender.resume();
    }

    @Override
    public void closed(String cause) {
        close();
    }

    @Override
    public void item(RouteItem item) {
        if (item.hasHello()) {
            hello(item.getHello());
            return;
        }
        if (theirs == null) {
            return;
        }
        switch (item.getKindCase()) {
            case INTEREST -> events.interest(this, item.getInterest());
            case INTEREST_COMPLETE -> events.interestComplete(this);
            case ACQUAINTANCES -> events.knownPeers(item.getAcquaintances().getNodesList());
            case PING -> send(PONG);
            default -> {
                // An item from a newer node, which knows this node's feature level and expects it to be ignored.
            }
        }
    }

    @Override
    public void message(Delivery delivery, MessageRunReader runReader) {
        if (theirs != null) {
            RouteCache cache = caches.get(delivery.account());
            if (cache == null) {
                cache = events.cacheFor(delivery.account());
                caches.put(delivery.account(), cache);
            }
            events.message(cache, delivery, theirs);
            if (runReader.mayFollow()) {
                events.run(cache, delivery.to(), runReader);
            }
            messages += 1 + runReader.takenMessages();
            messageBytes += delivery.message().size() + runReader.takenBytes();
            if (Backpressure.takeSlow()) {
                tellSlow(delivery);
            }
        }
    }

    /**
     * Reports a slow local subscriber, so that the other node's publishers slow down as they would for one of its own.
     */
    private void tellSlow(Delivery delivery) {
        long now = System.nanoTime();
        if (!delivery.to().equals(slowSubject) || now - slowToldNanos > TELL_SLOW_NANOS) {
            slowSubject = delivery.to();
            slowToldNanos = now;
            send(RouteItem.newBuilder()
                    .setSlow(SlowReceiver.newBuilder()
                            .setAccount(delivery.account())
                            .setSubject(delivery.to()))
                    .build());
        }
    }

    private void hello(Hello hello) {
        Announcement announced = Wire.announcement(hello, line.remoteHost());
        String refusal = events.refusalReason(hello.getClusterName(), announced);
        if (refusal != null) {
            Refusal.Builder answer = Refusal.newBuilder().setReason(refusal);
            events.fenceAgainst(announced)
                    .ifPresent(fence -> answer.setLost(true).setGeneration(fence.generation()));
            send(RouteItem.newBuilder().setRefusal(answer).build());
            return;
        }
        theirs = announced;
        events.hello(this, announced);
    }

    @Override
    public void call(long id, int service, Bytes request) {
        if (theirs == null) {
            return;
        }
        CompletableFuture<Bytes> answer;
        try {
            answer = events.call(service, request);
        } catch (RuntimeException failed) {
            answer = CompletableFuture.failedFuture(failed);
        }
        answer.whenComplete((bytes, failure) -> reply(id, bytes, failure));
    }

    private void reply(long id, @Nullable Bytes answer, @Nullable Throwable failure) {
        if (answer != null && answer.size() > Wire.MAX_BODY_BYTES) {
            reply(id, null, Wire.tooLarge(UnavailableException.Reason.UNKNOWN_OUTCOME, "an answer", answer.size()));
            return;
        }
        if (answer != null) {
            sender.send(Wire.reply(id, 0, answer));
            return;
        }
        Throwable cause = failure == null ? null : UnavailableException.causeOf(failure);
        UnavailableException.Reason reason = cause instanceof UnavailableException unavailable
                ? unavailable.reason()
                : UnavailableException.Reason.UNKNOWN_OUTCOME;
        sender.send(Wire.reply(id, Wire.code(reason), Bytes.utf8(String.valueOf(cause))));
    }
}
