package io.tidemark.stream.leader.delivery;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.PriorityPolicy;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.port.Outbox;
import io.tidemark.stream.state.read.BlockSlice;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Formats a consumer's messages and sends them to its clients: ack subjects, headers and flow control requests. It is
 * replaced when the consumer's or the stream's config changes.
 */
public final class ClientMessages {
    private final Outbox outbox;
    private final String account;
    private final String streamName;
    private final ConsumerConfig config;
    private final AckSubjects acks;

    public ClientMessages(Outbox outbox, String account, String streamName, ConsumerConfig config) {
        this.outbox = outbox;
        this.account = account;
        this.streamName = streamName;
        this.config = config;
        acks = new AckSubjects(streamName, config.name());
    }

    /**
     * The subject that acks a delivery.
     *
     * @param count the message's delivery count, from 1
     * @param left how many messages the consumer has yet to deliver
     */
    public String ackReply(StoredMessage message, int count, long consumerSequence, long left) {
        return acks.bytes(count, message.sequence(), consumerSequence, message.timeNanos(), left)
                .utf8();
    }

    /** The size of the delivery as counted against a byte budget. */
    public long bytesOf(StoredMessage message, String ackReply) {
        int payload = config.headersOnly() ? 0 : message.payload().size();
        return message.subject().length() + ackReply.length() + headers(message).size() + (long) payload;
    }

    /** Returns false if there is no subscriber. */
    public boolean deliver(PullRequest request, StoredMessage message, String ackReply) {
        Bytes headers = config.priority().policy() == PriorityPolicy.PINNED_CLIENT
                ? StatusHeaders.withPinId(headers(message), request.pinId)
                : headers(message);
        return deliver(request.reply, null, message, ackReply, headers);
    }

    /** Returns false if there is no subscriber. */
    public boolean deliver(PushTarget target, StoredMessage message, String ackReply) {
        return deliver(target.subject, target.group, message, ackReply, headers(message));
    }

    /** For a consumer without a priority policy. Returns false if there is no subscriber. */
    boolean deliver(String reply, StoredMessage message, String ackReply) {
        return deliver(reply, null, message, ackReply, headers(message));
    }

    /** Whether the consumer's messages are delivered exactly as stored, so that they can be sent in runs. */
    public boolean takesRuns() {
        return acks.isAscii() && !config.headersOnly() && config.priority().policy() == PriorityPolicy.NONE;
    }

    /**
     * Makes first deliveries from the start of the slice, as many as the outbox takes at once, which may be none.
     *
     * @param consumerSequence the consumer sequence of the preceding delivery
     * @param pending how many messages the consumer has yet to deliver, including these
     */
    public DeliveryRun deliver(String to, BlockSlice stretch, long consumerSequence, long pending, long maxBytes) {
        DeliveryRun run = new DeliveryRun(stretch, acks, consumerSequence, pending, maxBytes);
        outbox.deliver(account, to, run);
        return run;
    }

    private boolean deliver(String to, @Nullable String queue, StoredMessage message, String ackReply, Bytes headers) {
        Bytes payload = config.headersOnly() ? Bytes.EMPTY : message.payload();
        return outbox.deliver(account, to, queue, message.subject(), ackReply, headers, payload);
    }

    private Bytes headers(StoredMessage message) {
        return config.headersOnly()
                ? StatusHeaders.withMessageSize(
                        message.headers(), message.payload().size())
                : message.headers();
    }

    public void heartbeat(PushTarget target, long consumerSequence, long streamSequence) {
        sendPlain(target, "", StatusHeaders.idleHeartbeat(consumerSequence, streamSequence, target.flowReply));
    }

    /** Sends a flow control request, which asks the client to confirm that it has received everything so far. */
    public void askFlowControl(PushTarget target, SplittableRandom random) {
        String reply = "$JS.FC." + streamName + "." + config.name() + "." + token(random);
        target.asked(reply);
        sendPlain(target, reply, StatusHeaders.FLOW_CONTROL_REQUEST);
    }

    private static String token(SplittableRandom random) {
        return Integer.toString(36 * 36 * 36 + random.nextInt(35 * 36 * 36 * 36), 36);
    }

    private void sendPlain(PushTarget target, String reply, Bytes headers) {
        outbox.deliver(account, target.subject, target.group, target.subject, reply, headers, Bytes.EMPTY);
    }

    /** Confirms an ack; {@code reply} is empty if the client doesn't wait for a confirmation. */
    public void confirm(String reply) {
        if (!reply.isEmpty()) {
            outbox.deliver(account, reply, null, reply, "", Bytes.EMPTY, Bytes.EMPTY);
        }
    }
}
