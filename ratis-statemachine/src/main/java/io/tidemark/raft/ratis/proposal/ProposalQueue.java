package io.tidemark.raft.ratis.proposal;

import io.tidemark.raft.Command;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.raft.ratis.apply.Fragments;
import io.tidemark.raft.ratis.apply.ProposedEntry;
import io.tidemark.raft.ratis.apply.ProposedEntry.Proposal;
import io.tidemark.raft.ratis.log.RatisSettings;
import io.tidemark.raft.ratis.proto.Fragment;
import io.tidemark.storage.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Batches a group's commands into log entries. While few entries are in flight, queued commands are proposed
 * immediately on the caller's thread; otherwise they accumulate for the next entry until one completes.
 *
 * <p>Thread-safe. Only one thread at a time builds entries, and it also handles the commands that other threads add.
 */
public final class ProposalQueue<C extends Command, R> {
    /** The log operations that this queue needs. */
    public interface Log<C extends Command, R> {
        Leadership leadership();

        /** The feature level at which entries are proposed. */
        int featureLevel();

        /** @param ended see {@link ProposedEntry} */
        ProposedEntry<C, R> entry(
                List<Proposal<C, R>> proposals, BiConsumer<ProposedEntry<C, R>, @Nullable Throwable> ended);

        void append(ProposedEntry<C, R> entry);

        /**
         * Runs the task on this thread, which may be an event loop. Returns false without running it if an append might
         * block on a vote's fsync.
         */
        boolean runIfFree(Runnable proposing);
    }

    /** A larger command is split into {@link Fragments}. */
    public static final int COMMAND_BYTES_MAX = RatisSettings.ENTRY_BYTES_MAX - (32 << 10);

    /** Room for a message of 64 MB and the rest of its frame or page. */
    public static final int LARGE_COMMAND_BYTES_MAX = 68 << 20;

    /** The most entries that one group has proposed and not applied yet. */
    public static final int ENTRIES_IN_FLIGHT_MAX = 4;

    private static final int ENTRY_BYTES_AIM = 256 << 10;

    private final Log<C, R> log;
    private final ByteBudget budget;
    private final ByteBudget largeBudget;
    private final AtomicLong lastLargeId = new AtomicLong();
    private final InflightLimiter limiter;
    private final Executor executor;
    private final Runnable pumpAside = this::pumpAside;
    private final WaitingProposals<C, R> proposals = new WaitingProposals<>();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger calls = new AtomicInteger();

    /** @param largeBudget for the commands that are split */
    public ProposalQueue(
            Log<C, R> log, ByteBudget budget, ByteBudget largeBudget, InflightLimiter limiter, Executor executor) {
        this.log = log;
        this.budget = budget;
        this.largeBudget = largeBudget;
        this.limiter = limiter;
        this.executor = executor;
    }

    public CompletableFuture<R> propose(C command) {
        Leadership leadership = log.leadership();
        if (!leadership.isLeader()) {
            return CompletableFuture.failedFuture(refusal(leadership));
        }
        Bytes bytes = command.encode();
        if (bytes.size() > COMMAND_BYTES_MAX) {
            return proposeLarge(command, bytes);
        }
        boolean floods = budget.isNearlySpent() && proposals.bytesOf(command.owner()) > ENTRY_BYTES_AIM;
        if (floods || !budget.take(bytes.size())) {
            return CompletableFuture.failedFuture(
                    new UnavailableException(Reason.OVERLOADED, "too many bytes in flight"));
        }
        CompletableFuture<R> reply = new CompletableFuture<>();
        proposals.add(new Proposal<>(command, bytes, reply));
        if (!log.runIfFree(this::pump)) {
            pumpAside();
        }
        return reply;
    }

    private CompletableFuture<R> proposeLarge(C command, Bytes bytes) {
        int size = bytes.size();
        if (size > LARGE_COMMAND_BYTES_MAX) {
            throw new IllegalArgumentException("a command of " + size + " bytes");
        }
        if (log.featureLevel() < Fragments.FEATURE_LEVEL) {
            return CompletableFuture.failedFuture(new UnavailableException(
                    Reason.OVERLOADED,
                    "a command of " + size + " bytes needs feature level " + Fragments.FEATURE_LEVEL));
        }
        if (!largeBudget.take(size)) {
            return CompletableFuture.failedFuture(
                    new UnavailableException(Reason.OVERLOADED, "too many large commands in flight"));
        }
        Fragment.Builder fragment = Fragment.newBuilder()
                .setOwner(command.owner())
                .setId(lastLargeId.incrementAndGet())
                .setCount((size + Fragments.PART_BYTES - 1) / Fragments.PART_BYTES);
        List<Proposal<C, R>> parts = new ArrayList<>();
        for (int from = 0; from < size; from += Fragments.PART_BYTES) {
            Bytes part = bytes.slice(from, Math.min(size, from + Fragments.PART_BYTES));
            parts.add(new Proposal<>(
                    command,
                    part,
                    new CompletableFuture<>(),
                    fragment.setIndex(parts.size()).build()));
        }
        // Only the last part applies the command, so only its outcome counts.
        CompletableFuture<R> reply = parts.get(parts.size() - 1).reply();
        reply.whenComplete((done, failure) -> largeBudget.giveBack(size));
        proposals.addAll(parts);
        pumpAside();
        return reply;
    }

    /** Proposes as much as the limits allow. If this member isn't the leader, rejects the queued commands. */
    public void pump() {
        if (calls.getAndIncrement() != 0) {
            return;
        }
        int seen = 1;
        do {
            drain();
            seen = calls.addAndGet(-seen);
        } while (seen != 0);
    }

    private void drain() {
        while (!proposals.isEmpty()) {
            Leadership leadership = log.leadership();
            if (!leadership.isLeader()) {
                refuse(leadership);
                return;
            }
            if (inFlight.get() >= ENTRIES_IN_FLIGHT_MAX) {
                return;
            }
            InflightLimiter.Turn turn = limiter.take(pumpAside);
            if (turn == null) {
                return;
            }
            ProposedEntry<C, R> next = log.entry(proposals.take(ENTRY_BYTES_AIM), (entry, failure) -> {
                limiter.end(turn);
                done(entry, failure);
            });
            inFlight.incrementAndGet();
            log.append(next);
        }
    }

    private void done(ProposedEntry<C, R> entry, @Nullable Throwable failure) {
        inFlight.decrementAndGet();
        budget.giveBack(entry.commandBytes());
        if (!entry.isAnswered()) {
            entry.fail(failureOf(entry, failure));
        }
        if (!proposals.isEmpty()) {
            pumpAside();
        }
    }

    /** Pumps on the executor, for callers that may be the apply thread or hold Ratis' locks. */
    private void pumpAside() {
        try {
            executor.execute(this::pump);
        } catch (RejectedExecutionException e) {
            refuse(log.leadership());
        }
    }

    /** The failure for proposers that got no reply from apply. */
    private UnavailableException failureOf(ProposedEntry<C, R> entry, @Nullable Throwable failure) {
        if (entry.mayBeCommitted()) {
            return new UnavailableException(
                    Reason.UNKNOWN_OUTCOME, "leadership was lost while it was in flight: " + failure, leader());
        }
        Leadership leadership = log.leadership();
        if (leadership.isLeader()) {
            return new UnavailableException(Reason.OVERLOADED, "the log took no entry: " + failure);
        }
        return refusal(leadership);
    }

    private @Nullable PeerId leader() {
        return log.leadership().leader();
    }

    private void refuse(Leadership leadership) {
        UnavailableException refusal = refusal(leadership);
        for (List<Proposal<C, R>> some = proposals.take(Long.MAX_VALUE);
                !some.isEmpty();
                some = proposals.take(Long.MAX_VALUE)) {
            for (Proposal<C, R> proposal : some) {
                budget.giveBack(proposal.budgetBytes());
                proposal.reply().completeExceptionally(refusal);
            }
        }
    }

    static UnavailableException refusal(Leadership leadership) {
        return leadership.role() == Leadership.Role.DOWN
                ? new UnavailableException(Reason.NOT_HOSTED, "the group isn't running here")
                : new UnavailableException(Reason.NOT_LEADER, "not the group's leader", leadership.leader());
    }
}
