package io.tidemark.gateway.route;

import io.tidemark.gateway.subject.interest.MessageTrace;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.MessageRun;
import java.util.Arrays;

/**
 * The messages of a frame that follow one and go the same way: to the plain subscribers of its account's subject. The run ends
 * before whatever needs a closer look, which {@link Wire#read} then takes as usual. Owned by the link's thread.
 */
final class MessageRunReader implements MessageRun {
    /** Larger messages aren't copied for their receivers. */
    private static final int MAX_BODY_BYTES = 8 << 10;

    /** For plain subscribers, at the first hop; no queue groups; from no leaf. */
    private static final byte[] PLAIN_WAY = {1, 0, 0};

    private final byte[] frame;
    private final int end;

    /** The account and the subject that is matched, each behind its length. */
    private Bytes address = Bytes.EMPTY;

    private Bytes to = Bytes.EMPTY;
    private int start;
    private int position;
    private int count;
    private long bytes;

    /** Where the item is being read. */
    private int at;

    private Bytes subject = Bytes.EMPTY;
    private Bytes reply = Bytes.EMPTY;
    private Bytes headers = Bytes.EMPTY;
    private Bytes payload = Bytes.EMPTY;

    MessageRunReader(Bytes frame) {
        this.frame = frame.array();
        end = frame.offset() + frame.size();
    }

    /** Begins a run behind the message item with this body, which is a part of the frame and has been read without a fault. */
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
        return subject.isAscii() && reply.isAscii() && !MessageTrace.isAsked(headers);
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

    /** Whether a length of one or two bytes comes next, and as many bytes behind it. */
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

    /** False where no message can follow. */
    boolean mayFollow() {
        return position < end && frame[position] == Wire.MESSAGE;
    }

    /** How many messages were taken of this run. */
    int takenMessages() {
        return count;
    }

    /** Their headers and payloads. */
    @Override
    public long takenBytes() {
        return bytes;
    }

    /** What they fill of the frame. */
    int takenOfFrame() {
        return position - start;
    }
}
