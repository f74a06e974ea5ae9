package io.tidemark.meta.command;

import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.Command;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change to the cluster's desired state, as stored in the meta group's log. It carries all nondeterministic inputs,
 * such as ids and peers.
 */
public sealed interface MetaCommand extends Command
        permits MetaCommand.BootstrapCluster,
                MetaCommand.PutNode,
                MetaCommand.RemoveNode,
                MetaCommand.CreateStream,
                MetaCommand.UpdateStream,
                MetaCommand.PlaceStream,
                MetaCommand.CancelMove,
                MetaCommand.ReportHalted,
                MetaCommand.DeleteStream,
                MetaCommand.PutConsumer,
                MetaCommand.DeleteConsumer,
                MetaCommand.ReportDestroyed,
                MetaCommand.ReportDropped,
                MetaCommand.ReportSettled,
                MetaCommand.ReportDamaged,
                MetaCommand.AdvanceRecovery,
                MetaCommand.ReportApplied,
                MetaCommand.Deduplicated,
                MetaCommand.RaiseFeatureLevel,
                MetaCommand.CreateTemplate,
                MetaCommand.DeleteTemplate,
                RecoveryCommand {
    Kind kind();

    /** The command itself or, for a {@code Once}, the wrapped command. */
    default MetaCommand unwrapped() {
        return this;
    }

    @Override
    default Bytes encode() {
        return MetaCodec.encode(this);
    }

    /** Each kind has its own field in the log entry: see {@code Command} in the proto file. */
    enum Kind {
        FOUND,
        PUT_NODE,
        REMOVE_NODE,
        CREATE_STREAM,
        UPDATE_STREAM,
        DELETE_STREAM,
        PUT_CONSUMER,
        DELETE_CONSUMER,
        REPORT_DESTROYED,
        RAISE_FEATURE_LEVEL,
        REPORT_DAMAGED,
        ADVANCE_RECOVERY,
        REPORT_APPLIED,
        ONCE,
        PLACE_STREAM,
        REPORT_DROPPED,
        REPORT_SETTLED,
        CANCEL_MOVE,
        REPORT_HALTED,
        DECLARE_LOST,
        RESTORE_METADATA,
        RECOVER_GROUP,
        REPORT_RECOVERED,
        CREATE_TEMPLATE,
        DELETE_TEMPLATE
    }

    /** The bootstrap command, which sets the cluster's id. Rejected unless it is the first command. */
    record BootstrapCluster(String clusterId, NodeEntry initialMember) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.FOUND;
        }
    }

    /** A node joins, or its addresses, incarnation or feature level changed. */
    record PutNode(NodeEntry node) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.PUT_NODE;
        }
    }

    /** Permanently removes a node; its peer id is never accepted again. */
    record RemoveNode(PeerId peer) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.REMOVE_NODE;
        }
    }

    /**
     * Creates a stream. The reply says whether it was created or already existed with the same name and config.
     *
     * @param group the id for a new group
     * @param peers the members of that group, chosen by the leader; empty until then
     * @param joins an existing group that the stream shares instead, provided that it still holds a stream; null for
     *     none
     * @param template null unless the template that the config names as its owner creates the stream
     */
    record CreateStream(
            StreamId id,
            GroupId group,
            List<PeerId> peers,
            String account,
            StreamConfig config,
            int maxStreams,
            @Nullable GroupId joins,
            @Nullable FromTemplate template)
            implements MetaCommand {
        public CreateStream {
            peers = List.copyOf(peers);
        }

        public CreateStream(
                StreamId id,
                GroupId group,
                List<PeerId> peers,
                String account,
                StreamConfig config,
                int maxStreams,
                @Nullable GroupId joins) {
            this(id, group, peers, account, config, maxStreams, joins, null);
        }

        /** See {@link StreamTemplate}. A stored template must still exist when the command is applied. */
        public record FromTemplate(String id, int maxStreams) {}

        @Override
        public Kind kind() {
            return Kind.CREATE_STREAM;
        }
    }

    record UpdateStream(StreamId id, StreamConfig config) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.UPDATE_STREAM;
        }
    }

    /**
     * Changes a stream's config together with the nodes that host it.
     *
     * @param config null to keep the current one
     * @param peers chosen by the leader; empty until then
     * @param replicasRevision the revision of the replicas that the peers were chosen for; nothing changes if it is
     *     outdated by then
     * @param apart a new group for the stream if it shares one with other streams; null to move those streams too
     */
    record PlaceStream(
            StreamId id,
            @Nullable StreamConfig config,
            List<PeerId> peers,
            long replicasRevision,
            Move.MoveTarget target,
            @Nullable GroupId apart)
            implements MetaCommand {
        public PlaceStream {
            peers = List.copyOf(peers);
        }

        /** The command as submitted to the leader, which fills in the rest. */
        public PlaceStream(StreamId id, @Nullable StreamConfig config, Move.MoveTarget target) {
            this(id, config, List.of(), 0, target, null);
        }

        @Override
        public Kind kind() {
            return Kind.PLACE_STREAM;
        }
    }

    /** Reverts the stream to the peers, replica count and placement that it had before its move. */
    record CancelMove(StreamId id) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.CANCEL_MOVE;
        }
    }

    /**
     * Reports that the leader of a stream whose move was diverted has stopped changing members.
     *
     * @param replicasRevision the revision of the replicas that match the group's members; nothing changes if it is
     *     outdated by then
     */
    record ReportHalted(StreamId id, long replicasRevision) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.REPORT_HALTED;
        }
    }

    record DeleteStream(StreamId id) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.DELETE_STREAM;
        }
    }

    /**
     * Creates or updates a consumer.
     *
     * @param id used if the name is new
     * @param seenRevision the revision of the consumer with this name that the requester saw, 0 if it saw none, or
     *     {@link #ANY}. A push consumer with another revision keeps its deliver subject, because the requester can't
     *     know whether that subject has subscribers
     */
    record PutConsumer(
            StreamId stream, String id, ConsumerConfig config, Action action, int maxConsumers, long seenRevision)
            implements MetaCommand {
        public static final long ANY = -1;

        @Override
        public Kind kind() {
            return Kind.PUT_CONSUMER;
        }

        /** What the request's {@code action} asked for. */
        public enum Action {
            CREATE_OR_UPDATE,
            CREATE,
            UPDATE,
            /** Takes only the pause from the config; the other actions leave a consumer's pause as it is. */
            PAUSE
        }
    }

    /**
     * Deletes a consumer.
     *
     * @param ifRevision delete only if the consumer still has this revision; 0 for any revision
     */
    record DeleteConsumer(StreamId stream, String consumerId, long ifRevision) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.DELETE_CONSUMER;
        }
    }

    /** A member has durably destroyed its data of a deleted stream. */
    record ReportDestroyed(StreamId id, PeerId peer) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.REPORT_DESTROYED;
        }
    }

    /**
     * Reports that a deleted stream's group, which continues with other streams, has committed the drop of the stream.
     */
    record ReportDropped(StreamId id) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.REPORT_DROPPED;
        }
    }

    /** Reports that all initial members of a stream's new, dedicated group have started from the stream's seed data. */
    record ReportSettled(StreamId id) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.REPORT_SETTLED;
        }
    }

    /**
     * Reports that a member's replica of the stream is lost or corrupt and needs recovery. Rejected while another
     * replica is being recovered.
     *
     * @param replicasRevision the revision of the replicas that the member saw
     */
    record ReportDamaged(StreamId id, PeerId peer, long replicasRevision) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.REPORT_DAMAGED;
        }
    }

    /**
     * Advances a member's recovery to the next phase, once the result of the current phase is durable.
     *
     * @param replicasRevision the revision of the replicas that show the current phase; nothing changes if it is
     *     outdated by then
     */
    record AdvanceRecovery(StreamId id, PeerId peer, long replicasRevision) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.ADVANCE_RECOVERY;
        }
    }

    /**
     * Reports that the stream's log has applied the desired state of that revision, and so accepts no more messages on
     * subjects released at or before it.
     */
    record ReportApplied(StreamId id, long wantedRevision) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.REPORT_APPLIED;
        }
    }

    /**
     * Applies a non-idempotent command at most once; repeated after other commands, it would otherwise have a different
     * effect. A duplicate of a command that changed something changes nothing and gets the original reply, however late
     * it arrives, through whichever leader, and whatever has happened to the changed state since.
     *
     * @param id the same for all duplicates, and unique otherwise
     * @param seenRevision a revision that the meta group had before the first submission, so that no change up to it
     *     can come from this command
     */
    record Deduplicated(String id, long seenRevision, MetaCommand command) implements MetaCommand {
        public Deduplicated {
            if (command.kind() == Kind.ONCE) {
                throw new IllegalArgumentException("once is enough: " + command);
            }
        }

        /** The same wrapper around the command as completed by the leader. */
        public Deduplicated with(MetaCommand completed) {
            return new Deduplicated(id, seenRevision, completed);
        }

        @Override
        public MetaCommand unwrapped() {
            return command;
        }

        @Override
        public Kind kind() {
            return Kind.ONCE;
        }
    }

    /** Stores a stream template, which has its id. */
    record CreateTemplate(StreamTemplate template) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.CREATE_TEMPLATE;
        }
    }

    /** Deletes a stored template and all its streams, unless the name belongs to another template by now. */
    record DeleteTemplate(String account, String name, String id) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.DELETE_TEMPLATE;
        }
    }

    /** Raises the cluster's feature level to one that every node supports. */
    record RaiseFeatureLevel(int level) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.RAISE_FEATURE_LEVEL;
        }
    }
}
