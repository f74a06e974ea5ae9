package io.tidemark.gateway.route;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.route.proto.Ping;
import io.tidemark.gateway.route.proto.RouteItem;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A link that this node dialled: sends Hello, then this node's interest, messages and calls. Any thread. */
final class OutboundLink {
    private static final Logger LOG = LoggerFactory.getLogger(Routes.class);
    private static final RouteItem PING =
            RouteItem.newBuilder().setPing(Ping.getDefaultInstance()).build();

    /** Callbacks to {@link Routes}. Called on the link's thread. */
    interface Events {
        void hello(OutboundLink link, Announcement theirs);

        void refused(OutboundLink link, String reason);

        /** The other node says that this one was declared lost. {@link #refused} follows. */
        void declaredLost(String reason, long itsGeneration);

        void slow(String account, String subject);

        /** The link has closed with {@code unsentBytes} still queued. */
        void down(OutboundLink link, String cause, long unsentBytes);
    }

    private final String address;
    private final Events events;
    private final LinkPort port;
    private final Sender sender;
    private final Map<Long, CompletableFuture<Bytes>> waiting = new ConcurrentHashMap<>();
    private final AtomicLong lastCall = new AtomicLong();
    private final LinkIdleTimer idleTimer;
    private volatile @Nullable LinkStream dialled;

    /** Null until the other side has responded. */
    private volatile @Nullable LinkStream line;

    private final Instant start = Instant.now();

    /** The send times of unanswered pings, oldest first. */
    private final Queue<Long> pingedAtNanos = new ConcurrentLinkedQueue<>();

    private volatile long rttNanos;
    private volatile boolean closed;
    private volatile @Nullable Announcement theirs;

    OutboundLink(String address, LinkPort port, HeapBudget.Share memory, long nowNanos, Events events) {
        this.address = address;
        this.port = port;
        this.events = events;
        idleTimer = new LinkIdleTimer(nowNanos);
        sender = new Sender(memory, this::onLine, this::isReady, this::write);
    }

    /** Connects. Items sent earlier stay queued until then. The link may be down again before this returns. */
    void open(RouteItem hello) {
        sender.send(Wire.item(hello));
        LinkStream attempt = port.dial(address, ResponseHandler::new, failure -> {
            if (failure instanceof LinkAuthentication.WrongSecretException) {
                events.refused(this, LinkAuthentication.REFUSED);
            }
            close(String.valueOf(failure.getMessage()));
        });
        dialled = attempt;
        if (closed) {
            attempt.close();
        }
    }

    private void onLine(Runnable task) {
        LinkStream open = line;
        if (open == null) {
            task.run();
        } else {
            open.execute(task);
        }
    }

    private boolean isReady() {
        LinkStream open = line;
        return open != null && !closed && open.isWritable();
    }

    private void write(Bytes frame) {
        idleTimer.sends(frame.size(), System.nanoTime());
        Objects.requireNonNull(line).write(frame);
    }

    String address() {
        return address;
    }

    /** Null until the other side has sent its Hello. */
    @Nullable
    Announcement theirs() {
        return theirs;
    }

    void send(RouteItem item) {
        sender.send(Wire.item(item));
    }

    /** Returns false if the link can't accept the message. */
    boolean send(Delivery delivery) {
        int bytes = delivery.message().size();
        if (bytes > Wire.MAX_BODY_BYTES) {
            LOG.warn("Message is too large for a route address={} subject={} bytes={}", address, delivery.to(), bytes);
            return false;
        }
        return sender.send(delivery);
    }

    boolean hasRoomForConsumers() {
        return sender.hasRoomForConsumers();
    }

    /** The number of messages dropped since the last call because the other node is too slow. */
    long takeDropped() {
        return sender.takeDropped();
    }

    CompletableFuture<Bytes> call(RouteService.Kind service, Bytes request) {
        if (request.size() > Wire.MAX_BODY_BYTES) {
            return CompletableFuture.failedFuture(
                    Wire.tooLarge(UnavailableException.Reason.UNREACHABLE, "a request", request.size()));
        }
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        long id = lastCall.incrementAndGet();
        waiting.put(id, answer);
        if (closed) {
            waiting.remove(id);
            answer.completeExceptionally(new UnavailableException(
                    UnavailableException.Reason.UNREACHABLE, "link to " + address + " is down"));
            return answer;
        }
        sender.send(Wire.call(id, service.code(), request));
        if (closed) {
            failWaiting();
        }
        return answer;
    }

    void ping() {
        pingedAtNanos.add(System.nanoTime());
        send(PING);
    }

    private void pong() {
        Long pinged = pingedAtNanos.poll();
        if (pinged != null) {
            rttNanos = System.nanoTime() - pinged;
        }
    }

    RouteTraffic.Amount sent() {
        return sender.sent();
    }

    /** This link's statistics, combined with the traffic received from the same node. */
    RouteTraffic traffic(RouteTraffic.Amount received, int subscriptions) {
        Duration idle = Duration.ofNanos(Math.max(0, silentNanos(System.nanoTime())));
        return new RouteTraffic(start, idle, rttNanos, sender.queuedBytes(), sender.sent(), received, subscriptions);
    }

    /** See {@link LinkIdleTimer}. */
    long silentNanos(long nowNanos) {
        return idleTimer.nanos(nowNanos);
    }

    void close(String cause) {
        if (closed) {
            return;
        }
        closed = true;
        LinkStream attempt = dialled;
        if (attempt != null) {
            attempt.close();
        }
        long unsent = sender.close();
        failWaiting();
        events.down(this, cause, unsent);
    }

    private void failWaiting() {
        for (Long id : List.copyOf(waiting.keySet())) {
            CompletableFuture<Bytes> answer = waiting.remove(id);
            if (answer != null) {
                answer.completeExceptionally(new UnavailableException(
                        UnavailableException.Reason.UNKNOWN_OUTCOME, "link to " + address + " broke"));
            }
        }
    }

    /** Handles the other node's responses on the link stream. */
    private final class ResponseHandler implements LinkStream.Handler, Wire.Reader {
        private final Wire.Texts texts = new Wire.Texts();
        private final LinkStream from;

        ResponseHandler(LinkStream open) {
            from = open;
            line = open;
            idleTimer.heard(System.nanoTime());
            open.execute(sender::resume);
        }

        @Override
        public void arriving() {
            idleTimer.heard(System.nanoTime());
        }

        @Override
        public void frame(Bytes frame) {
            Wire.read(frame, texts, this, () -> false);
        }

        @Override
        public void item(RouteItem item) {
            switch (item.getKindCase()) {
                case HELLO -> {
                    Announcement announced = Wire.announcement(item.getHello(), from.remoteHost());
                    theirs = announced;
                    events.hello(OutboundLink.this, announced);
                }
                case REFUSAL -> {
                    if (item.getRefusal().getLost()) {
                        events.declaredLost(
                                item.getRefusal().getReason(), item.getRefusal().getGeneration());
                    }
                    events.refused(OutboundLink.this, item.getRefusal().getReason());
                }
                case SLOW ->
                    events.slow(item.getSlow().getAccount(), item.getSlow().getSubject());
                case PONG -> pong();
                default -> {
                    // An item from a newer node; ignore it.
                }
            }
        }

        @Override
        public void reply(long id, int failure, Bytes answer) {
            CompletableFuture<Bytes> asked = waiting.remove(id);
            if (asked == null) {
                return;
            }
            if (failure == 0) {
                asked.complete(answer);
            } else {
                asked.completeExceptionally(new UnavailableException(Wire.reason(failure), answer.utf8()));
            }
        }

        @Override
        public void writable() {
            idleTimer.drained(System.nanoTime());
            sender.resume();
        }

        @Override
        public void closed(String cause) {
            close(cause);
        }
    }
}
