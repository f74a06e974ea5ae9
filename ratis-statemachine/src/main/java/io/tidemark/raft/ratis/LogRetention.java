package io.tidemark.raft.ratis;

import io.tidemark.raft.ratis.LogPurger.Size;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Up to where one group's log may be purged, while other members of the group lack a part of it. One thread at a time. */
final class LogRetention {
    /** A finished file of the log: its first and its last entry, and its size. */
    record Segment(long start, long end, long bytes) {}

    /**
     * How things are.
     *
     * @param start the log's first entry
     * @param durable the last entry that this node's store holds durably
     * @param held the last entry that each other member is known to hold; -1 where nothing is known
     * @param filling the last entry that a member will hold which is being filled; {@link Long#MAX_VALUE} for none
     */
    record State(long start, long durable, Map<String, Long> held, long filling) {}

    private final Supplier<List<Segment>> files;

    /** Members that lack more than can be kept. They count again once the log reaches them. */
    private final Set<String> givenUp = new HashSet<>();

    private State state = new State(0, -1, Map.of(), Long.MAX_VALUE);

    /** Up to there nothing is kept for members that are being filled. */
    private long fillingGivenUp = -1;

    private List<Segment> segments = List.of();

    /** @param files asked for where the log is kept for others */
    LogRetention(Supplier<List<Segment>> files) {
        this.files = files;
    }

    /** Whether the log was kept for others until now, and nobody lacks anything any more. */
    boolean look(State now) {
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

    /** The last entry that may go: before the last one that a member holds, which the next one is appended behind. */
    long purgeIndex() {
        return Math.min(state.durable(), Math.min(farthest(), filling())) - 1;
    }

    /** The last entry of the member that lacks most, of those that the log is kept for. */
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

    /** What would go if nobody else lacked anything. */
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

    /** Keeps nothing more for the member that lacks most; false where none lacks anything. */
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

    /** Keeps nothing more for the members that are being filled now; false where there are none. */
    boolean giveUpFilling() {
        if (filling() >= state.durable()) {
            return false;
        }
        fillingGivenUp = state.filling();
        return true;
    }
}
