package io.tidemark.raft.ratis.audit;

/**
 * The audit status of one replica. The counters start at zero when the replica starts.
 *
 * @param checksumIndex the last entry covered by {@code checksum}; -1 until a comparison has begun
 * @param checksumsCompared how often this replica, as the leader, has compared a follower's running checksum with its
 *     own
 * @param checksumsDiffered how many of those comparisons found a mismatch
 * @param comparedIndex the index of the comparison that produced {@code agreement}; -1 if there was none
 * @param scrubs the number of complete passes over the replica's content
 * @param damage the corruption that the scrub found and couldn't repair; empty if none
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
    /** How a replica's content compares with that of the other replicas. */
    public enum Agreement {
        /**
         * The replica hasn't been compared since its start or last snapshot install, or is the group's only replica.
         */
        UNKNOWN,
        /** A majority has the same content. */
        AGREED,
        /** A majority has different content. The replica stops and is rebuilt from a snapshot. */
        OUTVOTED,
        /**
         * The replica has never stored a message, but a minority has. It is rebuilt as soon as the group can spare it.
         */
        EMPTY,
        /** The replica belongs to the minority that has stored messages, while the others are empty. */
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
