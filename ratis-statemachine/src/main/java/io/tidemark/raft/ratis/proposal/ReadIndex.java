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
 * Linearizable reads without an entry. The leader opens the read's view, then asks who votes for their term; once a majority,
 * itself included, is still in its own term, no later leader had been elected when they were asked, so nothing can have been
 * acknowledged that the view lacks. A lower term doesn't count: that voter has lost its storage. Reads that come while a
 * round is out share the next one. As many are asked as are needed, and the rest where those don't agree at once.
 *
 * <p>Any thread.
 */
public final class ReadIndex {
    /** The group as a round sees it. */
    public interface Electorate {
        PeerId self();

        Leadership leadership();

        /** The voters of the latest configuration: one set, or two while it's being changed. */
        List<Set<PeerId>> voters();

        View view();

        /** @param term called once, with -1 where nothing trustworthy is answered; possibly before this returns */
        void askTerm(PeerId peer, LongConsumer term);

        /** Runs it after a moment. */
        void executeLater(Runnable task);
    }

    /** @param term that its view was opened in: a later one of the same leader's may follow upon another's */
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

    private final Electorate electorate;

    /** Guarded by this, as is the round that is out. */
    private List<Read> waiting = new ArrayList<>();

    private @Nullable Round out;

    /** The member that agreed last. */
    private @Nullable PeerId prompt;

    private boolean isWatched;

    public ReadIndex(Electorate electorate) {
        this.electorate = electorate;
    }

    /**
     * Completes on the caller's thread or on one that tells answers, an event loop's.
     *
     * @param early uses the view at once: what it finds there is proven with it
     */
    public CompletableFuture<View> read(Consumer<View> early) {
        Leadership now = electorate.leadership();
        if (!now.isLeader()) {
            return CompletableFuture.failedFuture(ProposalQueue.refusal(now));
        }
        View view = electorate.view();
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

    /** Begins the next round; where this member doesn't lead, refuses all that wait. */
    public void pump() {
        Leadership now = electorate.leadership();
        Round next = null;
        List<Read> refused = List.of();
        synchronized (this) {
            if (!now.isLeader()) {
                refused = takeAll();
            } else if (out == null) {
                refused = takeThoseOfOtherTerms(now.term());
                if (!waiting.isEmpty()) {
                    next = new Round(now.term(), electorate.voters(), waiting);
                    out = next;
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
        if (out != null) {
            all.addAll(out.reads);
            out = null;
        }
        return all;
    }

    /** Looks after a moment whether a round is still out. */
    private void watch(Round round) {
        synchronized (this) {
            if (isWatched) {
                return;
            }
            isWatched = true;
        }
        electorate.executeLater(() -> {
            Round current;
            synchronized (this) {
                isWatched = false;
                current = out;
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
            inTerm.add(electorate.self());
        }

        void begin() {
            Set<PeerId> asked = new LinkedHashSet<>();
            synchronized (ReadIndex.this) {
                asked.add(electorate.self());
                for (PeerId peer : others()) {
                    boolean isNeeded = !isMajority(asked);
                    (isNeeded ? asked : unasked).add(peer);
                }
                asked.remove(electorate.self());
                unanswered = asked.size();
            }
            if (asked.isEmpty()) {
                settle(isMajority(inTerm));
                return;
            }
            asked.forEach(this::ask);
            watch(this);
        }

        /** In the order in which to ask them. */
        private Set<PeerId> others() {
            Set<PeerId> others = new LinkedHashSet<>();
            if (prompt != null && voters.stream().anyMatch(set -> set.contains(prompt))) {
                others.add(prompt);
            }
            voters.forEach(others::addAll);
            others.remove(electorate.self());
            return others;
        }

        private void ask(PeerId peer) {
            electorate.askTerm(peer, answer -> answered(peer, answer));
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
                    prompt = peer;
                }
                proven = isMajority(inTerm);
                isOver = proven || unanswered == 0 && unasked.isEmpty();
                if (out != this) {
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
            Leadership now = electorate.leadership();
            boolean served = proven && now.isLeader() && now.term() == term;
            synchronized (ReadIndex.this) {
                if (out != this) {
                    return;
                }
                out = null;
                if (!served) {
                    waiting.addAll(0, reads);
                }
            }
            if (served) {
                reads.forEach(Read::serve);
                pump();
            } else {
                electorate.executeLater(ReadIndex.this::pump);
            }
        }
    }
}
