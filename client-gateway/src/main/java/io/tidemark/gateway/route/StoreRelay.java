package io.tidemark.gateway.route;

import io.tidemark.gateway.subject.Backpressure;
import io.tidemark.gateway.subject.interest.InternalService;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.RelayedPermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays JetStream API requests and acks from a node without a store to a node with one. A stream's leader may respond
 * from a third node, so a request is held until all nodes know its client's subscriptions. Any thread.
 */
final class StoreRelay implements InternalService, Backpressure.Room {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRelay.class);
    /** Beyond this many queued bytes, clients are paused until the queue has drained to half. */
    private static final long HOLD_BYTES = 8L << 20;
    /** Beyond this many queued bytes, clients get a no responders status. */
    private static final long MAX_BYTES = 64L << 20;
    /** The memory of a request in addition to its headers and payload. */
    private static final long REQUEST_BYTES = 200;

    private final Others routes;
    // Guarded by this.
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private final List<Runnable> held = new ArrayList<>();
    private long waitingBytes;
    private long heardChanges;
    private boolean isAsking;
    private boolean isRefusing;

    /** The relay's view of the other nodes. */
    interface Others {
        /** The names of the nodes with a store, always in the same order. */
        List<String> storeNodes();

        /** Increases with each announced change to this node's subscriptions. */
        long announcedChanges();

        /**
         * Completes when the other nodes have received everything announced before this call, or after a short timeout.
         */
        CompletableFuture<Void> heard();

        /** Returns false if the link to the node can't accept the delivery. */
        boolean send(String node, Delivery delivery);
    }

    StoreRelay(Others routes) {
        this.routes = routes;
    }

    /** {@code changes} is the count of announced changes when the request arrived. */
    private record Waiting(Delivery request, long changes) {
        long bytes() {
            return REQUEST_BYTES + request.message().size();
        }
    }

    @Override
    public boolean offer(Request request) {
        if (routes.storeNodes().isEmpty()) {
            return false;
        }
        Message message =
                new Message(request.subject(), request.reply(), RelayedPermissions.headers(request), request.payload());
        Delivery delivery = Delivery.forServices(request.requester().account(), message);
        boolean isFull;
        synchronized (this) {
            if (waitingBytes > MAX_BYTES) {
                if (!isRefusing) {
                    LOG.warn("More than {} bytes wait for nodes with a store: requests are refused", MAX_BYTES);
                }
                isRefusing = true;
                return false;
            }
            Waiting one = new Waiting(delivery, request.reply().isEmpty() ? 0 : routes.announcedChanges());
            waiting.addLast(one);
            waitingBytes += one.bytes();
            isFull = waitingBytes > HOLD_BYTES;
        }
        if (isFull) {
            Backpressure.full(this);
        }
        go();
        return true;
    }

    @Override
    public void whenRoom(Runnable resume) {
        synchronized (this) {
            if (waitingBytes > HOLD_BYTES / 2) {
                held.add(resume);
                return;
            }
        }
        resume.run();
    }

    private void releaseHeld() {
        List<Runnable> released;
        synchronized (this) {
            if (held.isEmpty() || waitingBytes > HOLD_BYTES / 2) {
                return;
            }
            released = List.copyOf(held);
            held.clear();
        }
        released.forEach(Runnable::run);
    }

    private void go() {
        int lost = 0;
        synchronized (this) {
            while (!waiting.isEmpty() && waiting.getFirst().changes <= heardChanges) {
                Waiting next = waiting.removeFirst();
                waitingBytes -= next.bytes();
                lost += send(next.request) ? 0 : 1;
                isRefusing = false;
            }
        }
        if (lost > 0) {
            LOG.warn("No node with a store can be reached: requests are lost count={}", lost);
        }
        releaseHeld();
        synchronized (this) {
            if (waiting.isEmpty() || isAsking) {
                return;
            }
            isAsking = true;
        }
        long changes = routes.announcedChanges();
        routes.heard().whenComplete((all, failure) -> {
            synchronized (this) {
                heardChanges = changes;
                isAsking = false;
            }
            go();
        });
    }

    /** Always uses the first reachable node, so that one client's requests stay in order. */
    private boolean send(Delivery request) {
        for (String node : routes.storeNodes()) {
            if (routes.send(node, request)) {
                return true;
            }
        }
        return false;
    }
}
