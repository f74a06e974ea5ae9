package io.tidemark.gateway.route;

import io.tidemark.gateway.subject.LatencyTracker;
import io.tidemark.gateway.subject.interest.MessageTrace;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.MessageRun;
import java.util.Arrays;

/**
 * Reads a run of consecutive messages in a frame that all go to the plain subscribers of one account and subject. The
 * run stops before any item that needs individual handling, which {@link Wire#read} then decodes as usual. Owned by the
 * link's thread.
 */
final class MessageRunReader implements MessageRun {
    /** Larger messages stop the run, so that they aren't copied for their receivers. */
    private static final int MAX_BODY_BYTES = 8 << 10;

    /** The encoded routing fields for plain subscribers at the first hop, with no queue groups and no leaf origin. */
    private static final byte[] PLAIN_WAY = {1, 0, 0};

    private final byte[] frame;
    private final int end;

    /** The encoded account and matched subject, each with its length prefix. */
    private Bytes address = Bytes.EMPTY;

    private Bytes to = Bytes.EMPTY;
    private int start;
    private int position;
    private int count;
    private long bytes;

    /** The read position in the current item. */
    private int at;

    private Bytes subject = Bytes.EMPTY;
    private Bytes reply = Bytes.EMPTY;
    private Bytes headers = Bytes.EMPTY;
    private Bytes payload = Bytes.EMPTY;

    MessageRunReader(Bytes frame) {
        this.frame = frame.array();
        end = frame.offset() + frame.size();
    }

    /**
     * Starts a run after the message item with this body, which must be a slice of the frame and already decoded
     * without error.
     */
    void follow(Bytes body) {
        start = body.offset() + body.size();
        position = start;
        count = 0;
        bytes = 0;
        at = body.offset();
        to = skipsText(start) && hasText(start) ? text() : Bytes.EMPTY;
        address = Bytes.wrap(frame, body.offset(), at - body.offset());
    }

    @Override
    public boolean next() {
        int body = position + Wire.HEAD_BYTES;
        if (to.isEmpty()
                || body > end
                || frame[position] != Wire.MESSAGE
                || (frame[position + 1] | frame[position + 2]) != 0) {
            return false;
        }
        int size = (frame[position + 3] & 0xff) << 8 | frame[position + 4] & 0xff;
        at = body;
        if (size > MAX_BODY_BYTES || size > end - body || !read(body + size)) {
            return false;
        }
        position = body + size;
        count++;
        bytes += headers.size() + payload.size();
        return true;
    }

    private boolean read(int limit) {
        if (!skips(address.array(), address.offset(), address.size(), limit) || !hasText(limit)) {
            return false;
        }
        Bytes shown = text();
        subject = shown.isEmpty() ? to : shown;
        if (!hasText(limit)) {
            return false;
        }
        reply = text();
        if (!skips(PLAIN_WAY, 0, PLAIN_WAY.length, limit) || !hasText(limit)) {
            return false;
        }
        headers = text();
        payload = Bytes.wrap(frame, at, limit - at);
        return subject.isAscii()
                && reply.isAscii()
                && !MessageTrace.isAsked(headers)
                && !LatencyTracker.isMarked(reply);
    }

    private boolean skips(byte[] expected, int from, int size, int limit) {
        at += size;
        return at <= limit && Arrays.equals(frame, at - size, at, expected, from, from + size);
    }

    private boolean skipsText(int limit) {
        boolean isThere = hasText(limit);
        if (isThere) {
            text();
        }
        return isThere;
    }

    /** Whether a length prefix of one or two bytes comes next, followed by that many bytes. */
    private boolean hasText(int limit) {
        if (at < limit && frame[at] >= 0) {
            return frame[at] < limit - at;
        }
        return at + 1 < limit && frame[at + 1] >= 0 && length() < limit - at - 1;
    }

    private int length() {
        return frame[at] >= 0 ? frame[at] : frame[at] & 0x7f | frame[at + 1] << 7;
    }

    private Bytes text() {
        int size = length();
        at += (frame[at] >= 0 ? 1 : 2) + size;
        return Bytes.wrap(frame, at - size, size);
    }

    @Override
    public Bytes subject() {
        return subject;
    }

    @Override
    public Bytes reply() {
        return reply;
    }

    @Override
    public Bytes headers() {
        return headers;
    }

    @Override
    public Bytes payload() {
        return payload;
    }

    /** False if the next item is missing or isn't a message. */
    boolean mayFollow() {
        return position < end && frame[position] == Wire.MESSAGE;
    }

    /** The number of messages taken from this run. */
    int takenMessages() {
        return count;
    }

    /** The header and payload bytes of the messages taken. */
    @Override
    public long takenBytes() {
        return bytes;
    }

    /** The frame bytes that the messages taken occupy. */
    int takenOfFrame() {
        return position - start;
    }
}
