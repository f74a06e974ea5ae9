package io.tidemark.raft.ratis.time;

import io.tidemark.raft.ratis.proto.ClockReading;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clock that timestamps entries and expires messages. It follows this node's wall clock while that agrees with the
 * other nodes' clocks; otherwise it follows the agreed time, advanced by the monotonic clock. Thread-safe.
 *
 * <pre>
 * clocks known   the agreed time
 * three or more  their median
 * two            the clock that hasn't jumped; at startup, the other node's agreed time, or else the earlier clock,
 *                unless that is before the last entry of a log
 * one            this node's clock; a jump is accepted after a minute, unless this node has ever seen another clock
 * </pre>
 *
 * <p>Each clock is stored as its offset from this node's monotonic clock.
 */
public final class ClusterClock {
    static final long TOLERANCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final Logger LOG = LoggerFactory.getLogger(ClusterClock.class);

    /** A reading is off by up to half of its round trip. */
    private static final long ROUND_TRIP_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long READING_COUNTS_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long JUMP_FOLLOWED_AFTER_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** How long to wait at startup for another node's clock reading. */
    private static final long FIRST_READING_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Reading(long offsetNanos, long atNanos) {}

    private final LongSupplier wall;
    private final LongSupplier monotonic;
    private final long startedAtNanos;
    private volatile long agreedOffsetNanos;
    private volatile boolean isAnswered;

    // Guarded by this.
    private final Map<String, Reading> others = new HashMap<>();
    private boolean isCompared;

    /** Whether the agreed time is a guess between two clocks that have differed since startup. */
    private boolean isGuessed;

    private long lastEntryNanos;
    private boolean isWrong;
    private long wrongSinceNanos;

    /** @param wall the wall clock, in epoch nanoseconds */
    public ClusterClock(LongSupplier wall, LongSupplier monotonic) {
        this.wall = wall;
        this.monotonic = monotonic;
        startedAtNanos = monotonic.getAsLong();
        agreedOffsetNanos = ownOffset();
    }

    /** The cluster time in epoch nanoseconds. */
    public long nowNanos() {
        long own = wall.getAsLong();
        long agreed = monotonic.getAsLong() + agreedOffsetNanos;
        return agree(own, agreed) ? own : agreed;
    }

    /** Whether another node has answered a clock request since startup, or the wait for an answer has timed out. */
    public boolean isUsable() {
        return isAnswered || monotonic.getAsLong() - startedAtNanos > FIRST_READING_NANOS;
    }

    /**
     * Records the time of a log's last entry. Of two clocks that differ, one that is before this time is the wrong one.
     */
    public synchronized void sawEntry(long timeNanos) {
        lastEntryNanos = Math.max(lastEntryNanos, timeNanos);
        review();
    }

    public synchronized ClockReading read() {
        return ClockReading.newBuilder()
                .setWallNanos(wall.getAsLong())
                .setAgreedNanos(isCompared && !isGuessed ? nowNanos() : 0)
                .build();
    }

    public synchronized void heard(String peer, ClockReading reading, long askedAtNanos) {
        long now = monotonic.getAsLong();
        if (now - askedAtNanos > ROUND_TRIP_MAX_NANOS) {
            return;
        }
        long readAtNanos = askedAtNanos + (now - askedAtNanos) / 2;
        if (reading.getWallNanos() != 0) {
            long offset = reading.getWallNanos() - readAtNanos;
            others.put(peer, new Reading(offset, now));
            if (!isCompared && !agree(offset, ownOffset())) {
                isGuessed = reading.getAgreedNanos() == 0;
                agreedOffsetNanos = isGuessed ? Math.min(offset, ownOffset()) : reading.getAgreedNanos() - readAtNanos;
            }
            isCompared = true;
            review();
        }
        isAnswered = true;
    }

    /** Called about once a second. */
    public synchronized void review() {
        long now = monotonic.getAsLong();
        others.values().removeIf(reading -> now - reading.atNanos > READING_COUNTS_NANOS);
        long own = ownOffset();
        long agreed = agreedOffset(own, now);
        boolean wasWrong = isWrong;
        isWrong = !agree(own, agreed);
        agreedOffsetNanos = isWrong ? agreed : own;
        if (isWrong && !wasWrong) {
            wrongSinceNanos = now;
            LOG.warn(
                    "this node's clock is wrong: it is {} s {} {}",
                    Duration.ofNanos(own - agreed).abs().toSeconds(),
                    own > agreed ? "ahead of" : "behind",
                    !isCompared && others.isEmpty()
                            ? "the time before its jump, which is used for another minute"
                            : "the cluster's time, which is used instead");
        } else if (wasWrong && !isWrong) {
            LOG.info("this node's clock is used again");
        }
    }

    private long agreedOffset(long own, long now) {
        if (others.isEmpty()) {
            boolean followsJump = !isCompared && isWrong && now - wrongSinceNanos > JUMP_FOLLOWED_AFTER_NANOS;
            return followsJump ? own : agreedOffsetNanos;
        }
        long[] offsets = LongStream.concat(
                        LongStream.of(own), others.values().stream().mapToLong(Reading::offsetNanos))
                .sorted()
                .toArray();
        long lower = offsets[(offsets.length - 1) / 2];
        long upper = offsets[offsets.length / 2];
        isGuessed &= !agree(lower, upper);
        if (isGuessed && now + lower < lastEntryNanos - TOLERANCE_NANOS && now + upper >= lastEntryNanos) {
            return upper;
        }
        long closer = Math.abs(lower - agreedOffsetNanos) <= Math.abs(upper - agreedOffsetNanos) ? lower : upper;
        return agree(lower, upper) || agree(closer, agreedOffsetNanos) ? closer : agreedOffsetNanos;
    }

    private long ownOffset() {
        return wall.getAsLong() - monotonic.getAsLong();
    }

    private static boolean agree(long one, long other) {
        return Math.abs(one - other) <= TOLERANCE_NANOS;
    }
}
