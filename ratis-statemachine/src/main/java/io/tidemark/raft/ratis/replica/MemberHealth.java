package io.tidemark.raft.ratis.replica;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Detects that a running member has no leader or accepts no entries. Thread-safe. */
public final class MemberHealth {
    /** Longer than an election and a slow apply take. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private long ledAtNanos;
    private long progressAtNanos;
    private long appliedIndex = -1;

    public MemberHealth(long nowNanos) {
        ledAtNanos = nowNanos;
        progressAtNanos = nowNanos;
    }

    /** A member's state at one moment. */
    public record Sample(boolean leads, long leaderContactAtNanos, long appliedIndex, long leaderCommit) {}

    /**
     * Empty if the member is healthy. Must also be called about once a second, to track progress.
     *
     * @param electionMillis the current election timeout
     */
    public synchronized Optional<String> trouble(Sample member, long electionMillis, long nowNanos) {
        ledAtNanos = member.leads ? nowNanos : ledAtNanos;
        if (member.leads || member.appliedIndex != appliedIndex || member.appliedIndex >= member.leaderCommit) {
            appliedIndex = member.appliedIndex;
            progressAtNanos = nowNanos;
        }
        long timeoutNanos = TIMEOUT_NANOS + TimeUnit.MILLISECONDS.toNanos(2 * electionMillis);
        if (nowNanos - ledAtNanos > timeoutNanos && nowNanos - member.leaderContactAtNanos > timeoutNanos) {
            return Optional.of("has no leader, or none reaches it on the Raft link");
        }
        return nowNanos - progressAtNanos > timeoutNanos
                ? Optional.of("takes no entries: it has applied " + appliedIndex + " of " + member.leaderCommit)
                : Optional.empty();
    }
}
