package io.tidemark.stream.leader.delivery;

import io.tidemark.stream.model.message.StoredMessage;

/** Keeps the distances in time with which messages were stored, up to the last one when the consumer's leader began. */
public final class ReplayTimer {
    private final long until;
    private long givenAtNanos;
    private long givenTimeNanos;

    /** @param until the last sequence that is held back; 0: none is */
    public ReplayTimer(long until) {
        this.until = until;
    }

    public boolean holdsBack() {
        return until > 0;
    }

    /** When the message may leave: now, and it counts as given then; or later. */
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
