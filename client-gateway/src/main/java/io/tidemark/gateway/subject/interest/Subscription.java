package io.tidemark.gateway.subject.interest;

import io.tidemark.gateway.wire.WireText;
import io.tidemark.storage.Bytes;

/**
 * A subscription of a client or an internal receiver. Its session guards the delivery counts; its subject, queue and
 * SID never change.
 */
public final class Subscription implements Interest {
    private final Receiver receiver;
    private final String subject;
    private final String queue;
    private final Bytes sid;
    private volatile boolean filtered;
    private long delivered;
    private long max;
    private boolean over;
    private boolean hasPulled;

    /**
     * Creates a subscription that isn't registered in any account yet.
     *
     * @param queue empty for a plain subscription
     * @param filtered true if the receiver's permissions may deny some matching subjects
     */
    public Subscription(Receiver receiver, String subject, String queue, String sid, boolean filtered) {
        this.receiver = receiver;
        this.subject = subject;
        this.queue = queue;
        this.sid = WireText.bytes(sid);
        this.filtered = filtered;
    }

    public Receiver receiver() {
        return receiver;
    }

    public String subject() {
        return subject;
    }

    @Override
    public String queue() {
        return queue;
    }

    /** The SID as the client sent it. */
    public Bytes sid() {
        return sid;
    }

    public String sidText() {
        return WireText.of(sid);
    }

    public boolean isFiltered() {
        return filtered;
    }

    /** Updates the flag after the permissions have changed. */
    public void filtered(boolean isFiltered) {
        filtered = isFiltered;
    }

    public long delivered() {
        return delivered;
    }

    /** The auto-unsubscribe limit in messages; 0 for none. */
    public long max() {
        return max;
    }

    /** Counts one delivery. Returns false if the subscription is closed and must not receive the message. */
    public boolean count() {
        if (over) {
            return false;
        }
        delivered++;
        over = max > 0 && delivered >= max;
        return true;
    }

    /**
     * Closes the subscription after this total number of messages; 0 closes it at once. Returns true if it is now
     * closed.
     */
    public boolean endAfter(long messages) {
        max = messages;
        over |= delivered >= messages;
        return over;
    }

    public boolean isOver() {
        return over;
    }

    public void end() {
        over = true;
    }

    /**
     * Records that a pull request has used this subscription as its inbox. Call on the session's event loop, like
     * {@link #hasPulled}.
     */
    public void pulled() {
        hasPulled = true;
    }

    public boolean hasPulled() {
        return hasPulled;
    }
}
