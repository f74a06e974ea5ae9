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
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change to what should exist, as it stands in the meta group's log. What varies (ids, peers) is in it. */
public sealed interface MetaCommand extends Command {
    Kind kind();

    /** What is to be done: the command itself, or the one that is done once. */
    default MetaCommand unwrapped() {
        return this;
    }

    @Override
    default Bytes encode() {
        return MetaCodec.encode(this);
    }

    /** Each has its own field in the log's entry: see {@code Command} in the proto file. */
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
        ADVANCE_HEALING,
        REPORT_APPLIED,
        ONCE,
        PLACE_STREAM,
        REPORT_DROPPED,
        REPORT_SETTLED,
        CANCEL_MOVE,
        REPORT_HALTED
    }

    /** The first command of a cluster: its id. Refused later. */
    record Found(String clusterId, NodeEntry initialMember) implements MetaCommand {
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

    /** A node is gone for good: its peer id is never taken in again. */
    record RemoveNode(PeerId peer) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.REMOVE_NODE;
        }
    }

    /**
     * Create a stream; answered {@code Created} or, for the same config under the name, {@code Unchanged}.
     *
     * @param group a new one
     * @param peers who is to form that group, chosen by the leader; empty until then
     * @param joins the group that the stream is to share with others instead, as long as one of them is there; null for none
     */
    record CreateStream(
            StreamId id,
            GroupId group,
            List<PeerId> peers,
            String account,
            StreamConfig config,
            int maxStreams,
            @Nullable GroupId joins)
            implements MetaCommand {
        public CreateStream {
            peers = List.copyOf(peers);
        }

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
     * Change a stream's config together with the nodes that carry it.
     *
     * @param config null: as it is
     * @param peers chosen by the leader; empty until then
     * @param replicasRevision of the replicas that they were chosen for; nothing changes where it is another by then
     * @param apart a new group for the stream where it shares one with others; null: those move with it
     */
    record PlaceStream(
            StreamId id,
            @Nullable StreamConfig config,
            List<PeerId> peers,
            long replicasRevision,
            Move.Wish wish,
            @Nullable GroupId apart)
            implements MetaCommand {
        public PlaceStream {
            peers = List.copyOf(peers);
        }

        /** As it is offered to the leader, which chooses the rest. */
        public PlaceStream(StreamId id, @Nullable StreamConfig config, Move.Wish wish) {
            this(id, config, List.of(), 0, wish, null);
        }

        @Override
        public Kind kind() {
            return Kind.PLACE_STREAM;
        }
    }

    /** Have the stream go back to the peers, the number of replicas and the placement that it had before its move. */
    record CancelMove(StreamId id) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.CANCEL_MOVE;
        }
    }

    /**
     * The leader of a stream whose move was diverted changes no members any more.
     *
     * @param replicasRevision of the replicas that show who its members are; nothing changes where it is another by then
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
     * Create or update a consumer.
     *
     * @param id used where the name is new
     * @param seenRevision of the consumer of this name that the asker knew, 0 where it knew none, or {@link #ANY}: a push
     *     consumer that isn't that one keeps its deliver subject, since the asker can't know who listens there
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
     * Delete a consumer.
     *
     * @param ifRevision only if the consumer's revision is still this one; 0 means whatever it is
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

    /** The group of a deleted stream, which goes on with others, has committed that it forgets the stream. */
    record ReportDropped(StreamId id) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.REPORT_DROPPED;
        }
    }

    /** All founders of the group that a stream has got for itself have begun with what it brought along. */
    record ReportSettled(StreamId id) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.REPORT_SETTLED;
        }
    }

    /**
     * A member's copy of the stream is lost or damaged: repair it. Refused while another copy is being repaired.
     *
     * @param replicasRevision of the replicas that the member saw
     */
    record ReportDamaged(StreamId id, PeerId peer, long replicasRevision) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.REPORT_DAMAGED;
        }
    }

    /**
     * What the present step of a member's repair waits for is durable: go on to the next.
     *
     * @param replicasRevision of the replicas that show that step; nothing changes where it is another by then
     */
    record AdvanceRecovery(StreamId id, PeerId peer, long replicasRevision) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.ADVANCE_HEALING;
        }
    }

    /**
     * The stream's log has applied what was wanted at that revision: it takes nothing any more for what was given up then
     * or before.
     */
    record ReportApplied(StreamId id, long wantedRevision) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.REPORT_APPLIED;
        }
    }

    /**
     * Do what the command says, unless another copy of this did: for a command that would do something else when it comes
     * again, after others' commands. A copy that comes after one that changed something changes nothing and gets its answer,
     * however much later it comes, from whichever leader, and whatever has become of what was changed.
     *
     * @param id the same for all copies, and no other command's
     * @param seenRevision a revision that the meta group had before the first copy was offered: what was done until then was
     *     not done by one of them
     */
    record Once(String id, long seenRevision, MetaCommand command) implements MetaCommand {
        public Once {
            if (command.kind() == Kind.ONCE) {
                throw new IllegalArgumentException("once is enough: " + command);
            }
        }

        /** The same for the command with what its leader added. */
        public Once with(MetaCommand completed) {
            return new Once(id, seenRevision, completed);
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

    /** Allow what every node of the cluster says it knows. */
    record RaiseFeatureLevel(int level) implements MetaCommand {
        @Override
        public Kind kind() {
            return Kind.RAISE_FEATURE_LEVEL;
        }
    }
}
