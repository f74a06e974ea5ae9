package io.tidemark.node.verify;

import io.tidemark.gateway.backup.ArchivedMessage;
import io.tidemark.node.recovery.CommandException;
import io.tidemark.stream.model.message.ChainHead;
import io.tidemark.stream.model.message.ChainLink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Checks a tamper-evident stream's messages, given in order, against each other and against heads noted earlier. */
final class ChainCheck {
    private static final String MISSING = "the message is missing";

    private final NavigableMap<Long, String> noted = new TreeMap<>();
    private final List<ChainHead> unreachable = new ArrayList<>();

    /** The last message that was checked; null before the first. */
    private @Nullable ChainHead last;

    private long messages;

    /** The chain doesn't hold from this sequence on. */
    static final class BrokenException extends IOException {
        private static final long serialVersionUID = 1;

        private final long sequence;
        private final String why;

        BrokenException(long sequence, String why) {
            super("BROKEN at sequence " + sequence + ": " + why);
            this.sequence = sequence;
            this.why = why;
        }

        /** Whether a message was missing that a stream with this first sequence no longer has to hold. */
        boolean isGapBefore(long firstSequence) {
            return why.equals(MISSING) && sequence < firstSequence;
        }
    }

    ChainCheck(List<ChainHead> heads) {
        for (ChainHead head : heads) {
            String other = noted.put(head.sequence(), head.hash());
            if (other != null && !other.equals(head.hash())) {
                throw new CommandException("--head names two hashes for sequence " + head.sequence());
            }
        }
        noted.remove(ChainHead.START.sequence(), ChainHead.START.hash());
    }

    void next(ArchivedMessage message) throws BrokenException {
        long sequence = message.sequence();
        ChainHead before = last;
        if (before != null && sequence != before.sequence() + 1) {
            throw new BrokenException(before.sequence() + 1, MISSING);
        }
        ChainLink link = ChainLink.of(message.headers());
        if (link == null) {
            throw new BrokenException(sequence, "the message has no hash");
        }
        if (before == null) {
            begin(new ChainHead(sequence - 1, link.previous()));
        }
        if (!link.hash().equals(link.compute(sequence, message.timeNanos(), message.subject(), message.payload()))) {
            throw new BrokenException(sequence, "the message doesn't match its hash");
        }
        if (before != null && !before.hash().equals(link.previous())) {
            throw new BrokenException(before.sequence(), "its hash isn't the one that the next message was linked to");
        }
        ChainHead here = new ChainHead(sequence, link.hash());
        compare(here);
        last = here;
        messages++;
    }

    /** Starts after a message that is no longer stored, and whose hash the oldest stored one names. */
    private void begin(ChainHead removed) throws BrokenException {
        // A purge may skip sequences, so the removed message may have had a lower one.
        Map.Entry<Long, String> nearest = noted.floorEntry(removed.sequence());
        if (nearest != null && nearest.getValue().equals(removed.hash())) {
            noted.remove(nearest.getKey());
        }
        compare(removed);
        SortedMap<Long, String> earlier = noted.headMap(removed.sequence());
        earlier.forEach((sequence, hash) -> unreachable.add(new ChainHead(sequence, hash)));
        earlier.clear();
    }

    private void compare(ChainHead found) throws BrokenException {
        String hash = noted.remove(found.sequence());
        if (hash != null && !hash.equals(found.hash())) {
            throw new BrokenException(
                    found.sequence(), "the hash isn't the noted one, so this or an earlier message was changed");
        }
    }

    /**
     * Finishes the check, and returns the newest head.
     *
     * @param claimed the head that the stream or the backup states; null for a mirror, which states none
     */
    ChainHead end(@Nullable ChainHead claimed) throws BrokenException {
        ChainHead newest = last;
        if (newest == null) {
            newest = claimed == null ? ChainHead.START : claimed;
            begin(newest);
        } else if (claimed != null && claimed.sequence() > newest.sequence()) {
            throw new BrokenException(newest.sequence() + 1, MISSING);
        } else if (claimed != null && !claimed.equals(newest)) {
            throw new BrokenException(newest.sequence(), "the hash isn't the one that the stream shows as its head");
        }
        if (!noted.isEmpty()) {
            throw new BrokenException(
                    newest.sequence() + 1, "the stream ends before the noted sequence " + noted.lastKey());
        }
        return newest;
    }

    long messages() {
        return messages;
    }

    /** The noted heads that can't be compared, because the messages after them were removed from the front. */
    List<ChainHead> unreachable() {
        return unreachable;
    }
}
