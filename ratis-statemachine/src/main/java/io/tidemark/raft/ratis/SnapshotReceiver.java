package io.tidemark.raft.ratis;

import io.tidemark.raft.PeerId;
import io.tidemark.raft.ReplicaExtent;
import io.tidemark.raft.SnapshotTransport;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.raft.ratis.apply.GroupStateMachine;
import io.tidemark.raft.ratis.apply.GroupTasks;
import io.tidemark.raft.ratis.log.AppliedPosition;
import io.tidemark.raft.ratis.snapshot.SnapshotDiff;
import io.tidemark.raft.ratis.snapshot.SnapshotSenderClient;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.Reads;
import io.tidemark.storage.StagedRange;
import io.tidemark.storage.Store;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a group's content the same as another member's, asked for by a leader whose log no longer reaches back. It goes on
 * while leaders change. The old content stays valid until the switch. Of a member that holds something already, only what
 * differs is fetched; what a new member has got from one donor stays when it goes on with the next.
 */
final class SnapshotReceiver {
    private enum State {
        IDLE,
        FETCHING,
        SWITCHED,
        CANCELLED
    }

    /** What fetches of all groups use. */
    record Surroundings(
            PeerId self,
            Store store,
            List<Table> tables,
            Function<Reads, Map<Integer, ReplicaExtent>> holdings,
            Supplier<SnapshotTransport> transfer,
            Executor slow,
            GroupTasks tasks) {}

    /** A leader's; Ratis refuses all appends until it is answered. */
    private record Question(PeerId leader, CompletableFuture<TermIndex> answer) {}

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);
    private static final long RETRY_DELAY_MILLIS = 500;
    private static final long FORGOTTEN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RatisGroup<?, ?, ?> group;
    private final Surroundings around;

    // Guarded by this.
    private State state = State.IDLE;
    private @Nullable Question question;
    private @Nullable TermIndex installed;
    private long forgottenAtNanos;
    private @Nullable PeerId answered;

    /** The last entry that the new content has to hold at least. */
    private volatile long minIndex;

    /** A whole new content, as far as donors have given it. Used by the thread that fetches. */
    private @Nullable StagedRange whole;

    /** Some of the own content can't be read. Used by the thread that fetches. */
    private boolean isDamaged;

    SnapshotReceiver(RatisGroup<?, ?, ?> group, Surroundings around) {
        this.group = group;
        this.around = around;
    }

    /**
     * Begins, where nothing is under way.
     *
     * @param firstInLog the first entry that the leader's log still has
     * @return what the member then holds. It tries its donors until one has given that, or the leader is gone
     */
    synchronized CompletableFuture<TermIndex> ask(PeerId leader, long firstInLog) {
        fail("another question has come");
        Question next = new Question(leader, new CompletableFuture<>());
        if (state == State.CANCELLED) {
            next.answer().completeExceptionally(GroupStateMachine.stopped());
        } else if (state == State.SWITCHED) {
            answered = leader;
            forgottenAtNanos = System.nanoTime() + FORGOTTEN_AFTER_NANOS;
            next.answer()
                    .complete(
                            Objects.requireNonNull(installed)); // For a leader that is gone, and this one doesn't know.
        } else {
            question = next;
            minIndex = Math.max(0, firstInLog - 1);
            if (state == State.IDLE) {
                state = State.FETCHING;
                begin();
            }
        }
        return next.answer().thenApply(position -> position);
    }

    private void begin() {
        try {
            around.slow().execute(this::run);
        } catch (RejectedExecutionException e) {
            cancel("closing");
        }
    }

    /** A question of another leader's would never end: Ratis refuses all appends until it does. */
    synchronized void leaderIs(@Nullable PeerId current) {
        if (question != null && current != null && !current.equals(question.leader())) {
            fail("the leader is now " + current);
        }
        if (state == State.SWITCHED && current != null && !current.equals(answered)) {
            forgottenAtNanos = System.nanoTime(); // Only the leader that asked comes for the answer.
        }
    }

    private void fail(String reason) {
        if (question != null) {
            question.answer().completeExceptionally(new UnavailableException(Reason.NOT_LEADER, reason));
            question = null;
        }
    }

    synchronized void cancel(String reason) {
        boolean isRunning = state == State.FETCHING;
        if (state != State.SWITCHED) {
            state = State.CANCELLED;
        }
        fail(reason);
        if (!isRunning) {
            forgetWhole();
        }
    }

    private synchronized boolean isWanted() {
        return state == State.FETCHING;
    }

    /** Whether the content was switched a while ago, and Ratis hasn't taken notice. */
    synchronized boolean isForgotten() {
        return state == State.SWITCHED && System.nanoTime() - forgottenAtNanos >= 0;
    }

    private void run() {
        try {
            if (!tryDonors()) {
                tryAgainLater();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            cancel("interrupted");
        } catch (RuntimeException | Error e) {
            tryAgainLater(); // Ratis refuses all appends until it has an answer.
            throw e;
        } finally {
            if (!isWanted()) {
                forgetWhole();
            }
        }
    }

    private void tryAgainLater() {
        CompletableFuture.delayedExecutor(RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS)
                .execute(this::tryAgain);
    }

    /** A leader is never told that no snapshot is available: Ratis would go on without one. */
    private synchronized void tryAgain() {
        if (state != State.FETCHING) {
            forgetWhole(); // Cancelled meanwhile.
        } else if (question == null) {
            state = State.IDLE;
        } else {
            begin();
        }
    }

    private boolean tryDonors() throws InterruptedException {
        SnapshotTransport transfer = around.transfer().get();
        for (PeerId donor : donors(transfer)) {
            if (!isWanted()) {
                return true;
            }
            try (SnapshotSenderClient link = new SnapshotSenderClient(transfer, donor, group.id(), this::isWanted)) {
                long index = link.begin(minIndex);
                if (index < group.machine().applied().index()) {
                    throw new UnavailableException(Reason.NOT_HOSTED, "holds entries up to " + index + " only");
                }
                checkNothingIsLost(link);
                // What was committed before the member went away may still be applied while the rest is compared.
                while (!fetch(link, donor)) {
                    LOG.info("entries were applied during the snapshot transfer, retrying group={}", group.id());
                }
                return true;
            } catch (CorruptException e) {
                LOG.warn("own content can't be read, all of it is fetched group={} cause={}", group.id(), e.toString());
                isDamaged = true;
            } catch (ExecutionException | RuntimeException e) {
                LOG.warn("snapshot sender failed group={} donor={} cause={}", group.id(), donor, e.toString());
            }
        }
        return !isWanted();
    }

    /** An earlier build may have left the other replicas of a stream empty: then this one has the only copy. */
    private void checkNothingIsLost(SnapshotSenderClient link) {

        try (View view = group.store().view()) {
            Map<Integer, ReplicaExtent> own = around.holdings().apply(view);
            for (int stream : link.emptyStreams()) {
                ReplicaExtent held = own.get(stream);
                if (held != null && held.lastSequence() > 0) {
                    throw new UnavailableException(
                            Reason.NOT_HOSTED,
                            "this replica is kept: it holds stream number %d up to sequence %d, and the donor holds nothing of it"
                                    .formatted(stream, held.lastSequence()));
                }
            }
        } catch (CorruptException e) {
            LOG.warn("can't read the sequences of a damaged replica group={} cause={}", group.id(), e.getMessage());
        }
    }

    private List<PeerId> donors(SnapshotTransport transfer) {
        List<PeerId> donors = new ArrayList<>();
        synchronized (this) {
            if (question != null) {
                donors.add(question.leader());
            }
        }
        for (PeerId peer : transfer.reachable()) {
            if (!donors.contains(peer) && !peer.equals(around.self())) {
                donors.add(peer);
            }
        }
        return donors;
    }

    /** False where the content has changed meanwhile, and was left as it is. */
    private boolean fetch(SnapshotSenderClient link, PeerId donor) throws InterruptedException, ExecutionException {
        if (isDamaged || !AppliedPosition.isBegun(group.store())) {
            StagedRange target = whole == null ? around.store().stage(group.id().toString()) : whole;
            whole = target;
            new SnapshotDiff(link, around.tables(), target.batch(), target, false).run();
            return install(target, null, link, donor);
        }
        try (StagedRange changes = around.store().amend(group.id().toString())) {
            AppliedPosition base;
            try (View view = group.store().view()) {
                base = AppliedPosition.read(view);
                new SnapshotDiff(link, around.tables(), view, changes, true).run();
            }
            return install(changes, base, link, donor);
        }
    }

    /** @param base what the changes are for; null for a whole content */
    private boolean install(StagedRange range, @Nullable AppliedPosition base, SnapshotSenderClient link, PeerId donor)
            throws InterruptedException, ExecutionException {
        return around.tasks()
                .run(group.id(), () -> {
                    synchronized (this) {
                        if (state != State.FETCHING) {
                            return true;
                        }
                    }
                    AppliedPosition now;
                    try {
                        now = group.machine().install(range, base);
                    } catch (RuntimeException | Error e) {
                        group.failed(e);
                        throw e;
                    }
                    if (now == null) {
                        return false;
                    }
                    LOG.info(
                            "installed group={} donor={} index={} received_kb={}",
                            group.id(),
                            donor,
                            now.index(),
                            link.receivedBytes() >> 10);
                    switched(now.termIndex());
                    return true;
                })
                .get();
    }

    private synchronized void switched(TermIndex position) {
        state = State.SWITCHED;
        installed = position;
        forgottenAtNanos = System.nanoTime() + (question == null ? 0 : FORGOTTEN_AFTER_NANOS);
        if (question != null) {
            answered = question.leader();
            question.answer().complete(position);
            question = null;
        }
    }

    private void forgetWhole() {
        StagedRange last = whole;
        whole = null;
        if (last != null) {
            last.close();
        }
    }
}
