package io.tidemark.meta.state;

import io.tidemark.meta.command.DeduplicationRow;
import io.tidemark.meta.command.MetaCommand.Deduplicated;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.command.RowCodec;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Deduplicates {@code Once} commands by remembering which of the recent revisions they created, and their replies.
 *
 * <p>A duplicate can arrive at any time, for example from a paused node or through a short-lived leader. So the window
 * is bounded by revisions, not by time: the original's change can only be among the revisions after the one that the
 * command had seen. If all of those are still remembered, it is certain whether the command was applied; if not, the
 * command is rejected.
 */
final class CommandDeduplication {
    /** Far more revisions than the meta group creates while a command is in flight. */
    static final int REMEMBERED_REVISIONS = 16_384;

    /** The revision at which the store was opened. Up to it, only the rows record which command created a revision. */
    private final long opened;

    /**
     * The later revisions by command id, oldest first. Without this index, each of many concurrent commands would read
     * the rows of all the others.
     */
    private final Map<String, Long> made = new LinkedHashMap<>();

    CommandDeduplication(long opened) {
        this.opened = opened;
    }

    /**
     * Like {@link #answer}, but uses the index. An applied entry may have been discarded, so the rows are
     * authoritative.
     */
    Optional<MetaReply> find(Reads reads, Deduplicated command, long revision) {
        return answer(reads, command, made.containsKey(command.id()) ? revision : Math.min(revision, opened));
    }

    /**
     * False if the command may have been applied outside the remembered window, or if it saw another cluster's
     * revisions.
     */
    static boolean canTell(Deduplicated command, long revision) {
        return command.seenRevision() <= revision && command.seenRevision() >= revision - REMEMBERED_REVISIONS;
    }

    /** The reply to the earlier duplicate that changed something; empty if there was none. */
    static Optional<MetaReply> answer(Reads reads, Deduplicated command, long revision) {
        if (revision <= command.seenRevision()) {
            return Optional.empty();
        }
        Bytes from = MetaTables.once(command.seenRevision() + 1);
        try (Cursor rows = reads.scan(MetaTables.META, from, MetaTables.once(revision + 1))) {
            while (rows.next()) {
                DeduplicationRow row = RowCodec.decodeOnce(rows.value());
                if (row.id().equals(command.id())) {
                    return Optional.of(row.reply());
                }
            }
        }
        return Optional.empty();
    }

    void remember(WriteBatch batch, Deduplicated command, long revision, MetaReply reply) {
        made.put(command.id(), revision);
        Iterator<Long> oldest = made.values().iterator();
        while (oldest.next() < revision - REMEMBERED_REVISIONS) {
            oldest.remove();
        }
        batch.put(
                MetaTables.META, MetaTables.once(revision), RowCodec.encode(new DeduplicationRow(command.id(), reply)));
    }

    /** Drops all revisions that are no longer remembered after a jump to this one. */
    static void forgetAllBefore(WriteBatch batch, long revision) {
        if (revision > REMEMBERED_REVISIONS) {
            batch.deleteRange(MetaTables.META, MetaTables.once(0), MetaTables.once(revision - REMEMBERED_REVISIONS));
        }
    }

    /** Drops the oldest remembered revision each time a new one is created. */
    static void forget(WriteBatch batch, long revision) {
        if (revision > REMEMBERED_REVISIONS) {
            batch.delete(MetaTables.META, MetaTables.once(revision - REMEMBERED_REVISIONS));
        }
    }
}
