package io.tidemark.meta.state;

import io.tidemark.meta.command.MetaCommand.Once;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.command.OnceRow;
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
 * Which of the last revisions were made by commands that are done once, and what those were answered.
 *
 * <p>A copy of a command may come at any time: from a node that was paused, through a leader that came and went. Time bounds
 * nothing here, revisions do: a copy's change can only be among those after the revision that it had seen. Where all of them
 * are still remembered, it is certain whether it was done; where not, it isn't done.
 */
final class CommandDeduplication {
    /** Far more than the meta group changes while a command is on its way. */
    static final int REMEMBERED_REVISIONS = 16_384;

    /** The revision up to which only the rows know who made it. */
    private final long opened;

    /** The later revisions by their command's id, oldest first: else each of many commands at once would read all the others' rows. */
    private final Map<String, Long> made = new LinkedHashMap<>();

    CommandDeduplication(long opened) {
        this.opened = opened;
    }

    /** Like {@link #answer}. An entry that was applied may have been dropped, so the rows have the last word. */
    Optional<MetaReply> find(Reads reads, Once command, long revision) {
        return answer(reads, command, made.containsKey(command.id()) ? revision : Math.min(revision, opened));
    }

    /** False where it may have been done without being remembered, or where it saw another cluster's revisions. */
    static boolean canTell(Once command, long revision) {
        return command.seenRevision() <= revision && command.seenRevision() >= revision - REMEMBERED_REVISIONS;
    }

    /** What the copy was answered that changed something; empty where none did. */
    static Optional<MetaReply> answer(Reads reads, Once command, long revision) {
        if (revision <= command.seenRevision()) {
            return Optional.empty();
        }
        Bytes from = MetaTables.once(command.seenRevision() + 1);
        try (Cursor rows = reads.scan(MetaTables.META, from, MetaTables.once(revision + 1))) {
            while (rows.next()) {
                OnceRow row = RowCodec.decodeOnce(rows.value());
                if (row.id().equals(command.id())) {
                    return Optional.of(row.reply());
                }
            }
        }
        return Optional.empty();
    }

    void remember(WriteBatch batch, Once command, long revision, MetaReply reply) {
        made.put(command.id(), revision);
        Iterator<Long> oldest = made.values().iterator();
        while (oldest.next() < revision - REMEMBERED_REVISIONS) {
            oldest.remove();
        }
        batch.put(MetaTables.META, MetaTables.once(revision), RowCodec.encode(new OnceRow(command.id(), reply)));
    }

    /** With every revision that is made, one is forgotten. */
    static void forget(WriteBatch batch, long revision) {
        if (revision > REMEMBERED_REVISIONS) {
            batch.delete(MetaTables.META, MetaTables.once(revision - REMEMBERED_REVISIONS));
        }
    }
}
