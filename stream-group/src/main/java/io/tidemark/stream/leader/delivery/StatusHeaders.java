package io.tidemark.stream.leader.delivery;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.HeaderBlock;

/** The header blocks of a consumer's status messages, heartbeats and flow control requests. */
public final class StatusHeaders {
    static final String BAD_REQUEST = "400 Bad Request - ";
    static final String HEARTBEAT_TOO_LARGE = "heartbeat value too large";
    static final String NOT_OVERFLOW = "Not a Overflow Priority consumer";
    static final String NOT_PINNED = "Not a Pinned Client Priority consumer";
    static final String PRIORITY_RANGE = "Priority must be between 0 and 9";
    static final String GROUP_MISSING = "Priority Group missing";
    static final String GROUP_INVALID = "Invalid Priority Group";
    static final String PIN_MISMATCH = "423 Nats-Pin-Id mismatch";
    static final String WRONG_PIN_ID = "423 Nats-Wrong-Pin-Id";
    static final String NO_MESSAGES = "404 No Messages";
    static final String REQUEST_TIMEOUT = "408 Request Timeout";
    static final String REQUESTS_PENDING = "408 Requests Pending";
    static final String PUSH_BASED = "409 Consumer is push based";
    static final String MAX_BATCH = "409 Exceeded MaxRequestBatch of ";
    static final String MAX_EXPIRES = "409 Exceeded MaxRequestExpires of ";
    static final String MAX_BYTES = "409 Exceeded MaxRequestMaxBytes of ";
    static final String MAX_WAITING = "409 Exceeded MaxWaiting";
    static final String SIZE_EXCEEDS_MAX_BYTES = "409 Message Size Exceeds MaxBytes";
    static final String BATCH_COMPLETED = "409 Batch Completed";
    public static final String CONSUMER_DELETED = "409 Consumer Deleted";
    public static final String SERVER_SHUTDOWN = "409 Server Shutdown";
    public static final String LEADERSHIP_CHANGE = "409 Leadership Change";
    static final Bytes FLOW_CONTROL_REQUEST = plain("100 FlowControl Request");

    private static final String LINE = "NATS/1.0 ";
    private static final String END = "\r\n";

    private StatusHeaders() {}

    static Bytes plain(String status) {
        return Bytes.utf8(LINE + status + END + END);
    }

    /** A status with the request's remaining messages and bytes. */
    static Bytes withPending(String status, int messages, long bytes) {
        return Bytes.utf8(LINE + status + END + "Nats-Pending-Messages: " + messages + END + "Nats-Pending-Bytes: "
                + bytes + END + END);
    }

    /** {@code flowReply} is empty if no flow control request is unanswered. */
    static Bytes idleHeartbeat(long consumerSequence, long streamSequence, String flowReply) {
        String stalled = flowReply.isEmpty() ? "" : "Nats-Consumer-Stalled: " + flowReply + END;
        return Bytes.utf8(LINE + "100 Idle Heartbeat" + END + "Nats-Last-Consumer: " + consumerSequence + END
                + "Nats-Last-Stream: " + streamSequence + END + stalled + END);
    }

    /** The message's headers with the payload's size, for consumers that get headers only. */
    static Bytes withMessageSize(Bytes headers, int payloadBytes) {
        return HeaderBlock.with(headers, "Nats-Msg-Size", Integer.toString(payloadBytes));
    }

    /** The message's headers plus the client's pin id, which is empty if the client isn't pinned. */
    static Bytes withPinId(Bytes headers, String pinId) {
        return HeaderBlock.with(headers, "Nats-Pin-Id", pinId);
    }
}
