package io.tidemark.raft;

/** A group's data on this node is corrupt or lost. The replica isn't started, and its data is left untouched. */
public final class DamagedGroupException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public DamagedGroupException(String message) {
        super(message);
    }
}
