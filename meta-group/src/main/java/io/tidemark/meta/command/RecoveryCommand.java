package io.tidemark.meta.command;

import io.tidemark.meta.image.GroupRecovery;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.command.StreamRequest.MessageSelector.Kind;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The commands that recover groups which have lost their majority. All need feature level 7. */
public sealed interface RecoveryCommand extends MetaCommand {
    /** Removes the nodes, as {@link MetaCommand.RemoveNode} does, and adds them to every node's fence. */
    record DeclareLost(List<PeerId> peers) implements RecoveryCommand {
        public DeclareLost {
            peers = List.copyOf(peers);
        }

        @Override
        public Kind kind() {
            return Kind.DECLARE_LOST;
        }
    }

    /**
     * The first command after the meta group's own recovery. The group may have lost changes that streams have already
     * applied. This command takes those changes over from the streams, which would otherwise undo them.
     *
     * @param minRevision the highest revision that any stream has seen
     * @param lastStreamNumber the highest stream number in any replica
     * @param splits the new group, by stream number, of each stream that has left its shared group
     */
    record RestoreMetadata(
            long generation,
            long minRevision,
            int lastStreamNumber,
            List<AppliedConfig> configs,
            Map<Integer, GroupId> splits)
            implements RecoveryCommand {
        public RestoreMetadata {
            configs = List.copyOf(configs);
            splits = Collections.unmodifiableSortedMap(new TreeMap<>(splits));
        }

        @Override
        public Kind kind() {
            return Kind.RESTORE_METADATA;
        }
    }

    /** The config and the consumers that a stream's log has applied. */
    record AppliedConfig(StreamId id, StreamConfig config, List<DesiredConsumer> consumers) {
        public AppliedConfig {
            consumers = List.copyOf(consumers);
        }
    }

    /**
     * Starts the recovery of a group. An empty recovery moves the streams to the new group that it names.
     *
     * @param replicasRevision the revision of the replicas that the recovery was planned for; the command is rejected
     *     if that is outdated
     */
    record RecoverGroup(GroupId group, long replicasRevision, GroupRecovery recovery) implements RecoveryCommand {
        @Override
        public Kind kind() {
            return Kind.RECOVER_GROUP;
        }
    }

    /** Reports that the group has a leader after the recovery of that term. */
    record ReportRecovered(GroupId group, long term) implements RecoveryCommand {
        @Override
        public Kind kind() {
            return Kind.REPORT_RECOVERED;
        }
    }
}
