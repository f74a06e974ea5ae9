package io.tidemark.cluster.seeded;

/** The invariants of a seeded run. docs/simulation.md says what each one means and when it is checked. */
enum Invariant {
    ONE_LEADER_PER_TERM,
    COMMITTED_ENTRIES_STAY,
    LEADER_HAS_COMMITTED_ENTRIES,
    ONE_VOTER_CHANGES_AT_A_TIME,
    EQUAL_CONTENT_AT_EQUAL_INDEX,
    SEQUENCE_HAS_ONE_MESSAGE,
    ACKED_MESSAGES_STAY,
    CONSUMERS_SKIP_NOTHING,
    LEADER_AFTER_CALM,
    REPLICAS_CATCH_UP,
    MOVES_END,
    NODES_START_AND_STOP,
    RECOVERY_FINISHES,
    LOST_NODES_STAY_OUT,
    /** Not about the product: a thread of the test has thrown. */
    HARNESS_WORKS
}
