package io.tidemark.stream.leader.delivery;

import io.tidemark.stream.model.Durations;
import io.tidemark.stream.model.config.ConsumerConfig;
import org.jspecify.annotations.Nullable;

/** A push consumer's destination and pacing: interest, flow control window, rate limit and idle heartbeats. */
public final class PushTarget {
    private static final long MAX_WINDOW_BYTES = 32 << 20;
    private static final long FIRST_WINDOW_BYTES = MAX_WINDOW_BYTES / 16;
    private static final long DEFAULT_BURST_BYTES = 1 << 20;
    private static final double BITS_PER_BYTE = 8;
    private static final double NANOS_PER_SECOND = 1e9;

    public final String subject;
    public final @Nullable String group;
    final long heartbeatNanos;
    private final boolean hasFlowControl;
    private final long bytesPerSecond;
    private final long burstBytes;

    public boolean isActive;
    public long lastSentAtNanos;
    /** The reply subject of the unanswered flow control request; empty if there is none. Heartbeats repeat it. */
    public String flowReply = "";

    private long windowBytes = FIRST_WINDOW_BYTES;
    private long sentBytes;
    private long reservedBytes;
    private long askedBytes;
    private double tokens;
    private long refilledAtNanos;

    public PushTarget(ConsumerConfig config, int maxMessageSize, long nowNanos) {
        subject = config.push().deliverSubject();
        group = config.push().deliverGroup().isEmpty() ? null : config.push().deliverGroup();
        hasFlowControl = config.push().flowControl();
        heartbeatNanos = config.push().idleHeartbeatNanos();
        bytesPerSecond = (long) (config.rateLimitBitsPerSecond() / BITS_PER_BYTE);
        burstBytes = maxMessageSize > 0 ? maxMessageSize : DEFAULT_BURST_BYTES;
        tokens = burstBytes;
        refilledAtNanos = nowNanos;
        lastSentAtNanos = nowNanos;
    }

    /** True if another message may be sent. */
    public boolean isOpen() {
        return isActive && (!hasFlowControl || sentBytes + reservedBytes <= windowBytes);
    }

    /** The earliest time at which the rate limit allows a message of this size. */
    public long allowedAtNanos(long bytes, long nowNanos) {
        if (bytesPerSecond == 0) {
            return nowNanos;
        }
        double refill = (nowNanos - refilledAtNanos) * (double) bytesPerSecond / NANOS_PER_SECOND;
        tokens = Math.min((double) burstBytes, tokens + refill);
        refilledAtNanos = nowNanos;
        double missing = (double) Math.min(bytes, burstBytes) - tokens;
        return missing <= 0 ? nowNanos : nowNanos + (long) Math.ceil(missing * NANOS_PER_SECOND / bytesPerSecond);
    }

    /** How many bytes may be sent without checking the rate limit or flow control. */
    public long freeBytes() {
        if (bytesPerSecond > 0) {
            return 0;
        }
        long bound = flowReply.isEmpty() ? windowBytes / 2 : windowBytes;
        return hasFlowControl ? bound - sentBytes - reservedBytes : Long.MAX_VALUE;
    }

    public void reserve(long bytes) {
        reservedBytes += bytes;
        tokens -= bytesPerSecond == 0 ? 0 : bytes;
    }

    public void release(long bytes) {
        reservedBytes -= bytes;
    }

    /** Counts a reserved message as sent. Returns true if a flow control request is due. */
    public boolean sent(long bytes, long nowNanos) {
        reservedBytes -= bytes;
        sentBytes += bytes;
        lastSentAtNanos = nowNanos;
        return hasFlowControl && flowReply.isEmpty() && sentBytes > windowBytes / 2;
    }

    void asked(String reply) {
        flowReply = reply;
        askedBytes = sentBytes;
    }

    /** Handles the client's flow control response. Returns false if it is stale. */
    public boolean answered(String reply) {
        if (flowReply.isEmpty() || !flowReply.equals(reply)) {
            return false;
        }
        windowBytes = Math.min(MAX_WINDOW_BYTES, windowBytes * 2);
        sentBytes = Math.max(0, sentBytes - askedBytes);
        askedBytes = 0;
        flowReply = "";
        return true;
    }

    /** Resets flow control, because the subject has lost its last subscriber. */
    public void lost() {
        isActive = false;
        sentBytes = 0;
        askedBytes = 0;
        flowReply = "";
    }

    public long nextDeadlineNanos() {
        return isActive && heartbeatNanos > 0 ? lastSentAtNanos + Durations.bounded(heartbeatNanos) : Long.MAX_VALUE;
    }
}
