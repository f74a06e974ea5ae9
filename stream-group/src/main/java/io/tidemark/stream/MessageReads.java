package io.tidemark.stream;

import io.tidemark.raft.LargeBudget;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamResponse.Messages;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.read.MessageCursor;
import io.tidemark.stream.state.read.StreamReader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the messages that a selector specifies from one view. */
final class MessageReads {
    /** nats-server returns at most this many last messages per request. */
    private static final int MAX_LASTS = 1024;

    /** The lag of a mirror or source is counted exactly up to this many sequences. */
    private static final int MAX_COUNTED = 20_000;

    /** A response must fit in one frame between nodes, so a large message that would exceed this waits for the next read. */
    private static final long MAX_RESPONSE_BYTES = 66 << 20;

    private final StreamReader reader;
    private final MessageSelector selector;
    private final SubjectFilter filter;
    private final long lastSequence;

    MessageReads(StreamReader reader, MessageSelector selector) {
        this.reader = reader;
        this.selector = selector;
        filter = SubjectFilter.of(selector.subjects());
        lastSequence = reader.lastSequence();
    }

    Messages read() {
        return switch (selector.kind()) {
            case AT -> one(selector.sequence() == 0 ? null : reader.find(selector.sequence()));
            case LAST -> one(reader.last(filter));
            case NEXT, AWAITED -> from(Math.max(1, selector.sequence()));
            case SINCE -> {
                long since = reader.firstSequenceSince(selector.timeNanos());
                yield from(Math.max(since == 0 ? lastSequence + 1 : since, selector.sequence()));
            }
            case LAST_OF_EACH -> lasts();
        };
    }

    private Messages one(@Nullable StoredMessage found) {
        return new Messages(found == null ? List.of() : List.of(found), 0, lastSequence, 0);
    }

    private Messages from(long sequence) {
        List<StoredMessage> found = new ArrayList<>();
        long bytes = 0;
        boolean isCut = false;
        try (MessageCursor messages = reader.scan(filter, sequence)) {
            while (found.size() < Math.max(1, selector.batch()) && hasRoom(bytes) && messages.next()) {
                StoredMessage message = messages.message();
                isCut = !fits(bytes, message);
                if (isCut) {
                    break;
                }
                found.add(message.apart());
                bytes += bytesOf(message);
            }
        }
        // Only a batch response reports the number of pending messages, and that is 0 if the batch isn't full.
        boolean isFull = selector.batch() > 0 && (isCut || found.size() == selector.batch() || !hasRoom(bytes));
        return new Messages(found, isFull ? following(found) : 0, lastSequence, 0);
    }

    /** A mirror or source reads page after page. Far from the end, its lag is extrapolated from the current page. */
    private long following(List<StoredMessage> page) {
        long last = page.get(page.size() - 1).sequence();
        long sequences = lastSequence - last;
        if (selector.kind() != MessageSelector.Kind.AWAITED || sequences <= MAX_COUNTED) {
            return reader.count(filter, last + 1);
        }
        double density = (double) page.size() / (last - page.get(0).sequence() + 1);
        return (long) Math.ceil(sequences * density);
    }

    private static boolean fits(long bytes, StoredMessage next) {
        long total = bytes + bytesOf(next);
        boolean fitsHeap = next.payload().size() <= LargeBudget.LARGE_BYTES || total <= LargeBudget.maxMessageBytes();
        return bytes == 0 || total <= MAX_RESPONSE_BYTES && fitsHeap;
    }

    private boolean hasRoom(long bytes) {
        return selector.maxBytes() <= 0 || bytes < selector.maxBytes();
    }

    private static long bytesOf(StoredMessage message) {
        return message.subject().length()
                + message.headers().size()
                + (long) message.payload().size();
    }

    private Messages lasts() {
        long ceiling = ceiling();
        List<Long> sequences = reader.lastOfEach(filter, ceiling, MAX_LASTS);
        if (sequences.size() > MAX_LASTS) {
            return new Messages(List.of(), sequences.size(), lastSequence, ceiling);
        }
        List<StoredMessage> found = new ArrayList<>();
        long bytes = 0;
        int left = sequences.size();
        int batch = selector.batch() <= 0 ? MAX_LASTS : selector.batch();
        for (long sequence : sequences) {
            if (sequence < selector.sequence()) {
                left--;
                continue;
            }
            if (found.size() >= batch || !hasRoom(bytes)) {
                break;
            }
            StoredMessage message = reader.find(sequence);
            if (message != null && !fits(bytes, message)) {
                break;
            }
            left--;
            if (message != null) {
                found.add(message.apart());
                bytes += bytesOf(message);
            }
        }
        return new Messages(found, left, lastSequence, ceiling);
    }

    private long ceiling() {
        if (selector.upToSequence() > 0) {
            return Math.min(selector.upToSequence(), lastSequence);
        }
        if (selector.upToTimeNanos() > 0) {
            long after = reader.firstSequenceSince(selector.upToTimeNanos());
            return after == 0 ? lastSequence : after - 1;
        }
        return lastSequence;
    }
}
