package io.tidemark.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of a group's local member, in order. Calls come from the group's own threads and must not block:
 * hand the work to another thread immediately.
 */
public interface GroupListener<R, E> {
    /**
     * An entry was applied and its batch is written. Called on leaders and followers; on a leader, before the
     * proposer's future completes.
     */
    void applied(Position position, List<Outcome<R, E>> outcomes);

    /** This member is the leader and has applied all entries of earlier terms. */
    void leading(long term);

    /** This member is not, or is no longer, the leader. */
    void following(long term, @Nullable PeerId leader);

    /** A snapshot install has replaced the content: all state derived from the old content is invalid. */
    void replaced();

    /** This replica has stopped because of the given failure. */
    void failed(Throwable cause);
}
