package io.tidemark.gateway.subject.interest;

import io.tidemark.gateway.wire.WireText;
import io.tidemark.storage.Bytes;

/** A client's subscription. Its session guards the counts; the rest never changes. */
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
     * A subscription that isn't known to any account yet.
     *
     * @param queue empty for a plain one
     * @param filtered its receiver may not see all that matches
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

    /** As the client wrote it. */
    public Bytes sid() {
        return sid;
    }

    public String sidText() {
        return WireText.of(sid);
    }

    public boolean isFiltered() {
        return filtered;
    }

    /** Other permissions hold. */
    public void filtered(boolean isFiltered) {
        filtered = isFiltered;
    }

    public long delivered() {
        return delivered;
    }

    /** After how many messages it ends, 0 for never. */
    public long max() {
        return max;
    }

    /** Counts one message; false where the subscription is over and doesn't get it. */
    public boolean count() {
        if (over) {
            return false;
        }
        delivered++;
        over = max > 0 && delivered >= max;
        return true;
    }

    /** Ends it after so many messages since its start, 0 for now; true where it is over. */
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

    /** Notes that a pull request has named it for its messages. On its session's event loop, as is {@link #hasPulled}. */
    public void pulled() {
        hasPulled = true;
    }

    public boolean hasPulled() {
        return hasPulled;
    }
}
