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
 * Fetches a snapshot from another member (the donor) and installs it, at the request of a leader whose log no longer
 * has the entries that this member needs. The transfer continues across leader changes, and the old content stays valid
 * until the switch. A member that already has content fetches only the differences. A new member keeps the data
 * received from one donor when it moves on to the next.
 */
final class SnapshotReceiver {
    private enum State {
        IDLE,
        FETCHING,
        SWITCHED,
        CANCELLED
    }

    /** The dependencies that the receivers of all groups share. */
    record Dependencies(
            PeerId self,
            Store store,
            List<Table> tables,
            Function<Reads, Map<Integer, ReplicaExtent>> extents,
            Supplier<SnapshotTransport> transfer,
            Executor slow,
            GroupTasks tasks) {}

    /** A leader's install request. Ratis rejects all appends until the request is answered. */
    private record InstallRequest(PeerId leader, CompletableFuture<TermIndex> answer) {}

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);
    private static final long RETRY_DELAY_MILLIS = 500;
    private static final long FORGOTTEN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RatisGroup<?, ?, ?> group;
    private final Dependencies dependencies;

    // Guarded by this.
    private State state = State.IDLE;
    private @Nullable InstallRequest installRequest;
    private @Nullable TermIndex installed;
    private long forgottenAtNanos;
    private @Nullable PeerId answered;

    /** The minimum index that the snapshot must include. */
    private volatile long minIndex;

    /** The part of a full snapshot that has been received so far. Used by the fetching thread. */
    private @Nullable StagedRange fullSnapshot;

    /** Whether part of the local content is unreadable. Used by the fetching thread. */
    private boolean isDamaged;

    SnapshotReceiver(RatisGroup<?, ?, ?> group, Dependencies dependencies) {
        this.group = group;
        this.dependencies = dependencies;
    }

    /**
     * Starts a transfer unless one is in progress. Donors are tried until one has delivered a snapshot or the leader is
     * gone.
     *
     * @param firstInLog the first index that the leader's log still has
     * @return the position of the installed snapshot
     */
    synchronized CompletableFuture<TermIndex> requestInstall(PeerId leader, long firstInLog) {
        fail("another question has come");
        InstallRequest next = new InstallRequest(leader, new CompletableFuture<>());
        if (state == State.CANCELLED) {
            next.answer().completeExceptionally(GroupStateMachine.stopped());
        } else if (state == State.SWITCHED) {
            answered = leader;
            forgottenAtNanos = System.nanoTime() + FORGOTTEN_AFTER_NANOS;
            next.answer().complete(Objects.requireNonNull(installed)); // Installed earlier, for a previous leader.
        } else {
            installRequest = next;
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
            dependencies.slow().execute(this::run);
        } catch (RejectedExecutionException e) {
            cancel("closing");
        }
    }

    /**
     * Fails the request of a previous leader. That request would never complete, and Ratis rejects all appends until it
     * does.
     */
    synchronized void leaderIs(@Nullable PeerId current) {
        if (installRequest != null && current != null && !current.equals(installRequest.leader())) {
            fail("the leader is now " + current);
        }
        if (state == State.SWITCHED && current != null && !current.equals(answered)) {
            forgottenAtNanos = System.nanoTime(); // Only the leader that made the request collects the answer.
        }
    }

    private void fail(String reason) {
        if (installRequest != null) {
            installRequest.answer().completeExceptionally(new UnavailableException(Reason.NOT_LEADER, reason));
            installRequest = null;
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

    /** Whether the snapshot was installed a while ago and Ratis still hasn't learned of it. */
    synchronized boolean isInstallUnreported() {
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

    /** A leader is never told that no snapshot is available, because Ratis would continue without one. */
    private synchronized void tryAgain() {
        if (state != State.FETCHING) {
            forgetWhole(); // Cancelled meanwhile.
        } else if (installRequest == null) {
            state = State.IDLE;
        } else {
            begin();
        }
    }

    private boolean tryDonors() throws InterruptedException {
        SnapshotTransport transfer = dependencies.transfer().get();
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
                // Entries committed before the member went offline may still be applied during the comparison.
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

    /** An earlier build may have left a stream's other replicas empty, in which case this replica has the only copy. */
    private void checkNothingIsLost(SnapshotSenderClient link) {

        try (View view = group.store().view()) {
            Map<Integer, ReplicaExtent> own = dependencies.extents().apply(view);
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
            if (installRequest != null) {
                donors.add(installRequest.leader());
            }
        }
        for (PeerId peer : transfer.reachable()) {
            if (!donors.contains(peer) && !peer.equals(dependencies.self())) {
                donors.add(peer);
            }
        }
        return donors;
    }

    /** Returns false, without installing, if the local content changed during the transfer. */
    private boolean fetch(SnapshotSenderClient link, PeerId donor) throws InterruptedException, ExecutionException {
        if (isDamaged || !AppliedPosition.isBegun(group.store())) {
            StagedRange target =
                    fullSnapshot == null ? dependencies.store().stage(group.id().toString()) : fullSnapshot;
            fullSnapshot = target;
            new SnapshotDiff(link, dependencies.tables(), target.batch(), target, false).run();
            return install(target, null, link, donor);
        }
        try (StagedRange changes = dependencies.store().stageChanges(group.id().toString())) {
            AppliedPosition base;
            try (View view = group.store().view()) {
                base = AppliedPosition.read(view);
                new SnapshotDiff(link, dependencies.tables(), view, changes, true).run();
            }
            return install(changes, base, link, donor);
        }
    }

    /** @param base the position that the changes are relative to; null for a full snapshot */
    private boolean install(StagedRange range, @Nullable AppliedPosition base, SnapshotSenderClient link, PeerId donor)
            throws InterruptedException, ExecutionException {
        return dependencies
                .tasks()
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
        forgottenAtNanos = System.nanoTime() + (installRequest == null ? 0 : FORGOTTEN_AFTER_NANOS);
        if (installRequest != null) {
            answered = installRequest.leader();
            installRequest.answer().complete(position);
            installRequest = null;
        }
    }

    private void forgetWhole() {
        StagedRange last = fullSnapshot;
        fullSnapshot = null;
        if (last != null) {
            last.close();
        }
    }
}
