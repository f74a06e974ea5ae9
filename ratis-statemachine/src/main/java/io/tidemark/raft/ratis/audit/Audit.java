package io.tidemark.raft.ratis.audit;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ReplicaExtent;
import io.tidemark.raft.SnapshotTransport;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.ratis.proto.AuditAnswer;
import io.tidemark.raft.ratis.proto.AuditAnswers;
import io.tidemark.raft.ratis.proto.AuditQuestion;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Reads;
import io.tidemark.storage.Store;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import io.tidemark.storage.runtime.DaemonThreads;
import io.tidemark.storage.runtime.MemoryErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the audits (content comparison and scrub) of all replicas on one node, and owns their threads. Thread-safe. */
public final class Audit implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Audit.class);
    private static final long SCRUB_BYTES_PER_SECOND = 8 << 20;
    private static final int COMPARISONS_PER_POLL = 16;
    private static final long CLOSE_SECONDS = 5;

    /** The number of poll intervals for which one call of {@link #beforeEmptying} keeps asking. */
    private static final int WHOLE_COPY_POLLS = 3;

    private static final long WHOLE_COPY_PAUSE_MILLIS = 50;

    private final PeerId self;
    private final Store store;
    private final List<Table> tables;
    private final AuditClient peers;
    private final RowRepair repair;
    private final Evidence evidence;
    private final Map<GroupId, ReplicaAudit> replicas = new ConcurrentHashMap<>();
    private final Map<GroupId, Long> readTickets = new ConcurrentHashMap<>();
    private final BlockingQueue<ReplicaAudit> undigested = new LinkedBlockingQueue<>();
    private final Semaphore urgentScrubs = new Semaphore(0);
    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.numbered("raft-audit"));
    private volatile AuditSchedule schedule = AuditSchedule.DEFAULT;

    /**
     * @param directory for evidence; created on demand
     * @param featureLevel the cluster's feature level
     */
    public Audit(
            PeerId self,
            Store store,
            List<Table> tables,
            Path directory,
            Supplier<SnapshotTransport> transfer,
            IntSupplier featureLevel) {
        this.self = self;
        this.store = store;
        this.tables = tables;
        peers = new AuditClient(transfer, featureLevel);
        repair = new RowRepair(tables, store, peers);
        evidence = new Evidence(directory, tables);
    }

    public void start() {
        repeat(this::poll);
        repeat(this::digest);
        repeat(this::scrub);
    }

    /** Takes effect after the next poll. */
    public void reschedule(AuditSchedule next) {
        schedule = next;
    }

    /** The replica is audited from now on, until it is {@linkplain #remove removed}. */
    public ReplicaAudit add(Replica replica) {
        ReplicaAudit added = new ReplicaAudit(this, replica, new Scrub(replica, tables, repair, this::schedule));
        of(replica.id()).ifPresent(this::remove);
        replicas.put(replica.id(), added);
        return added;
    }

    public void remove(ReplicaAudit audit) {
        replicas.remove(audit.replica().id(), audit);
        audit.close();
    }

    public Optional<ReplicaAudit> of(GroupId id) {
        return Optional.ofNullable(replicas.get(id));
    }

    /** Answers another node's audit request. May block on disk I/O. */
    public AuditAnswers answer(List<AuditQuestion> questions) {
        AuditAnswers.Builder answers = AuditAnswers.newBuilder();
        for (AuditQuestion question : questions) {
            Optional<ReplicaAudit> asked = of(GroupId.parse(question.getGroup()));
            AuditAnswer.Builder answer =
                    asked.map(replica -> replica.answer(question)).orElseGet(AuditAnswer::newBuilder);
            if (question.hasRow()) {
                try {
                    repair.give(question.getGroup(), question.getRow()).ifPresent(answer::setRow);
                } catch (CorruptException e) {
                    asked.ifPresent(replica -> replica.suspect(e));
                }
            }
            answers.addAnswers(answer);
        }
        return answers.build();
    }

    /**
     * Must be called before a corrupt replica is wiped. The replica may hold the only intact copy of a row, so another
     * replica must first read and repair all of its own content. That other replica must not be empty for a stream in
     * which this one has stored messages, a state that an earlier build may have caused. The replica's rows are then
     * added to the evidence. Blocks for up to several seconds.
     *
     * @param extents reads the stream extents of a content
     * @throws UnavailableException if no other replica is known to be intact yet
     */
    public void beforeEmptying(GroupId id, Function<Reads, Map<Integer, ReplicaExtent>> extents)
            throws IOException, InterruptedException {
        GroupStore content = store.find(id.toString()).orElse(null);
        if (content == null) {
            return;
        }
        try (View view = content.view()) {
            if (peers.understand()) {
                checkNothingIsLost(id, readable(id, view, extents), wholeElsewhere(id));
            }
            evidence.keepRows(id, view);
        }
        forgetReadTicket(id);
    }

    private static Map<Integer, ReplicaExtent> readable(
            GroupId id, View content, Function<Reads, Map<Integer, ReplicaExtent>> extents) {
        try {
            return extents.apply(content);
        } catch (CorruptException e) {
            LOG.warn("can't read the sequences of a damaged replica group={} cause={}", id, e.getMessage());
            return Map.of();
        }
    }

    private void checkNothingIsLost(GroupId id, Map<Integer, ReplicaExtent> own, AuditAnswer whole) throws IOException {
        for (Map.Entry<Integer, Long> theirs : whole.getLastSequencesMap().entrySet()) {
            ReplicaExtent held = own.get(theirs.getKey());
            if (held != null && held.lastSequence() > theirs.getValue()) {
                String text = "it holds stream number %d up to sequence %d, and another replica only up to %d"
                        .formatted(theirs.getKey(), held.lastSequence(), theirs.getValue());
                evidence.reportOnce(id, whole.getAppliedIndex(), self + ": " + text);
                if (theirs.getValue() == 0) {
                    throw kept(id, ": " + text);
                }
            }
        }
    }

    private static UnavailableException kept(GroupId id, String why) {
        return new UnavailableException(
                UnavailableException.Reason.UNREACHABLE, "the damaged replica of group " + id + " is kept" + why);
    }

    private AuditAnswer wholeElsewhere(GroupId id) throws InterruptedException {
        AuditQuestion question = AuditQuestion.newBuilder()
                .setGroup(id.toString())
                .setReadTicket(readTicket(id))
                .build();
        long deadlineNanos =
                System.nanoTime() + WHOLE_COPY_POLLS * schedule.poll().toNanos();
        do {
            Map<PeerId, List<AuditQuestion>> questions =
                    peers.reachable().stream().collect(Collectors.toMap(peer -> peer, peer -> List.of(question)));
            Optional<AuditAnswer> whole = peers.ask(questions).values().stream()
                    .flatMap(List::stream)
                    .filter(AuditAnswer::getWhole)
                    .findFirst();
            if (whole.isPresent()) {
                return whole.get();
            }
            TimeUnit.MILLISECONDS.sleep(WHOLE_COPY_PAUSE_MILLIS);
        } while (System.nanoTime() - deadlineNanos < 0);
        throw kept(id, " until another one has read all of its content");
    }

    /** Sends one request to each other node, with the questions of all replicas. */
    private void poll() throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(schedule.poll().toNanos());
        List<PeerId> reachable = replicas.isEmpty() ? List.of() : peers.reachable();
        if (reachable.isEmpty()) {
            return;
        }
        Map<PeerId, List<AuditQuestion>> questions = new HashMap<>();
        Map<PeerId, List<ReplicaAudit>> askers = new HashMap<>();
        Map<ReplicaAudit, Map<PeerId, AuditAnswer>> answers = new HashMap<>();
        for (ReplicaAudit replica : replicas.values()) {
            answers.put(replica, new HashMap<>());
            replica.questions().forEach((peer, question) -> {
                if (reachable.contains(peer)) {
                    questions.computeIfAbsent(peer, unused -> new ArrayList<>()).add(question);
                    askers.computeIfAbsent(peer, unused -> new ArrayList<>()).add(replica);
                }
            });
        }
        peers.ask(questions).forEach((peer, given) -> {
            List<ReplicaAudit> asking = askers.getOrDefault(peer, List.of());
            for (int i = 0; i < asking.size(); i++) {
                answers.computeIfAbsent(asking.get(i), unused -> new HashMap<>())
                        .put(peer, given.get(i));
            }
        });
        review(answers);
    }

    private void review(Map<ReplicaAudit, Map<PeerId, AuditAnswer>> answers) {
        // A view that is waiting to be digested keeps deleted rows on disk.
        int allowed = replicas.values().stream().anyMatch(ReplicaAudit::isDigesting) ? 0 : COMPARISONS_PER_POLL;
        for (Map.Entry<ReplicaAudit, Map<PeerId, AuditAnswer>> entry : answers.entrySet()) {
            ReplicaAudit replica = entry.getKey();
            if (isCurrent(replica)) {
                replica.review(entry.getValue());
                if (replica.needsComparison(entry.getValue()) && allowed-- > 0) {
                    replica.beginComparison();
                }
            }
        }
    }

    private void digest() throws InterruptedException {
        ReplicaAudit replica = undigested.take();
        try {
            replica.digest();
        } catch (RuntimeException e) {
            failed(replica, "comparison", e);
        }
    }

    /** Runs one step of an urgent scrub, or else of the most overdue one. */
    private void scrub() throws InterruptedException {
        long nowNanos = System.nanoTime();
        ReplicaAudit next = replicas.values().stream()
                .filter(replica -> !replica.hasGivenUp())
                .filter(replica -> replica.scrub().isUrgent() || replica.scrub().overdueNanos(nowNanos) >= 0)
                .max(Comparator.comparing(
                                (ReplicaAudit replica) -> replica.scrub().isUrgent())
                        .thenComparingLong(replica -> replica.scrub().overdueNanos(nowNanos)))
                .orElse(null);
        long pauseNanos = schedule.poll().toNanos();
        if (next != null) {
            try {
                pauseNanos = TimeUnit.SECONDS.toNanos(next.scrub().step()) / SCRUB_BYTES_PER_SECOND;
            } catch (IOException | RuntimeException e) {
                next.scrub().abandon();
                failed(next, "scrub", e);
            }
        }
        if (urgentScrubs.tryAcquire(pauseNanos, TimeUnit.NANOSECONDS)) {
            urgentScrubs.drainPermits();
        }
    }

    /** Failures of a replica that was stopped in the meantime aren't logged: its content is no longer readable. */
    private void failed(ReplicaAudit replica, String what, Exception cause) {
        if (isCurrent(replica) && !threads.isShutdown()) {
            LOG.warn(
                    "the {} has failed, and is repeated group={}",
                    what,
                    replica.replica().id(),
                    cause);
        }
    }

    private boolean isCurrent(ReplicaAudit replica) {
        return replicas.get(replica.replica().id()) == replica;
    }

    private interface Step {
        void run() throws InterruptedException;
    }

    private void repeat(Step step) {
        threads.execute(() -> {
            while (!threads.isShutdown()) {
                try {
                    step.run();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return;
                } catch (RuntimeException | Error e) {
                    MemoryErrors.report(e);
                    LOG.error("an audit step failed, the audit continues", e);
                }
            }
        });
    }

    @Override
    public void close() {
        threads.shutdownNow();
        try {
            if (!threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the audit hasn't stopped {} s after it was closed", CLOSE_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        replicas.values().forEach(this::remove);
    }

    /**
     * The ticket that identifies the verification scrub that other replicas run before one rebuild of this node's
     * replica.
     */
    long readTicket(GroupId id) {
        return readTickets.computeIfAbsent(
                id, unused -> ThreadLocalRandom.current().nextLong());
    }

    void forgetReadTicket(GroupId id) {
        readTickets.remove(id);
    }

    void digestSoon(ReplicaAudit replica) {
        undigested.add(replica);
    }

    void scrubSoon() {
        urgentScrubs.release();
    }

    PeerId self() {
        return self;
    }

    List<Table> tables() {
        return tables;
    }

    AuditClient peers() {
        return peers;
    }

    Evidence evidence() {
        return evidence;
    }

    AuditSchedule schedule() {
        return schedule;
    }
}
