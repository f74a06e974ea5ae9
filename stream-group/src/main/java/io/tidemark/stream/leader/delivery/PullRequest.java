package io.tidemark.stream.leader.delivery;

import io.tidemark.stream.command.StreamRequest.Claim;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.model.Durations;

/** One waiting pull: what it may still get, and what is on its way to it. */
public final class PullRequest {
    public final String reply;
    final boolean noWait;
    final long expiresAtNanos;
    final long heartbeatNanos;
    public final boolean hasByteBudget;
    final boolean expires;
    public final Claim claim;
    /** It asked for one message by asking for no number. */
    final boolean isUncounted;

    /** The pin id of its client, which may get it with a message of this request; empty where it has none. */
    public String pinId;

    public int messagesLeft;
    public long bytesLeft;
    int planned;
    /** Reserved and not handed over yet. */
    int outstanding;

    long lastSentAtNanos;
    /** When its reply was last seen to have a listener. */
    public long desiredAtNanos;

    /** The status that ends it once nothing is outstanding; empty where none is due. */
    String ending = "";

    boolean endingShowsPending;
    boolean isEnding;

    PullRequest(String reply, PullSpec spec, long nowNanos) {
        this.reply = reply;
        noWait = spec.noWait();
        expires = spec.expiresNanos() > 0;
        claim = spec.claim();
        pinId = claim.pinId();
        expiresAtNanos = expires ? nowNanos + Durations.bounded(spec.expiresNanos()) : Long.MAX_VALUE;
        heartbeatNanos = Durations.bounded(spec.idleHeartbeatNanos());
        hasByteBudget = spec.maxBytes() > 0;
        isUncounted = spec.batch() == 0;
        messagesLeft = Math.max(1, spec.batch());
        bytesLeft = spec.maxBytes();
        lastSentAtNanos = nowNanos;
        desiredAtNanos = Long.MIN_VALUE;
    }

    long nextDeadlineNanos() {
        long heartbeatAt = heartbeatNanos > 0 ? lastSentAtNanos + heartbeatNanos : Long.MAX_VALUE;
        return Math.min(expiresAtNanos, heartbeatAt);
    }

    /** Reserves a message of this size. */
    void reserve(long bytes) {
        messagesLeft--;
        planned++;
        outstanding++;
        bytesLeft -= hasByteBudget ? bytes : 0;
    }

    /** So many messages have left for it, and it still wants more. */
    public void served(int messages, long bytes) {
        messagesLeft -= messages;
        planned += messages;
        bytesLeft -= hasByteBudget ? bytes : 0;
    }

    /** The reserved message doesn't come. */
    void giveBack(long bytes) {
        messagesLeft++;
        planned--;
        outstanding--;
        bytesLeft += hasByteBudget ? bytes : 0;
    }

    void end(String status, boolean showsPending) {
        if (!isEnding) {
            isEnding = true;
            ending = status;
            endingShowsPending = showsPending;
        }
    }
}
