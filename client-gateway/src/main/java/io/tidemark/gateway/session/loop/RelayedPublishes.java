package io.tidemark.gateway.session.loop;

import io.tidemark.gateway.subject.Burst;
import io.tidemark.gateway.subject.Publisher;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.InternalService;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.RelayedPermissions;
import io.tidemark.gateway.subject.interest.StreamTarget;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Publishes messages that nodes without a store relay for their clients to the local streams and services. Owned by the
 * event loop, except for {@link #add}.
 */
final class RelayedPublishes implements Publisher {
    private final GatewayLoop loop;
    private final SubjectRouter router;
    private final Queue<Delivery> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean woken = new AtomicBoolean();
    private final Runnable wakeUp = this::wakeUp;
    private final Runnable room = this::room;
    private volatile boolean isFull;

    RelayedPublishes(GatewayLoop loop, SubjectRouter router) {
        this.loop = loop;
        this.router = router;
    }

    /** Queues a message. Returns false if a stream is nearly full. Any thread. */
    boolean add(Delivery delivery) {
        waiting.add(delivery);
        Burst.wake(wakeUp, delivery.message().size());
        return !isFull;
    }

    private void wakeUp() {
        if (woken.compareAndSet(false, true)) {
            loop.execute(this::serve);
        }
    }

    private void serve() {
        woken.set(false);
        for (Delivery next = waiting.poll(); next != null; next = waiting.poll()) {
            router.serve(loop.cacheFor(next.account()), next, this);
        }
    }

    @Override
    public void store(RouteCache account, List<StreamTarget> streams, Message message) {
        if (!loop.append(streams, account, message, room)) {
            isFull = true;
        }
    }

    private void room() {
        isFull = false;
    }

    @Override
    public boolean ask(InternalService service, String account, Message request) {
        loop.serviceOffered();
        return service.offer(new InternalService.Request(
                request,
                new InternalService.Requester(
                        account, "", 0, loop.number(), subject -> RelayedPermissions.mayPublishAll(request))));
    }
}
