package io.tidemark.gateway.wire;

import io.tidemark.storage.Bytes;
import java.util.List;

/** A protocol operation received from a client or over a leaf node connection. */
public sealed interface ClientOp {
    /** CONNECT, with its JSON unparsed. */
    record Connect(Bytes json) implements ClientOp {}

    /**
     * PUB or HPUB.
     *
     * @param reply empty for none
     * @param headers the raw header block, empty for none
     */
    record Publish(String subject, String reply, Bytes headers, Bytes payload) implements ClientOp {}

    /** {@code queue} is empty for a plain subscription. */
    record Subscribe(String subject, String queue, String sid) implements ClientOp {}

    /** UNSUB. {@code max} counts messages from the start of the subscription; 0 unsubscribes at once. */
    record Unsubscribe(String sid, long max) implements ClientOp {}

    /** A message from a leaf node connection: for plain subscribers, and for one member of each of these queue groups. */
    record Routed(Publish message, List<String> queues) implements ClientOp {}

    /** LS+ or LS-: the number of subscriptions on the other side of a leaf node connection; 0 if none is left. */
    record Interest(String subject, String queue, int count) implements ClientOp {}

    /** The remote server's INFO, with its JSON unparsed. */
    record Info(Bytes json) implements ClientOp {}

    /** -ERR from the remote server: why it refuses an operation or closes the connection. */
    record Refused(String why) implements ClientOp {}

    record Ping() implements ClientOp {}

    record Pong() implements ClientOp {}

    /** Input that violates the protocol. Nothing after it can be decoded. */
    record Malformed(ProtocolError error) implements ClientOp {}
}
