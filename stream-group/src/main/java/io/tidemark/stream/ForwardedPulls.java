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
 * Pull requests of this node's clients that wait at leaders on other nodes. They are known there alone: when such a node is
 * gone, its clients here would wait for their whole time. Any thread.
 */
final class ForwardedPulls {
    /** A shorter wait ends by itself before anybody would miss the leader. */
    private static final long MIN_EXPIRES_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Beyond it the oldest are forgotten: their clients then wait until their requests expire. */
    private static final int MAX = 100_000;

    private final Map<Place, Taken> taken = new LinkedHashMap<>();

    /** A request under the same reply subject takes the place of the one before. */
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

    /** Removes those whose leaders are on other nodes than these, and returns what hasn't expired of them. */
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
