package io.tidemark.gateway.wire;

import io.tidemark.storage.Bytes;
import java.util.List;

/** What a client says. */
public sealed interface ClientOp {
    /** The JSON as it came, not looked at. */
    record Connect(Bytes json) implements ClientOp {}

    /**
     * A message.
     *
     * @param reply empty for none
     * @param headers the raw block, empty for none
     */
    record Publish(String subject, String reply, Bytes headers, Bytes payload) implements ClientOp {}

    /** {@code queue} is empty for a plain subscription. */
    record Subscribe(String subject, String queue, String sid) implements ClientOp {}

    /** {@code max} messages counted from the subscription's start; 0 ends it at once. */
    record Unsubscribe(String sid, long max) implements ClientOp {}

    /** A message from a leaf node connection: for plain subscribers, and for one member of each of these queue groups. */
    record Routed(Publish message, List<String> queues) implements ClientOp {}

    /** How many subscriptions there are on the other side of a leaf node connection; 0 for none any more. */
    record Interest(String subject, String queue, int count) implements ClientOp {}

    /** What the server on the other side says of itself: JSON as it came. */
    record Info(Bytes json) implements ClientOp {}

    /** Why the server on the other side closes the connection, or what it refuses. */
    record Refused(String why) implements ClientOp {}

    record Ping() implements ClientOp {}

    record Pong() implements ClientOp {}

    /** Input that isn't the protocol; nothing can be decoded behind it. */
    record Malformed(ProtocolError error) implements ClientOp {}
}
