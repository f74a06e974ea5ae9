package io.tidemark.gateway.sourcing;

import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.stream.model.message.StoredMessage;
import org.jspecify.annotations.Nullable;

/**
 * A message that a push consumer has delivered, with the numbers from its ack subject.
 *
 * @param pending how many messages the consumer had left to deliver
 */
record Delivered(StoredMessage message, String ackSubject, long consumerSequence, long pending) {
    private static final int SHORT_TOKENS = 9;
    /** The long form also has a domain and an account hash, and may have further tokens at its end. */
    private static final int LONG_TOKENS = 11;

    private static final int OBJECT_BYTES = 256;

    /** Returns null unless the reply subject is a valid ack subject. */
    static @Nullable Delivered parse(Message message) {
        String reply = message.reply();
        if (!reply.startsWith("$JS.ACK.")) {
            return null;
        }
        int[] ends = new int[LONG_TOKENS];
        int tokens = 0;
        for (int from = 0; from <= reply.length() && tokens < LONG_TOKENS; from = ends[tokens++] + 1) {
            int dot = reply.indexOf('.', from);
            ends[tokens] = dot < 0 ? reply.length() : dot;
        }
        if (tokens != SHORT_TOKENS && tokens != LONG_TOKENS) {
            return null;
        }
        try {
            StoredMessage stored = new StoredMessage(
                    number(reply, ends, tokens - 4),
                    number(reply, ends, tokens - 2),
                    message.subject(),
                    message.headers(),
                    message.payload());
            return new Delivered(stored, reply, number(reply, ends, tokens - 3), number(reply, ends, tokens - 1));
        } catch (NumberFormatException notANumber) {
            return null;
        }
    }

    private static long number(String subject, int[] ends, int token) {
        return Long.parseLong(subject, ends[token - 1] + 1, ends[token], 10);
    }

    long bytes() {
        return (long) message.subject().length()
                + message.headers().size()
                + message.payload().size();
    }

    long heapBytes() {
        return bytes() + ackSubject.length() + OBJECT_BYTES;
    }
}
