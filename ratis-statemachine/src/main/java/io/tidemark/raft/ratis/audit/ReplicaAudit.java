package io.tidemark.raft.ratis.audit;

import io.tidemark.raft.Leadership;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.audit.AuditStatus.Agreement;
import io.tidemark.raft.ratis.audit.Comparison.Finding;
import io.tidemark.raft.ratis.proto.AuditAnswer;
import io.tidemark.raft.ratis.proto.AuditQuestion;
import io.tidemark.raft.ratis.proto.ContentReport;
import io.tidemark.raft.ratis.proto.RunningSum;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.View;
import io.tidemark.storage.WriteBatch;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The audit of one replica: answers the other replicas' questions and acts on their answers. */
public final class ReplicaAudit {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaAudit.class);

    /** Lets two replicas that find corruption at the same time learn of each other before either stops. */
    private static final int POLLS_BEFORE_GIVING_UP = 2;

    /**
     * The maximum number of polls for which a follower that hasn't applied the last comparison's entry delays the next
     * comparison.
     */
    private static final int POLLS_FOR_A_FOLLOWER = 60;

    private final Audit audit;
    private final Replica replica;
    private final RunningChecksum checksum = new RunningChecksum();
    private final Comparison comparison;
    private final Scrub scrub;
    private final AtomicLong checksumsCompared = new AtomicLong();
    private final AtomicLong checksumsDiffered = new AtomicLong();

    /** The last known voters; a member that is down reports none. */
    private volatile Set<PeerId> voters = Set.of();

    /** When a comparison was last in progress; initially, when the replica started. */
    private volatile long comparedAtNanos = System.nanoTime();

    private volatile boolean hasGivenUp;

    // Used by the polling thread.
    private int dispensablePolls;
    private int pollsWaited;
    private long mismatchSinceIndex = -1;

    ReplicaAudit(Audit audit, Replica replica, Scrub scrub) {
        this.audit = audit;
        this.replica = replica;
        this.scrub = scrub;
        comparison = new Comparison(audit.self());
    }

    /** Called on the apply thread after the changes of an entry with commands are written. */
    public void applied(long index, WriteBatch changes) {
        checksum.add(index, changes);
    }

    /** Called on the apply thread after an entry without commands is applied, and before any later entry. */
    public void compareAt(long index) {
        comparedAtNanos = System.nanoTime();
        checksum.restart(index);
        comparison.begin(new Comparison.Pinned(index, replica.store().view()));
        audit.digestSoon(this);
    }

    /** Called between two entries, after a snapshot install has replaced the content. */
    public void replaced() {
        checksum.clear();
        comparison.forget();
    }

    /**
     * Reports corruption that a reader has found, and starts an urgent scrub to locate it. Callable from any thread.
     *
     * @return whether other replicas can help. If so, the audit repairs the replica or stops it for a rebuild
     */
    public boolean suspect(Throwable cause) {
        scrub.suspect(cause);
        audit.scrubSoon();
        return audit.peers().understand() && voters().size() > 1;
    }

    /** Whether the content is known to be wrong and therefore must not be used as a snapshot for other replicas. */
    public boolean hasLost() {
        return comparison.agreement().hasLost();
    }

    /** A problem to report to operators; empty if there is none. */
    public Optional<String> trouble() {
        Agreement agreement = comparison.agreement();
        if (agreement.hasLost()) {
            return Optional.of("differs from the other replicas, and has to be refilled");
        }
        if (agreement == Agreement.UNDECIDED) {
            return Optional.of("differs from other replicas, and it can't be decided which one is right");
        }
        return scrub.damage().isEmpty() ? Optional.empty() : Optional.of("has damaged rows");
    }

    public AuditStatus status() {
        Optional<RunningSum> sum = checksum.latest();
        Optional<Finding> finding = comparison.finding();
        return new AuditStatus(
                sum.map(RunningSum::getIndex).orElse(-1L),
                sum.map(RunningSum::getSum).orElse(0),
                checksumsCompared.get(),
                checksumsDiffered.get(),
                finding.map(Finding::index).orElse(-1L),
                comparison.shown(),
                scrub.passes(),
                scrub.readBytes(),
                scrub.repairedRows(),
                scrub.damage());
    }

    Replica replica() {
        return replica;
    }

    Scrub scrub() {
        return scrub;
    }

    boolean hasGivenUp() {
        return hasGivenUp;
    }

    boolean isDigesting() {
        return comparison.isDigesting();
    }

    void close() {
        comparison.close();
    }

    private Set<PeerId> voters() {
        Set<PeerId> now = replica.voters();
        if (!now.isEmpty()) {
            voters = now;
        }
        return voters;
    }

    /** Computes the report for the latest comparison, unless that is already done. Slow. */
    void digest() throws InterruptedException {
        Comparison.Pinned pinned = comparison.take().orElse(null);
        if (pinned == null) {
            return;
        }
        ContentReport.Builder report = null;
        try (View content = pinned.view()) {
            report = ContentDigest.of(content, audit.tables(), replica.extents(content));
        } catch (CorruptException e) {
            suspect(e);
        } finally {
            comparison.digested(pinned.index(), report);
        }
    }

    AuditAnswer.Builder answer(AuditQuestion question) {
        boolean isRunning = !hasGivenUp && replica.leadership().role() != Leadership.Role.DOWN;
        AuditAnswer.Builder answer = AuditAnswer.newBuilder()
                .setRunning(isRunning)
                .setAppliedIndex(replica.appliedIndex())
                .setWantsComparison(comparison.agreement() == Agreement.UNKNOWN)
                .setDigesting(comparison.isDigesting())
                .setAwaitsRefill(awaitsRefill());
        checksum.latest().ifPresent(answer::setSum);
        if (question.hasReportIndex()) {
            comparison
                    .own()
                    .filter(report -> report.getIndex() == question.getReportIndex())
                    .ifPresent(answer::setReport);
        }
        if (question.hasReadTicket() && isRunning && !hasLost() && voters().contains(audit.self())) {
            answer.setWhole(scrub.isWhole(question.getReadTicket()));
            audit.scrubSoon();
        }
        if (answer.getWhole()) {
            try (View content = replica.store().view()) {
                replica.extents(content)
                        .forEach((number, held) -> answer.putLastSequences(number, held.lastSequence()));
            } catch (CorruptException e) {
                suspect(e);
                answer.setWhole(false);
            }
        }
        return answer;
    }

    /** The questions to send to the other voters now. */
    Map<PeerId, AuditQuestion> questions() {
        Map<PeerId, AuditQuestion> questions = new HashMap<>();
        boolean awaitsRefill = awaitsRefill();
        boolean asksAll = awaitsRefill || replica.leadership().isLeader();
        if (!awaitsRefill && !hasGivenUp) {
            audit.forgetReadTicket(replica.id());
        }
        for (PeerId voter : voters()) {
            Optional<Long> missing = comparison.missingFrom(voter);
            if (!voter.equals(audit.self()) && (asksAll || missing.isPresent())) {
                AuditQuestion.Builder question =
                        AuditQuestion.newBuilder().setGroup(replica.id().toString());
                missing.ifPresent(question::setReportIndex);
                if (awaitsRefill) {
                    question.setReadTicket(audit.readTicket(replica.id()));
                }
                questions.put(voter, question.build());
            }
        }
        return questions;
    }

    /** Acts on the answers to {@link #questions}. */
    void review(Map<PeerId, AuditAnswer> answers) {
        comparison.collect(answers, voters).ifPresent(this::found);
        if (hasGivenUp) {
            return;
        }
        if (comparison.agreement() == Agreement.EMPTY && replica.leadership().isLeader()) {
            comparison.finding().stream()
                    .flatMap(finding -> finding.result().winners().stream())
                    .filter(answers::containsKey)
                    .findFirst()
                    .ifPresent(replica::transferLeadership);
        }
        dispensablePolls = awaitsRefill() && isDispensable(answers) ? dispensablePolls + 1 : 0;
        if (dispensablePolls >= POLLS_BEFORE_GIVING_UP) {
            String reason = hasLost()
                    ? "it is empty, and other replicas hold messages"
                    : "its content can't be read: " + scrub.damage();
            if (comparison.agreement() == Agreement.UNKNOWN) {
                keepReport(Math.max(0, replica.appliedIndex()), "not compared with the others, and " + reason);
            }
            giveUp(reason);
        }
    }

    private void found(Finding finding) {
        if (!finding.agreement().isTrouble()) {
            LOG.debug("replicas agree group={} name={} index={}", replica.id(), replica.name(), finding.index());
            return;
        }
        String description = Evidence.describe(finding.reports());
        String evidence = keepReport(finding.index(), description);
        String headline = switch (finding.agreement()) {
            case OUTVOTED -> "this replica differs from the majority, and is refilled";
            case EMPTY -> "this replica is empty while another one holds messages, and is refilled";
            case OTHERS_EMPTY -> "other replicas are empty, and are refilled from this one";
            default -> "replicas differ, and it can't be decided which one is right: all are kept";
        };
        LOG.error(
                "{} group={} name={} index={} evidence={}: {}",
                headline,
                replica.id(),
                replica.name(),
                finding.index(),
                evidence,
                description);
        if (finding.agreement() == Agreement.OUTVOTED) {
            giveUp("it differs from the majority at index " + finding.index());
        }
    }

    /**
     * Saves the report and returns its location for the log message. Never throws on I/O errors: a wrong replica must
     * stop even if its disk rejects writes.
     */
    private String keepReport(long index, String text) {
        try {
            return audit.evidence()
                    .report(replica.id(), index, replica.name() + " on " + audit.self() + ": " + text)
                    .toString();
        } catch (IOException e) {
            LOG.error("evidence can't be kept group={} name={}", replica.id(), replica.name(), e);
            return "none";
        }
    }

    private void giveUp(String reason) {
        hasGivenUp = true;
        replica.giveUp(reason);
    }

    /**
     * Whether the replica needs a rebuild. A corrupt replica is kept as long as it may be the one with the right
     * content.
     */
    private boolean awaitsRefill() {
        Agreement agreement = comparison.agreement();
        return agreement.hasLost() || (!scrub.damage().isEmpty() && !agreement.isTrouble());
    }

    /**
     * Whether the group can spare this replica. Only one replica is rebuilt at a time, and only if all others are
     * running and form a majority, and one of them has just verified all its content.
     */
    private boolean isDispensable(Map<PeerId, AuditAnswer> answers) {
        return voters.size() > 2
                && voters.stream().allMatch(voter -> voter.equals(audit.self()) || answers.containsKey(voter))
                && answers.values().stream().allMatch(AuditAnswer::getRunning)
                && answers.values().stream().anyMatch(AuditAnswer::getWhole)
                && answers.entrySet().stream()
                        .noneMatch(other -> other.getValue().getAwaitsRefill()
                                && other.getKey().compareTo(audit.self()) < 0);
    }

    /**
     * On the leader: compares the running checksums in the answers, and returns whether a full content comparison is
     * due.
     */
    boolean needsComparison(Map<PeerId, AuditAnswer> answers) {
        if (hasGivenUp || answers.isEmpty() || !replica.leadership().isLeader()) {
            return false;
        }
        boolean hasMismatch = false;
        boolean isWanted = comparison.agreement() == Agreement.UNKNOWN;
        long lastIndex = checksum.latest().map(RunningSum::getSinceIndex).orElse(-1L);
        for (Map.Entry<PeerId, AuditAnswer> entry : answers.entrySet()) {
            AuditAnswer answer = entry.getValue();
            if (answer.getRunning()) {
                hasMismatch |= answer.hasSum() && differs(entry.getKey(), answer.getSum());
                isWanted |= answer.getWantsComparison() && answer.getAppliedIndex() >= lastIndex;
            }
        }
        AuditSchedule times = audit.schedule();
        boolean isDisputed = comparison.agreement().isTrouble();
        Duration rest =
                isWanted || (hasMismatch && !isDisputed) ? times.pause() : isDisputed ? times.retry() : times.round();
        if (isInFlight(answers, lastIndex)) {
            comparedAtNanos = System.nanoTime(); // A new comparison would discard reports that are still needed.
        }
        return System.nanoTime() - comparedAtNanos >= rest.toNanos();
    }

    private boolean isInFlight(Map<PeerId, AuditAnswer> answers, long index) {
        boolean isAnyBehind =
                answers.values().stream().anyMatch(answer -> answer.getRunning() && answer.getAppliedIndex() < index);
        return comparison.isDigesting()
                || answers.values().stream().anyMatch(AuditAnswer::getDigesting)
                || (isAnyBehind && ++pollsWaited <= POLLS_FOR_A_FOLLOWER);
    }

    void beginComparison() {
        comparedAtNanos = System.nanoTime();
        pollsWaited = 0;
        replica.beginComparison();
    }

    private boolean differs(PeerId follower, RunningSum sum) {
        Optional<Boolean> matches = checksum.matches(sum);
        matches.ifPresent(unused -> checksumsCompared.incrementAndGet());
        if (matches.orElse(true)) {
            return false;
        }
        checksumsDiffered.incrementAndGet();
        if (mismatchSinceIndex != sum.getSinceIndex()) {
            mismatchSinceIndex = sum.getSinceIndex();
            LOG.warn(
                    "a follower has applied other changes than its leader, whole contents are compared group={} name={} follower={} after={} up_to={}",
                    replica.id(),
                    replica.name(),
                    follower,
                    sum.getSinceIndex(),
                    sum.getIndex());
        }
        return true;
    }
}
