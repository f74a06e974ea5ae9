package io.tidemark.raft.ratis.apply;

import io.tidemark.raft.RaftTables;
import io.tidemark.raft.ratis.proto.Fragment;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Joins the parts of a command that is too large for one log entry. Small entries keep heartbeats and other streams
 * from waiting behind it. Each part is a row of the content until the last one is applied, so a restart or a snapshot
 * in between loses none. A command that lacks a part is applied on no replica. Used by one thread.
 *
 * <pre>
 *   "fragment/", term (8), owner (4), id (8), index (4)    the part
 * </pre>
 */
public final class Fragments {
    /** The first feature level with fragments. */
    public static final int FEATURE_LEVEL = 8;

    public static final int PART_BYTES = 1 << 20;

    private static final Bytes PREFIX = Bytes.utf8("fragment/");

    /** No rows of other terms are left. Only saves reads. */
    private long sweptTerm = -1;

    /** The encoded commands that the entry applies: none for a part, unless it completes its command. */
    public static List<Bytes> commands(Reads content, long term, EntryCodec.Decoded entry) {
        if (!entry.header().hasFragment()) {
            return entry.commands();
        }
        Fragment fragment = entry.header().getFragment();
        if (!isLast(fragment)) {
            return List.of();
        }
        Bytes last = entry.commands().get(0);
        BytesWriter command = null;
        for (int index = 0; index < fragment.getIndex(); index++) {
            Bytes part = content.get(RaftTables.GROUP_STATE, key(term, fragment, index));
            if (part == null) {
                return List.of();
            }
            command = command == null ? new BytesWriter(fragment.getIndex() * part.size() + last.size()) : command;
            command.bytes(part);
        }
        return List.of(command == null ? last : command.bytes(last).toBytes());
    }

    /** Stores the entry's part, and deletes the parts that no command will need any more. */
    public void record(WriteBatch batch, long term, EntryCodec.Decoded entry) {
        if (entry.header().getFeatureLevel() < FEATURE_LEVEL) {
            return;
        }
        if (term != sweptTerm) {
            delete(batch, PREFIX, ofTerm(term));
            delete(batch, ofTerm(term + 1), PREFIX.prefixEnd());
            sweptTerm = term;
        }
        if (!entry.header().hasFragment()) {
            return;
        }
        Fragment fragment = entry.header().getFragment();
        if (fragment.getIndex() == 0 || isLast(fragment)) {
            Bytes ofOwner = ofOwner(term, fragment);
            delete(batch, ofOwner, ofOwner.prefixEnd());
        }
        if (!isLast(fragment)) {
            batch.put(
                    RaftTables.GROUP_STATE,
                    key(term, fragment, fragment.getIndex()),
                    entry.commands().get(0));
        }
    }

    /** About the size of the command that the entry completes; 0 unless the entry is a last part. */
    static long joinedBytes(EntryCodec.Decoded entry) {
        Fragment fragment = entry.header().getFragment();
        return entry.header().hasFragment() && isLast(fragment) ? (long) fragment.getCount() * PART_BYTES : 0;
    }

    private static boolean isLast(Fragment fragment) {
        return fragment.getIndex() == fragment.getCount() - 1;
    }

    private static void delete(WriteBatch batch, Bytes from, @Nullable Bytes to) {
        List<Bytes> keys = new ArrayList<>();
        try (Cursor rows = batch.scan(RaftTables.GROUP_STATE, from, to)) {
            while (rows.next()) {
                keys.add(rows.key());
            }
        }
        keys.forEach(key -> batch.delete(RaftTables.GROUP_STATE, key));
    }

    private static Bytes ofTerm(long term) {
        return new BytesWriter(32).bytes(PREFIX).i64(term).toBytes();
    }

    private static Bytes ofOwner(long term, Fragment fragment) {
        return new BytesWriter(32).bytes(ofTerm(term)).i32(fragment.getOwner()).toBytes();
    }

    private static Bytes key(long term, Fragment fragment, int index) {
        return new BytesWriter(40)
                .bytes(ofOwner(term, fragment))
                .i64(fragment.getId())
                .i32(index)
                .toBytes();
    }
}
