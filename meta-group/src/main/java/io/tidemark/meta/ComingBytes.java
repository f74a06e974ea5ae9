package io.tidemark.meta;

import io.tidemark.meta.leader.Reservations;
import java.util.ArrayList;
import java.util.List;

/** The {@code max_bytes} of commands that the meta group's leader has taken, and that its image doesn't show yet. Any thread. */
final class ComingBytes {
    private final List<Long> claims = new ArrayList<>();

    /** Returns what the commands before this one may reserve, on whichever nodes. */
    synchronized long add(long bytes) {
        long before = claims.stream().mapToLong(Long::longValue).reduce(0, Reservations::sum);
        claims.add(bytes);
        return before;
    }

    synchronized void remove(long bytes) {
        claims.remove(Long.valueOf(bytes));
    }
}
