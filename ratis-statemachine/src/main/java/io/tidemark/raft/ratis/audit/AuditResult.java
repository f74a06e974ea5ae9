package io.tidemark.raft.ratis.audit;

import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.proto.ContentReport;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Decides which replicas' content is authoritative: a pure function of the voters' reports for one index.
 *
 * <ol>
 *   <li>Replicas that have never stored a message, even a majority, lose to those that have, provided that the latter
 *       all agree.
 *   <li>Otherwise the majority wins, unless another replica may hold messages that the majority lacks. Earlier builds
 *       could start a majority without the stream's messages, and that majority may have stored other messages since.
 *       Once a replica has seen all voters agree, this case is ruled out, and the replica is protected only if the
 *       stream is empty or stopped on the majority.
 *   <li>Otherwise there is no winner.
 * </ol>
 *
 * @param winners the voters that hold the authoritative content; empty if there is no winner, or none yet
 * @param isMajority whether the winners are a majority of the voters
 * @param differ whether any two reports differ
 */
record AuditResult(Set<PeerId> winners, boolean isMajority, boolean differ) {
    /** @param reports of voters only; some may be missing */
    static AuditResult of(Map<PeerId, ContentReport> reports, int voters) {
        Collection<Set<PeerId>> camps = reports.keySet().stream()
                .collect(Collectors.groupingBy(
                        peer -> report(reports, peer).getDigestsMap(),
                        Collectors.<PeerId, Set<PeerId>>toCollection(TreeSet::new)))
                .values();
        boolean differ = camps.size() > 1;
        for (Set<PeerId> camp : camps) {
            ContentReport majority = report(reports, camp.iterator().next());
            if (2 * camp.size() > voters && reports.values().stream().noneMatch(one -> objects(one, majority))) {
                return new AuditResult(camp, true, differ);
            }
        }
        List<Set<PeerId>> filled = camps.stream()
                .filter(camp -> hasStored(report(reports, camp.iterator().next())))
                .toList();
        boolean isDecided = reports.size() == voters && filled.size() == 1;
        return new AuditResult(isDecided ? filled.get(0) : Set.of(), false, differ);
    }

    private static ContentReport report(Map<PeerId, ContentReport> reports, PeerId peer) {
        return Objects.requireNonNull(reports.get(peer));
    }

    private static boolean hasStored(ContentReport report) {
        return report.getStreamsMap().values().stream().anyMatch(stream -> stream.getLastSequence() > 0);
    }

    /** Whether the replica must not be overwritten with the majority's content. */
    private static boolean objects(ContentReport replica, ContentReport majority) {
        return replica.getStreamsMap().entrySet().stream().anyMatch(entry -> {
            ContentReport.Stream own = entry.getValue();
            ContentReport.Stream theirs =
                    majority.getStreamsOrDefault(entry.getKey(), ContentReport.Stream.getDefaultInstance());
            return (theirs.getLastSequence() == 0 && own.getLastSequence() > 0)
                    || (theirs.getStopped() && !own.getStopped())
                    || (!replica.getWasUnanimous() && mayHoldMore(own, theirs));
        });
    }

    private static boolean mayHoldMore(ContentReport.Stream own, ContentReport.Stream theirs) {
        return own.getLastSequence() > theirs.getLastSequence()
                || own.getMessages() > theirs.getMessages()
                || (own.getMessages() > 0 && own.getOldestTimeNanos() < theirs.getOldestTimeNanos());
    }
}
