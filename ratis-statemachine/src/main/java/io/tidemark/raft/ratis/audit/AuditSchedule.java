package io.tidemark.raft.ratis.audit;

import java.time.Duration;

/**
 * When the audit does what.
 *
 * @param poll between two questions to another node
 * @param pause from a member's start to its first scrub and comparison, and the least time between two comparisons
 * @param retry until a comparison or a scrub that has found trouble is repeated
 * @param round until one that has found none is repeated
 */
public record AuditSchedule(Duration poll, Duration pause, Duration retry, Duration round) {
    public static final AuditSchedule DEFAULT =
            new AuditSchedule(Duration.ofSeconds(1), Duration.ofSeconds(10), Duration.ofMinutes(1), Duration.ofDays(1));
}
