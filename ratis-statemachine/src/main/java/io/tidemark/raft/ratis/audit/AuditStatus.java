package io.tidemark.raft.ratis.audit;

/**
 * What the audit knows of one replica. Counters begin when the replica starts.
 *
 * @param checksumIndex the last entry in {@code checksum}; -1 until a comparison has begun
 * @param checksumsCompared how often this replica, as the leader, has compared a follower's running checksum with its own
 * @param checksumsDiffered how often they weren't the same
 * @param comparedIndex of the comparison that {@code agreement} comes from; -1 if there was none
 * @param scrubs complete passes over the replica's content
 * @param damage what the scrub has found and couldn't repair; empty if nothing
 */
public record AuditStatus(
        long checksumIndex,
        int checksum,
        long checksumsCompared,
        long checksumsDiffered,
        long comparedIndex,
        Agreement agreement,
        long scrubs,
        long scrubbedBytes,
        long repairedRows,
        String damage) {
    /** How a replica's content stands to the others'. */
    public enum Agreement {
        /** Not compared since its start or its last install, or the group's only replica. */
        UNKNOWN,
        /** A majority holds the same. */
        AGREED,
        /** A majority holds something else. The replica stops and is refilled. */
        OUTVOTED,
        /** It has never stored a message, and a minority has. It is refilled as soon as the group can do without it. */
        EMPTY,
        /** It is one of that minority. */
        OTHERS_EMPTY,
        /** The replicas differ, and any of them may hold acknowledged messages that the others lack. All are kept. */
        UNDECIDED;

        boolean isTrouble() {
            return this != UNKNOWN && this != AGREED;
        }

        boolean hasLost() {
            return this == OUTVOTED || this == EMPTY;
        }
    }
}
