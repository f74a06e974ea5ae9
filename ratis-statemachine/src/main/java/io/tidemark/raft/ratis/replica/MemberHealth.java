package io.tidemark.raft.ratis.replica;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Notices that a running member has no leader, or takes no entries. Any thread. */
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

    /** What is known of a member at one moment. */
    public record Sample(boolean leads, long heardLeaderAtNanos, long appliedIndex, long leaderCommit) {}

    /**
     * Empty if the member is well. Has to be called about once a second, too.
     *
     * @param electionMillis how long an election takes at present
     */
    public synchronized Optional<String> trouble(Sample member, long electionMillis, long nowNanos) {
        ledAtNanos = member.leads ? nowNanos : ledAtNanos;
        if (member.leads || member.appliedIndex != appliedIndex || member.appliedIndex >= member.leaderCommit) {
            appliedIndex = member.appliedIndex;
            progressAtNanos = nowNanos;
        }
        long timeoutNanos = TIMEOUT_NANOS + TimeUnit.MILLISECONDS.toNanos(2 * electionMillis);
        if (nowNanos - ledAtNanos > timeoutNanos && nowNanos - member.heardLeaderAtNanos > timeoutNanos) {
            return Optional.of("has no leader, or none reaches it on the Raft link");
        }
        return nowNanos - progressAtNanos > timeoutNanos
                ? Optional.of("takes no entries: it has applied " + appliedIndex + " of " + member.leaderCommit)
                : Optional.empty();
    }
}
