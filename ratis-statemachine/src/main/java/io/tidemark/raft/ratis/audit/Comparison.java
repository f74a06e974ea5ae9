package io.tidemark.raft.ratis.audit;

import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.audit.AuditStatus.Agreement;
import io.tidemark.raft.ratis.proto.AuditAnswer;
import io.tidemark.raft.ratis.proto.ContentReport;
import io.tidemark.storage.View;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One replica's state in the latest full content comparison: the collected reports and the conclusion so far.
 * Thread-safe.
 */
final class Comparison {
    /** The content at the entry that started a comparison. The caller that takes it must close the view. */
    record Pinned(long index, View view) {}

    /** A new conclusion, with the reports that it is based on. */
    record Finding(long index, Agreement agreement, AuditResult result, Map<PeerId, ContentReport> reports) {}

    private static final long NONE = -1;

    private final PeerId self;
    private final Map<PeerId, ContentReport> reports = new TreeMap<>();
    private long index = NONE;
    private @Nullable Pinned waiting;
    private boolean isDigesting;
    private boolean wasUnanimous;
    private boolean hasHeardAll;
    private boolean isClosed;
    private @Nullable Finding finding;

    Comparison(PeerId self) {
        this.self = self;
    }

    /** Starts a comparison, replacing the previous one. */
    synchronized void begin(Pinned content) {
        drop();
        if (isClosed) {
            content.view().close();
            return;
        }
        index = content.index();
        waiting = content;
        isDigesting = true;
    }

    /** Discards all results, because the content was replaced. */
    synchronized void forget() {
        drop();
        finding = null;
        wasUnanimous = false;
        hasHeardAll = false;
    }

    synchronized void close() {
        isClosed = true;
        drop();
    }

    private void drop() {
        if (waiting != null) {
            waiting.view().close();
            waiting = null;
        }
        reports.clear();
        index = NONE;
        isDigesting = false;
    }

    /** Takes the content to digest; the caller must then call {@link #digested}. */
    synchronized Optional<Pinned> take() {
        Optional<Pinned> taken = Optional.ofNullable(waiting);
        waiting = null;
        return taken;
    }

    /** @param report null if the content couldn't be read */
    synchronized void digested(long at, ContentReport.@Nullable Builder report) {
        if (at == index) {
            isDigesting = false;
            if (report != null) {
                reports.put(
                        self, report.setIndex(at).setWasUnanimous(wasUnanimous).build());
            }
        }
    }

    synchronized boolean isDigesting() {
        return isDigesting;
    }

    synchronized Optional<ContentReport> own() {
        return Optional.ofNullable(reports.get(self));
    }

    /** The index of the report to request from the peer; empty if none is needed. */
    synchronized Optional<Long> missingFrom(PeerId peer) {
        return reports.containsKey(self) && !reports.containsKey(peer) ? Optional.of(index) : Optional.empty();
    }

    synchronized Optional<Finding> finding() {
        return Optional.ofNullable(finding);
    }

    synchronized Agreement agreement() {
        return finding == null ? Agreement.UNKNOWN : finding.agreement();
    }

    /**
     * The agreement shown to operators. AGREED is withheld until all voters have reported, because two replicas that an
     * earlier build left empty agree with each other.
     */
    synchronized Agreement shown() {
        return agreement() == Agreement.AGREED && !hasHeardAll ? Agreement.UNKNOWN : agreement();
    }

    /** Collects the reports from the answers. Returns the finding if the agreement has changed. */
    synchronized Optional<Finding> collect(Map<PeerId, AuditAnswer> answers, Set<PeerId> voters) {
        if (!reports.containsKey(self) || !voters.contains(self)) {
            return Optional.empty();
        }
        answers.forEach((peer, answer) -> {
            if (answer.hasReport() && answer.getReport().getIndex() == index) {
                reports.put(peer, answer.getReport());
            }
        });
        Map<PeerId, ContentReport> counted = new TreeMap<>(reports);
        counted.keySet().retainAll(voters);
        boolean isComplete = counted.size() == voters.size();
        // A report that is still expected may change the result.
        boolean isExpected = answers.entrySet().stream()
                .anyMatch(answer -> !counted.containsKey(answer.getKey())
                        && answer.getValue().getRunning()
                        && (answer.getValue().getDigesting()
                                || answer.getValue().getAppliedIndex() < index));
        AuditResult result = AuditResult.of(counted, voters.size());
        Agreement before = agreement();
        Agreement now = agreement(result);
        boolean isTooEarly = now == Agreement.UNDECIDED && isExpected;
        // The missing voter may be the one that holds the messages, or the one that decided the last comparison.
        boolean isStillDisputed = before.isTrouble() && !isComplete && now != Agreement.OUTVOTED;
        if (now == Agreement.UNKNOWN || isTooEarly || isStillDisputed) {
            return Optional.empty();
        }
        wasUnanimous = !now.isTrouble() && (wasUnanimous || (isComplete && !result.differ()));
        hasHeardAll |= isComplete;
        finding = new Finding(index, now, result, counted);
        return now == before ? Optional.empty() : Optional.of(finding);
    }

    private Agreement agreement(AuditResult result) {
        if (result.winners().isEmpty()) {
            return result.differ() ? Agreement.UNDECIDED : Agreement.UNKNOWN;
        }
        if (result.winners().contains(self)) {
            return result.isMajority() ? Agreement.AGREED : Agreement.OTHERS_EMPTY;
        }
        return result.isMajority() ? Agreement.OUTVOTED : Agreement.EMPTY;
    }
}
