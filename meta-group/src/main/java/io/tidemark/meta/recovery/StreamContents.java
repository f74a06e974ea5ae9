package io.tidemark.meta.recovery;

import io.tidemark.meta.recovery.proto.RecoveryProto;
import io.tidemark.raft.ReplicatedStateMachine;
import io.tidemark.storage.Reads;

/** Reads the content of stream groups, whose format this module doesn't know. Thread-safe. */
public interface StreamContents {
    /** A new state machine for a stream group. */
    ReplicatedStateMachine<?, ?, ?> machine();

    /**
     * Adds the content's streams and its highest meta revision to the report.
     *
     * @param knownRevision streams with a later meta revision include their applied config
     */
    void describe(Reads content, long knownRevision, RecoveryProto.Replica.Builder report);
}
