package io.tidemark.raft;

import io.tidemark.storage.Bytes;

/** A change proposed to a group: an object on the proposing node, and bytes in the log. */
public interface Command {
    /** The bytes for the log. Equal commands encode to the same bytes. Called once, on the proposing node. */
    Bytes encode();

    /**
     * The command's owner, if several owners share a group. Commands of one owner keep their order; owners are served
     * round-robin.
     */
    default int owner() {
        return 0;
    }

    /**
     * This command in the form that a cluster at the given {@linkplain FeatureLevels feature level} applies. The result
     * must have the same class.
     */
    default Command atLevel(int level) {
        return this;
    }

    /** A typed variant of {@link #atLevel}; a group appends the result to its log. */
    @SuppressWarnings("unchecked") // By the contract of atLevel.
    static <C extends Command> C stamped(C command, int level) {
        return (C) command.atLevel(level);
    }
}
