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
 * Brings requests to the JetStream API, and acks, from a node without a store to one that has one. A stream's leader may answer
 * from yet another node: so a request leaves once all nodes know what its client listens to. Any thread.
 */
final class StoreRelay implements InternalService, Backpressure.Room {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRelay.class);
    /** Beyond it clients are asked to stop, until half of it is left. */
    private static final long HOLD_BYTES = 8L << 20;
    /** Beyond it they hear that nobody responds. */
    private static final long MAX_BYTES = 64L << 20;
    /** What a request takes beside its text. */
    private static final long REQUEST_BYTES = 200;

    private final Others routes;
    // Guarded by this.
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private final List<Runnable> held = new ArrayList<>();
    private long waitingBytes;
    private long heardChanges;
    private boolean isAsking;
    private boolean isRefusing;

    /** The other nodes, as far as their clients' requests are concerned. */
    interface Others {
        /** Names of those with a store, always in the same order. */
        List<String> storeNodes();

        /** Rises whenever they are told of this node's subscriptions. */
        long announcedChanges();

        /** Completes when they know all that was announced before this call, or after a moment. */
        CompletableFuture<Void> heard();

        /** False where the node can't take it. */
        boolean send(String node, Delivery delivery);
    }

    StoreRelay(Others routes) {
        this.routes = routes;
    }

    /** {@code changes} is how much had been announced when the request came. */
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

    /** To the first that can be reached: so what one client sends stays in order. */
    private boolean send(Delivery request) {
        for (String node : routes.storeNodes()) {
            if (routes.send(node, request)) {
                return true;
            }
        }
        return false;
    }
}
