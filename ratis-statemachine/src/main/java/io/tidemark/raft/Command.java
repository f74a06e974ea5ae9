package io.tidemark.raft;

import io.tidemark.storage.Bytes;

/** A change proposed to a group: an object where it was proposed, bytes in the log. */
public interface Command {
    /** What stands in the log. The same value gives the same bytes; called once, on the proposing node. */
    Bytes encode();

    /** Whose command it is, where several share a group. Those of one owner keep their order; owners take turns. */
    default int owner() {
        return 0;
    }

    /** This command as a cluster of that {@linkplain FeatureLevels feature level} applies it; of the same class. */
    default Command atLevel(int level) {
        return this;
    }

    /** {@link #atLevel} with the command's own type: what a group puts into its log. */
    @SuppressWarnings("unchecked") // By the contract of atLevel.
    static <C extends Command> C stamped(C command, int level) {
        return (C) command.atLevel(level);
    }
}
