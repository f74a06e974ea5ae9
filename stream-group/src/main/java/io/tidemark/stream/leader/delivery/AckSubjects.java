package io.tidemark.stream.leader.delivery;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;

/** Builds the ack subjects of one consumer's deliveries. One thread at a time. */
final class AckSubjects {
    /** Five numbers and their dots are seldom longer. */
    private static final int NUMBERS_BYTES = 56;

    private final BytesWriter subject;
    private final int prefixBytes;
    private final boolean isAscii;

    /** The last message's timestamp, and its text between dots. Cached because the messages of a block share it. */
    private long timeNanos;

    private Bytes time = Bytes.utf8(".0.");

    /** The end offsets of the two sequences in the last subject. */
    private int streamEnd;

    private int consumerEnd;

    AckSubjects(String stream, String consumer) {
        Bytes prefix = Bytes.utf8("$JS.ACK." + stream + "." + consumer + ".");
        subject = new BytesWriter(prefix.size() + NUMBERS_BYTES).bytes(prefix);
        prefixBytes = prefix.size();
        isAscii = prefix.isAscii();
    }

    /** Whether the subjects are ASCII, so that their wire form equals their UTF-8 form. */
    boolean isAscii() {
        return isAscii;
    }

    /**
     * The subject in UTF-8, valid until the next call overwrites it.
     *
     * @param count the message's delivery count, from 1
     * @param left how many messages the consumer has yet to deliver
     */
    Bytes bytes(int count, long streamSequence, long consumerSequence, long storedAtNanos, long left) {
        if (storedAtNanos != timeNanos) {
            timeNanos = storedAtNanos;
            time = Bytes.utf8("." + storedAtNanos + ".");
        }
        streamEnd = subject.keep(prefixBytes)
                .decimal(count)
                .u8('.')
                .decimal(streamSequence)
                .size();
        consumerEnd = subject.u8('.').decimal(consumerSequence).size();
        return subject.bytes(time).decimal(Math.max(0, left)).toBytes();
    }

    /**
     * Like {@link #bytes}, for the first delivery of the message that follows the previous call's. Usually only three
     * digits change.
     */
    Bytes following(long streamSequence, long consumerSequence, long storedAtNanos, long left) {
        byte[] text = subject.array();
        int leftEnd = subject.size();
        if (storedAtNanos != timeNanos
                || text[streamEnd - 1] == '9'
                || text[consumerEnd - 1] == '9'
                || text[leftEnd - 1] == '0') {
            return bytes(1, streamSequence, consumerSequence, storedAtNanos, left);
        }
        text[streamEnd - 1]++;
        text[consumerEnd - 1]++;
        text[leftEnd - 1]--;
        return subject.toBytes();
    }
}
