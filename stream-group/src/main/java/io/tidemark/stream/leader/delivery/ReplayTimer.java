package io.tidemark.stream.leader.delivery;

import io.tidemark.stream.model.message.StoredMessage;

/**
 * Implements {@code replay_policy: original}: reproduces the intervals at which messages were stored, up to the message
 * that was last when this leader started the consumer.
 */
public final class ReplayTimer {
    private final long until;
    private long givenAtNanos;
    private long givenTimeNanos;

    /** @param until the last sequence that is paced; 0 for none */
    public ReplayTimer(long until) {
        this.until = until;
    }

    public boolean holdsBack() {
        return until > 0;
    }

    /** When the message may be sent. If that is now, the message counts as delivered. */
    public long dueAtNanos(StoredMessage message, long nowNanos) {
        if (message.sequence() > until) {
            return nowNanos;
        }
        long atNanos = givenTimeNanos == 0 ? nowNanos : givenAtNanos + (message.timeNanos() - givenTimeNanos);
        if (atNanos <= nowNanos) {
            givenTimeNanos = message.timeNanos();
            givenAtNanos = nowNanos;
        }
        return Math.max(atNanos, nowNanos);
    }
}
