package io.tidemark.gateway.session.info;

/** One session's counters. Written by its event loop; other threads may read slightly stale values. */
public final class SessionStats {
    public long messagesIn;
    public long messagesOut;
    public long bytesIn;
    public long bytesOut;
    public long lastActivityMillis;
    public long rttNanos;
    public long stalls;

    public void in(int bytes) {
        messagesIn++;
        bytesIn += bytes;
    }

    public void out(int bytes) {
        messagesOut++;
        bytesOut += bytes;
    }
}
