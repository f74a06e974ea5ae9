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
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.MessageRun;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A line that another node dialled: hears what that one tells, answers its calls. Owned by the line's event loop. */
final class InboundLink implements LinkStream.End, Wire.Reader {
    private static final RouteItem PONG =
            RouteItem.newBuilder().setPong(Pong.getDefaultInstance()).build();

    private static final long TELL_SLOW_NANOS = 2_000_000;

    /** What a link asks of and tells {@link Routes}. Called on the link's thread, in order. */
    interface Events {
        /** Null where the node may stay; else why not. */
        @Nullable
        String judge(String clusterName, Announcement theirs);

        void hello(InboundLink link, Announcement theirs);

        void interest(InboundLink link, InterestChange change);

        /** The node is linked to these. */
        void knownPeers(List<Acquaintance> nodes);

        /** All that the node's clients listen to has been told. */
        void interestComplete(InboundLink link);

        void message(RouteCache cache, Delivery delivery);

        /** More messages to the subject may follow: what isn't taken comes by {@link #message}. */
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

    /** Any thread; the numbers may be a little old. */
    RouteTraffic.Amount received() {
        return new RouteTraffic.Amount(messages, messageBytes);
    }

    void send(RouteItem item) {
        if (!ended.get()) {
            sender.send(Wire.item(item));
        }
    }

    /** Ends the line, on any thread: what is still on its way on it isn't taken. */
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
                // Something that a newer node sends: it's told of our feature level and knows that we pass it over.
            }
        }
    }

    @Override
    public void message(Delivery delivery, MessageRunReader followers) {
        if (theirs != null) {
            RouteCache cache = caches.get(delivery.account());
            if (cache == null) {
                cache = events.cacheFor(delivery.account());
                caches.put(delivery.account(), cache);
            }
            events.message(cache, delivery);
            if (followers.mayFollow()) {
                events.run(cache, delivery.to(), followers);
            }
            messages += 1 + followers.takenMessages();
            messageBytes += delivery.message().size() + followers.takenBytes();
            if (Backpressure.takeSlow()) {
                tellSlow(delivery);
            }
        }
    }

    /** The other node's publishers slow down for a subscriber here as they would for one there. */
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
        String refusal = events.judge(hello.getClusterName(), announced);
        if (refusal != null) {
            send(RouteItem.newBuilder()
                    .setRefusal(Refusal.newBuilder().setReason(refusal))
                    .build());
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
