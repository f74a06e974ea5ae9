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
 * How a consumer's messages look to its clients, and their way to them: the ack subject of each, the headers, the requests for
 * flow control. Another one is made where the consumer's or the stream's config changes.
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
     * @param count which delivery of the message it is, from 1
     * @param left how many messages the consumer has yet to deliver
     */
    public String ackReply(StoredMessage message, int count, long consumerSequence, long left) {
        return acks.bytes(count, message.sequence(), consumerSequence, message.timeNanos(), left)
                .utf8();
    }

    /** What the delivery takes from a byte budget. */
    public long bytesOf(StoredMessage message, String ackReply) {
        int payload = config.headersOnly() ? 0 : message.payload().size();
        return message.subject().length() + ackReply.length() + headers(message).size() + (long) payload;
    }

    /** Returns false where nobody listens. */
    public boolean deliver(PullRequest request, StoredMessage message, String ackReply) {
        Bytes headers = config.priority().policy() == PriorityPolicy.PINNED_CLIENT
                ? StatusHeaders.withPinId(headers(message), request.pinId)
                : headers(message);
        return deliver(request.reply, null, message, ackReply, headers);
    }

    /** Returns false where nobody listens. */
    public boolean deliver(PushTarget target, StoredMessage message, String ackReply) {
        return deliver(target.subject, target.group, message, ackReply, headers(message));
    }

    /** For a consumer without a priority policy. Returns false where nobody listens. */
    boolean deliver(String reply, StoredMessage message, String ackReply) {
        return deliver(reply, null, message, ackReply, headers(message));
    }

    /** Whether the consumer's messages go to its clients as they are stored, so that they can leave in runs. */
    public boolean takesRuns() {
        return acks.isAscii() && !config.headersOnly() && config.priority().policy() == PriorityPolicy.NONE;
    }

    /**
     * Delivers the first messages of the stretch for the first time, as many as the outbox passes on at once; perhaps none.
     *
     * @param consumerSequence of the delivery before them
     * @param pending how many messages the consumer has yet to deliver, with them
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

    /** Asks the client to say that it has got all up to here. */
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

    /** The answer to an ack whose client waits for one; {@code reply} is empty where it doesn't. */
    public void confirm(String reply) {
        if (!reply.isEmpty()) {
            outbox.deliver(account, reply, null, reply, "", Bytes.EMPTY, Bytes.EMPTY);
        }
    }
}
