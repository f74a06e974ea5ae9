package io.tidemark.raft.ratis.recovery;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.ReplicatedStateMachine;
import io.tidemark.raft.ratis.log.GroupFiles;
import io.tidemark.raft.ratis.log.LogEndMarker;
import io.tidemark.raft.ratis.log.SegmentFile;
import io.tidemark.storage.Reads;
import io.tidemark.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * A replica in the directory of a stopped node, with all readable entries of its log applied.
 *
 * @param damage why later entries can't be applied; empty if the log was read to its end
 */
public record StoppedReplica(Reads content, Optional<String> damage) {
    /** The groups that have a log in the node's Raft directory. */
    public static Set<GroupId> groups(Path directory) {
        return GroupFiles.readOnly(directory).held();
    }

    /**
     * Changes no file.
     *
     * @param machine a new instance of the group's state machine
     */
    public static StoppedReplica read(
            Path directory, GroupId group, Reads stored, ReplicatedStateMachine<?, ?, ?> machine) {
        GroupFiles files = GroupFiles.readOnly(directory);
        LogReplay replay = new LogReplay(group, stored);
        if (!Files.isDirectory(files.log(group))) {
            return new StoppedReplica(stored, Optional.of("its log is missing"));
        }
        try {
            replay.applyAll(files.log(group), machine);
            return new StoppedReplica(
                    replay.content(),
                    damage(files, group, replay.summary().last().index()));
        } catch (IOException | StorageException | IllegalArgumentException e) {
            return new StoppedReplica(
                    replay.content(),
                    Optional.of("its log can't be applied after entry "
                            + replay.summary().last().index() + ": " + e.getMessage()));
        }
    }

    private static Optional<String> damage(GroupFiles files, GroupId group, long lastIndex) throws IOException {
        boolean wasLonger = LogEndMarker.read(files.reached(group)) > lastIndex;
        for (SegmentFile segment : SegmentFile.list(files.log(group))) {
            wasLonger |= segment.end() > lastIndex && (!segment.isOpen() || segment.hasEntryAfter(lastIndex));
        }
        return wasLonger ? Optional.of("its log is damaged after entry " + lastIndex) : Optional.empty();
    }
}
