package io.tidemark.stream.leader.delivery;

import io.tidemark.stream.command.StreamRequest.PriorityFields;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.model.Durations;

/** One waiting pull request: its remaining message and byte budget, and the messages reserved for it. */
public final class PullRequest {
    public final String reply;
    final boolean noWait;
    final long expiresAtNanos;
    final long heartbeatNanos;
    public final boolean hasByteBudget;
    final boolean expires;
    public final PriorityFields claim;
    /** Whether the request gave no batch size, which means one message. */
    final boolean isUncounted;

    /** The client's pin id, which may be assigned with a message for this request; empty if the client has none. */
    public String pinId;

    public int messagesLeft;
    public long bytesLeft;
    int planned;
    /** The number of messages that are reserved but not sent yet. */
    int outstanding;

    long lastSentAtNanos;
    /** When the reply subject was last seen to have a subscriber. */
    public long interestSeenAtNanos;

    /** The status that terminates the request once nothing is outstanding; empty if none is due. */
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
        interestSeenAtNanos = Long.MIN_VALUE;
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

    /** Counts messages that were sent without completing the request. */
    public void served(int messages, long bytes) {
        messagesLeft -= messages;
        planned += messages;
        bytesLeft -= hasByteBudget ? bytes : 0;
    }

    /** Cancels the reservation of a message that won't be sent. */
    void returnLease(long bytes) {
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
