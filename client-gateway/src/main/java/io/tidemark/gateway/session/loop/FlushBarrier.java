package io.tidemark.gateway.session.loop;

import io.tidemark.gateway.subject.interest.StreamTarget;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Holds a client's PONG until the streams have answered what the client published before its PING. Client libraries
 * flush with a PING, so a request that follows a flush sees those messages. Owned by the event loop.
 */
public final class FlushBarrier {
    /** A stream without a leader must not make the connection look stale. */
    private static final long MAX_WAIT_MILLIS = 1000;

    /** A flush doesn't wait for further streams. */
    private static final int MAX_STREAMS = 256;

    private final GatewayLoop loop;
    private final Runnable pong;

    /** The streams that the client has published to since the last wait began. */
    private final Set<Integer> streams = new HashSet<>();

    private int lastStream = -1;
    private boolean isWaiting;

    /** The PINGs that arrived during the current wait. */
    private long laterPings;

    public FlushBarrier(GatewayLoop loop, Runnable pong) {
        this.loop = loop;
        this.pong = pong;
    }

    /** Called for each message that goes to streams. Hot path. */
    public void published(List<StreamTarget> targets) {
        for (StreamTarget target : targets) {
            if (target.number() != lastStream && streams.size() < MAX_STREAMS) {
                lastStream = target.number();
                streams.add(lastStream);
            }
        }
    }

    /** Answers the PING, at once if none of the client's messages is in flight. */
    public void ping() {
        if (isWaiting) {
            laterPings++;
        } else if (streams.isEmpty()) {
            pong.run();
        } else {
            await(1);
        }
    }

    private void await(long pings) {
        CompletableFuture<Void> answered =
                CompletableFuture.allOf(streams.stream().map(loop::answered).toArray(CompletableFuture[]::new));
        streams.clear();
        lastStream = -1;
        if (answered.isDone()) {
            answer(pings);
            return;
        }
        isWaiting = true;
        Future<?> timeout =
                loop.eventLoop().schedule(() -> answered.complete(null), MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        answered.thenRun(() -> {
            timeout.cancel(false);
            answer(pings);
        });
    }

    private void answer(long pings) {
        isWaiting = false;
        for (long i = 0; i < pings; i++) {
            pong.run();
        }
        long later = laterPings;
        laterPings = 0;
        if (later > 0) {
            await(later);
        }
    }
}
