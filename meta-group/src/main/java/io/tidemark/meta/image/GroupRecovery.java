package io.tidemark.meta.image;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import java.util.List;

/**
 * The decision to continue a group without its majority. It stays in the image until the group has a leader.
 *
 * @param term the term in which the first member forces the new configuration; 0 for a new, empty group
 * @param members the new voters; the group continues from the log of the first one
 */
public record GroupRecovery(GroupId group, long term, List<PeerId> members, List<RecoveredStream> streams) {
    public GroupRecovery {
        members = List.copyOf(members);
        streams = List.copyOf(streams);
    }

    /**
     * The state from which a stream continues.
     *
     * @param lastTimeNanos the time of the last message; 0 if there was none
     * @param mayLackMessages false if the stream certainly has everything that was acknowledged
     */
    public record RecoveredStream(int number, long lastSequence, long lastTimeNanos, boolean mayLackMessages) {}

    public PeerId source() {
        return members.get(0);
    }

    /** Whether the streams start again without their messages. */
    public boolean isEmpty() {
        return term == 0;
    }
}
