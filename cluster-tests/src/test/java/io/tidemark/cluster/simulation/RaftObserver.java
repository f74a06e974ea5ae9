package io.tidemark.cluster.simulation;

import io.tidemark.raft.Command;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Outcome;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.Position;
import java.util.List;

/** Receives the events of the simulated Raft and its hosts as they happen. */
interface RaftObserver {
    /** A node creates its member of a new group. */
    void formed(SimulatedNode node, GroupId group);

    /** A node is about to destroy its member, or its data of the group. */
    void destroying(SimulatedNode node, GroupId group);

    /** This incarnation of a node is gone, with all its data. */
    void diskLost(PeerId peer);

    void elected(SimulatedRaft<?, ?, ?> member, long term);

    /** A member's listener is notified that the member leads. */
    void leading(SimulatedRaft<?, ?, ?> member, long term);

    /** A member drops the entries of its log from the index on. */
    void truncated(SimulatedRaft<?, ?, ?> member, long index);

    /** A member tells another member something that must be durable on its disk. */
    void told(SimulatedRaft<?, ?, ?> member, boolean isSynced, String what);

    void applied(
            SimulatedRaft<?, ?, ?> member,
            Position position,
            List<? extends Command> commands,
            List<? extends Outcome<?, ?>> outcomes);

    /** A member's content was replaced by a snapshot from another member. */
    void installed(SimulatedRaft<?, ?, ?> member, long index);
}
