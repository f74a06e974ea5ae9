package io.tidemark.stream;

import io.tidemark.raft.PeerId;
import io.tidemark.stream.command.StreamRequest.Pull;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the pull requests of this node's clients that are waiting at leaders on other nodes. Only the leader holds
 * such a request, so if its node is lost, the client would otherwise wait until the request expires. Thread-safe.
 */
final class ForwardedPulls {
    /** A shorter request expires before the loss of the leader would be detected. */
    private static final long MIN_EXPIRES_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Beyond this limit the oldest requests are forgotten, and their clients wait until the requests expire. */
    private static final int MAX = 100_000;

    private final Map<Place, Taken> taken = new LinkedHashMap<>();

    /** A request with the same reply subject replaces the previous one. */
    private record Place(int stream, String consumer, String reply) {}

    private record Taken(PeerId leader, Pull pull, long expiresAtNanos) {}

    synchronized void add(PeerId leader, Pull pull, long nowNanos) {
        long expires = pull.spec().expiresNanos();
        if (pull.spec().noWait() || expires > 0 && expires < MIN_EXPIRES_NANOS) {
            return;
        }
        Place place = new Place(pull.stream(), pull.consumer(), pull.reply());
        taken.remove(place);
        taken.put(place, new Taken(leader, pull, expires > 0 ? nowNanos + expires : nowNanos + Long.MAX_VALUE / 2));
        if (taken.size() > MAX) {
            taken.remove(taken.keySet().iterator().next());
        }
    }

    /**
     * Removes the requests whose leaders are not on a reachable node, and returns those of them that haven't expired.
     */
    synchronized List<Pull> orphans(Set<String> reachable, long nowNanos) {
        List<Pull> orphans = new ArrayList<>();
        taken.values().removeIf(one -> {
            boolean isOver = nowNanos - one.expiresAtNanos >= 0;
            boolean isOrphan = !reachable.contains(one.leader.node());
            if (isOrphan && !isOver) {
                orphans.add(one.pull);
            }
            return isOrphan || isOver;
        });
        return orphans;
    }
}
