package io.tidemark.raft.ratis;

import io.tidemark.raft.ratis.LogPurger.Size;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Decides how far one group's log may be purged while other members still need part of it. Used by one thread at a
 * time.
 */
final class LogRetention {
    /** A closed segment file: its first and last index, and its size. */
    record Segment(long start, long end, long bytes) {}

    /**
     * The current state of the log and the members.
     *
     * @param start the log's first index
     * @param durable the last index that is durable in this node's store
     * @param held the last index that each other member is known to hold; -1 if unknown
     * @param filling the index of a snapshot that a member is receiving; {@link Long#MAX_VALUE} if there is none
     */
    record State(long start, long durable, Map<String, Long> held, long filling) {}

    private final Supplier<List<Segment>> files;

    /** Members that lag by more than can be retained. They count again once they can continue from the log. */
    private final Set<String> givenUp = new HashSet<>();

    private State state = new State(0, -1, Map.of(), Long.MAX_VALUE);

    /** The log isn't retained for snapshot transfers up to this index. */
    private long fillingGivenUp = -1;

    private List<Segment> segments = List.of();

    /** @param files lists the closed segments; called only while the log is retained for other members */
    LogRetention(Supplier<List<Segment>> files) {
        this.files = files;
    }

    /**
     * Updates the state. Returns true if the log was retained for other members until now and no longer needs to be.
     */
    boolean check(State now) {
        boolean same = now.equals(state);
        boolean was = isKept();
        state = now;
        givenUp.removeIf(member -> {
            long last = now.held().getOrDefault(member, Long.MAX_VALUE);
            return last >= 0 && last >= now.start() - 1;
        });
        if (!isKept()) {
            segments = List.of();
        } else if (!same || segments.isEmpty()) {
            segments = files.get();
        }
        return was && !isKept();
    }

    private boolean isKept() {
        return Math.min(farthest(), filling()) < state.durable();
    }

    /**
     * The last index that may be purged. A member's last entry is kept, because the next append refers to it as the
     * previous entry.
     */
    long purgeIndex() {
        return Math.min(state.durable(), Math.min(farthest(), filling())) - 1;
    }

    /** The last index of the most lagging member for which the log is retained. */
    private long farthest() {
        return state.held().entrySet().stream()
                .filter(member -> isKeptFor(member.getKey(), member.getValue()))
                .mapToLong(Map.Entry::getValue)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private boolean isKeptFor(String member, long last) {
        return !givenUp.contains(member) && (last < 0 || last >= state.start() - 1);
    }

    private long filling() {
        return state.filling() <= fillingGivenUp ? Long.MAX_VALUE : state.filling();
    }

    /** The size of the segments that are retained only for other members. */
    Size kept() {
        long purged = purgeIndex();
        Size kept = Size.NOTHING;
        for (Segment segment : segments) {
            if (segment.end() > purged && segment.end() < state.durable()) {
                kept = kept.plus(new Size(segment.bytes(), segment.end() - segment.start() + 1));
            }
        }
        return kept;
    }

    /** Stops retaining the log for the most lagging member; returns false if no member lags. */
    boolean giveUpFarthest() {
        long index = farthest();
        if (index >= state.durable()) {
            return false;
        }
        state.held().forEach((member, last) -> {
            if (last == index) {
                givenUp.add(member);
            }
        });
        return true;
    }

    /** Stops retaining the log for the snapshot transfers in progress; returns false if there are none. */
    boolean giveUpFilling() {
        if (filling() >= state.durable()) {
            return false;
        }
        fillingGivenUp = state.filling();
        return true;
    }
}
