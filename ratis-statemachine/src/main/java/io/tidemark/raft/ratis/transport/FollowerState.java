package io.tidemark.raft.ratis.transport;

/** A leader's replication state for one follower. Heartbeats are sent in every state. */
enum FollowerState {
    /** The follower hasn't answered since the start or since the last failure. It gets no entries. */
    PROBE,
    /** The follower gets entries, with several requests in flight. */
    REPLICATE,
    /** The follower needs entries that the log doesn't hold. It is told to install a snapshot, and gets no entries. */
    SNAPSHOT;

    enum Event {
        /** The follower has answered entries or a heartbeat. */
        ANSWERED,
        REQUEST_FAILED,
        SNAPSHOT_NEEDED,
        NO_SNAPSHOT_NEEDED
    }

    /** The state that follows the event. */
    FollowerState after(Event event) {
        return switch (event) {
            case ANSWERED -> this == PROBE ? REPLICATE : this;
            case REQUEST_FAILED -> PROBE;
            case SNAPSHOT_NEEDED -> this == REPLICATE ? SNAPSHOT : this;
            case NO_SNAPSHOT_NEEDED -> this == SNAPSHOT ? REPLICATE : this;
        };
    }
}
