package io.tidemark.raft.ratis.log;

import io.tidemark.raft.RaftTables;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.DurableFiles;
import io.tidemark.storage.Reads;
import io.tidemark.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Preserves a group's membership after its configuration entry is purged from the log. Ratis 3.3.0 keeps that entry in
 * a file without a checksum. If it can't write or read the file, it continues with an older membership, whose members
 * may form a separate majority. The entry is therefore also stored as a row of the group's content, and the file is
 * restored from that row.
 */
public final class StoredMembers {
    public static final String FILE = "raft-meta.conf";
    public static final Bytes KEY = Bytes.utf8("members");

    private static final Logger LOG = LoggerFactory.getLogger(StoredMembers.class);

    private StoredMembers() {}

    public static void write(LogEntryProto configuration, WriteBatch batch) {
        batch.put(RaftTables.GROUP_STATE, KEY, Bytes.wrap(configuration.toByteArray()));
    }

    /**
     * Makes Ratis' file match the content. Needs no fsync, because it runs before each opening of the log.
     *
     * @return false if neither the content nor the file has the membership
     */
    public static boolean restore(Reads content, Path log) throws IOException {
        LogEntryProto filed = read(log.resolve(FILE));
        Bytes row = content.get(RaftTables.GROUP_STATE, KEY);
        if (row == null) {
            return filed != null; // Content from before format 6 has no row until its next election.
        }
        LogEntryProto stored = LogEntryProto.parseFrom(row.toArray());
        // A change that exists only in the file is kept, because the log may have lost its tail.
        boolean isAhead = filed != null
                && filed.getIndex() > AppliedPosition.read(content).index()
                && !filed.getConfigurationEntry().equals(stored.getConfigurationEntry())
                && !isLogged(log, filed.getIndex(), Long.MAX_VALUE);
        if (!isAhead && !stored.equals(filed)) {
            Files.write(log.resolve(FILE), row.toArray());
        }
        return true;
    }

    /** The last applied configuration entry; null if neither the content nor Ratis' file has it. */
    public static @Nullable LogEntryProto find(Reads content, Path log) throws IOException {
        Bytes row = content.get(RaftTables.GROUP_STATE, KEY);
        return row == null ? read(log.resolve(FILE)) : LogEntryProto.parseFrom(row.toArray());
    }

    /** Whether the log has a configuration entry between the two indexes, inclusive. */
    public static boolean isLogged(Path log, long first, long last) throws IOException {
        List<SegmentFile.Found> entries = new ArrayList<>();
        for (SegmentFile segment : SegmentFile.list(log)) {
            if (segment.start() <= last && segment.end() >= first) {
                segment.read(entries);
            }
        }
        return entries.stream()
                .anyMatch(entry -> entry.groupNumber() == 0 && entry.index() >= first && entry.index() <= last);
    }

    private static @Nullable LogEntryProto read(Path file) throws IOException {
        if (Files.notExists(file)) {
            return null;
        }
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(DurableFiles.read(file));
            return entry.hasConfigurationEntry() ? entry : null;
        } catch (InvalidProtocolBufferException e) {
            LOG.warn("the file of a group's members is damaged file={} cause={}", file, e.getMessage());
            return null;
        }
    }
}
