package io.tidemark.raft.ratis.audit;

import java.time.Duration;

/**
 * The audit's intervals.
 *
 * @param poll the interval between requests to another node
 * @param pause the delay from a member's start to its first scrub and comparison, and the minimum interval between
 *     comparisons
 * @param retry the delay before a comparison or scrub that found a problem is repeated
 * @param round the delay before a comparison or scrub that found no problem is repeated
 */
public record AuditSchedule(Duration poll, Duration pause, Duration retry, Duration round) {
    public static final AuditSchedule DEFAULT =
            new AuditSchedule(Duration.ofSeconds(1), Duration.ofSeconds(10), Duration.ofMinutes(1), Duration.ofDays(1));
}
