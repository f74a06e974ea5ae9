package io.tidemark.raft.ratis.proposal;

import io.tidemark.raft.Leadership;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.View;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads without a log entry. The leader opens the read's view, then asks the voters for their current
 * term. If a majority, including the leader, is still in the leader's term, no later leader had been elected when they
 * were asked, so the view contains every acknowledged write. A lower term doesn't count, because that voter has lost
 * its storage.
 *
 * <p>Reads that arrive while a round is in flight share the next round. A round first asks only as many voters as a
 * majority needs, and asks the rest if those don't confirm promptly.
 *
 * <p>Thread-safe.
 */
public final class ReadIndex {
    /** The group operations that a round needs. */
    public interface Quorum {
        PeerId self();

        Leadership leadership();

        /** The voters of the latest configuration: one set, or two during joint consensus. */
        List<Set<PeerId>> voters();

        View view();

        /** @param term called once, possibly before this returns; receives -1 if there is no trustworthy answer */
        void askTerm(PeerId peer, LongConsumer term);

        /** Runs the task after a short delay. */
        void executeLater(Runnable task);
    }

    /**
     * @param term the term in which the view was opened. The view is invalid in a later term of the same leader,
     *     because another member may have led in between
     */
    private record Read(long term, View view, CompletableFuture<View> result) {
        void serve() {
            if (!result.complete(view)) {
                view.close();
            }
        }

        void refuse(UnavailableException refusal) {
            view.close();
            result.completeExceptionally(refusal);
        }
    }

    private final Quorum quorum;

    /** Guarded by this, as is the round in flight. */
    private List<Read> waiting = new ArrayList<>();

    private @Nullable Round inFlight;

    /** The member that most recently confirmed the term; it is asked first. */
    private @Nullable PeerId lastConfirmer;

    private boolean isWatched;

    public ReadIndex(Quorum quorum) {
        this.quorum = quorum;
    }

    /**
     * The future completes on the caller's thread or on the event loop that delivers the answers.
     *
     * @param early uses the view immediately; its results are valid once the read is confirmed
     */
    public CompletableFuture<View> read(Consumer<View> early) {
        Leadership now = quorum.leadership();
        if (!now.isLeader()) {
            return CompletableFuture.failedFuture(ProposalQueue.refusal(now));
        }
        View view = quorum.view();
        try {
            early.accept(view);
        } catch (RuntimeException e) {
            view.close();
            return CompletableFuture.failedFuture(e);
        }
        Read read = new Read(now.term(), view, new CompletableFuture<>());
        synchronized (this) {
            waiting.add(read);
        }
        pump();
        return read.result();
    }

    /** Starts the next round. If this member isn't the leader, rejects all waiting reads. */
    public void pump() {
        Leadership now = quorum.leadership();
        Round next = null;
        List<Read> refused = List.of();
        synchronized (this) {
            if (!now.isLeader()) {
                refused = takeAll();
            } else if (inFlight == null) {
                refused = takeThoseOfOtherTerms(now.term());
                if (!waiting.isEmpty()) {
                    next = new Round(now.term(), quorum.voters(), waiting);
                    inFlight = next;
                    waiting = new ArrayList<>();
                }
            }
        }
        if (!refused.isEmpty()) {
            UnavailableException refusal = ProposalQueue.refusal(now);
            refused.forEach(read -> read.refuse(refusal));
        }
        if (next != null) {
            next.begin();
        }
    }

    private List<Read> takeThoseOfOtherTerms(long term) {
        List<Read> others = waiting.stream().filter(read -> read.term() != term).toList();
        waiting.removeAll(others);
        return others;
    }

    private List<Read> takeAll() {
        List<Read> all = new ArrayList<>(waiting);
        waiting.clear();
        if (inFlight != null) {
            all.addAll(inFlight.reads);
            inFlight = null;
        }
        return all;
    }

    /** After a short delay, asks the remaining voters if the round is still in flight. */
    private void watch(Round round) {
        synchronized (this) {
            if (isWatched) {
                return;
            }
            isWatched = true;
        }
        quorum.executeLater(() -> {
            Round current;
            synchronized (this) {
                isWatched = false;
                current = inFlight;
            }
            if (current == round) {
                round.askRest();
            } else if (current != null) {
                watch(current);
            }
        });
    }

    private final class Round {
        final List<Read> reads;
        private final long term;
        private final List<Set<PeerId>> voters;
        private final Set<PeerId> inTerm = new HashSet<>();
        private final List<PeerId> unasked = new ArrayList<>();
        private int unanswered;

        Round(long term, List<Set<PeerId>> voters, List<Read> reads) {
            this.term = term;
            this.voters = voters;
            this.reads = reads;
            inTerm.add(quorum.self());
        }

        void begin() {
            Set<PeerId> asked = new LinkedHashSet<>();
            synchronized (ReadIndex.this) {
                asked.add(quorum.self());
                for (PeerId peer : others()) {
                    boolean isNeeded = !isMajority(asked);
                    (isNeeded ? asked : unasked).add(peer);
                }
                asked.remove(quorum.self());
                unanswered = asked.size();
            }
            if (asked.isEmpty()) {
                settle(isMajority(inTerm));
                return;
            }
            asked.forEach(this::ask);
            watch(this);
        }

        /** The other voters, in the order in which to ask them. */
        private Set<PeerId> others() {
            Set<PeerId> others = new LinkedHashSet<>();
            if (lastConfirmer != null && voters.stream().anyMatch(set -> set.contains(lastConfirmer))) {
                others.add(lastConfirmer);
            }
            voters.forEach(others::addAll);
            others.remove(quorum.self());
            return others;
        }

        private void ask(PeerId peer) {
            quorum.askTerm(peer, answer -> answered(peer, answer));
        }

        private void askRest() {
            List<PeerId> rest;
            synchronized (ReadIndex.this) {
                rest = List.copyOf(unasked);
                unasked.clear();
                unanswered += rest.size();
            }
            rest.forEach(this::ask);
        }

        private void answered(PeerId peer, long answer) {
            boolean proven;
            boolean isOver;
            synchronized (ReadIndex.this) {
                unanswered--;
                if (answer == term) {
                    inTerm.add(peer);
                    lastConfirmer = peer;
                }
                proven = isMajority(inTerm);
                isOver = proven || unanswered == 0 && unasked.isEmpty();
                if (inFlight != this) {
                    return;
                }
            }
            if (isOver) {
                settle(proven);
            } else if (answer != term) {
                askRest();
            }
        }

        private boolean isMajority(Set<PeerId> peers) {
            for (Set<PeerId> set : voters) {
                int count = 0;
                for (PeerId voter : set) {
                    count += peers.contains(voter) ? 1 : 0;
                }
                if (count <= set.size() / 2) {
                    return false;
                }
            }
            return true;
        }

        private void settle(boolean proven) {
            Leadership now = quorum.leadership();
            boolean served = proven && now.isLeader() && now.term() == term;
            synchronized (ReadIndex.this) {
                if (inFlight != this) {
                    return;
                }
                inFlight = null;
                if (!served) {
                    waiting.addAll(0, reads);
                }
            }
            if (served) {
                reads.forEach(Read::serve);
                pump();
            } else {
                quorum.executeLater(ReadIndex.this::pump);
            }
        }
    }
}
