package io.tidemark.raft.ratis.proposal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.raft.Leadership;
import io.tidemark.raft.Leadership.Role;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests read index rounds, with the test supplying the voters' answers. */
class ReadIndexTest {
    private static final PeerId A = PeerId.parse("a~00000001");
    private static final PeerId B = PeerId.parse("b~00000001");
    private static final PeerId C = PeerId.parse("c~00000001");
    private static final PeerId D = PeerId.parse("d~00000001");

    private final Voters voters = new Voters();
    private final ReadIndex rounds = new ReadIndex(voters);

    @Test
    void aMajorityInTheLeadersTermServesTheRead() throws Exception {
        CompletableFuture<View> read = read();
        assertThat(read).isNotDone();

        voters.answer(B, 5);

        assertThat(read).isDone();
        read.get().close();
        assertThat(voters.openViews).isZero();
        assertThat(voters.asked).isEmpty();
    }

    @Test
    void theOthersAreAskedIfOneIsSilentAndArePreferredAfterwards() {
        CompletableFuture<View> read = read();
        assertThat(voters.asked).extracting(Asked::peer).containsExactly(B);

        voters.runLater();
        voters.answer(C, 5);

        assertThat(read).isDone();
        voters.asked.clear();
        read();
        assertThat(voters.asked).extracting(Asked::peer).containsExactly(C);
    }

    /** The unanswered round isn't the one that was in flight when the timer started. */
    @Test
    void everyRoundIsWatched() {
        read();
        voters.answer(B, 5);
        CompletableFuture<View> read = read();

        voters.runLater();
        voters.runLater();
        voters.answer(C, 5);

        assertThat(read).isDone();
    }

    @Test
    void theOnlyVoterSendsNoRequests() {
        voters.sets = List.of(inOrder(A));

        assertThat(read()).isDone();
        assertThat(voters.asked).isEmpty();
    }

    @Test
    void bothOfTwoVotersMustConfirm() {
        voters.sets = List.of(inOrder(A, B));
        CompletableFuture<View> read = read();
        voters.answer(B, -1);
        assertThat(read).isNotDone();

        voters.runLater();
        voters.answer(B, 5);

        assertThat(read).isDone();
    }

    /** C has lost its disk and its empty member is in an older term, which says nothing about later elections. */
    @Test
    void lowerTermDoesNotCount() {
        CompletableFuture<View> read = read();
        voters.answer(B, 0);
        voters.answer(C, 6);
        assertThat(read).isNotDone();

        voters.leadership = new Leadership(Role.FOLLOWER, 6, B);
        voters.runLater();

        assertThatThrownBy(read::get)
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(UnavailableException.class);
        assertThat(voters.openViews).isZero();
    }

    @Test
    void bothMajoritiesAreNeededWhileTheMembersChange() {
        voters.sets = List.of(inOrder(A, C, D), inOrder(A, B, C));
        CompletableFuture<View> read = read();
        voters.answer(C, -1);
        voters.answer(B, 5);
        assertThat(read).isNotDone();

        voters.answer(D, 5);

        assertThat(read).isDone();
    }

    /** The leader itself needn't be one of the voters that remain. */
    @Test
    void aLeaderThatIsNoLongerAVoterDoesNotCountItself() {
        voters.sets = List.of(inOrder(B, C));
        CompletableFuture<View> read = read();
        voters.answer(B, 5);
        assertThat(read).isNotDone();

        voters.answer(C, 5);

        assertThat(read).isDone();
    }

    @Test
    void readsThatArriveDuringARoundShareTheNextOne() {
        CompletableFuture<View> first = read();
        CompletableFuture<View> second = read();
        CompletableFuture<View> third = read();
        assertThat(voters.asked).hasSize(1);

        voters.answer(B, 5);

        assertThat(first).isDone();
        assertThat(second).isNotDone();
        assertThat(voters.asked).hasSize(1);
        voters.answer(B, 5);
        assertThat(second).isDone();
        assertThat(third).isDone();
    }

    /** The leader was paused after its round was answered, and is no longer the leader when it resumes. */
    @Test
    void leadershipIsCheckedAgainWhenTheAnswersArrive() {
        CompletableFuture<View> read = read();
        voters.leadership = new Leadership(Role.FOLLOWER, 6, B);

        voters.answer(B, 5);
        voters.runLater();

        assertThat(read).isCompletedExceptionally();
    }

    /** B led between A's two terms, and acknowledged writes that the view from A's first term lacks. */
    @Test
    void aViewOfAnEarlierTermIsNotServedInALaterOne() {
        CompletableFuture<View> read = read();
        voters.answer(B, 6);
        voters.answer(C, 6);

        voters.leadership = new Leadership(Role.LEADER, 7, A);
        voters.runLater();

        assertThat(voters.asked).isEmpty();
        assertThat(read).isCompletedExceptionally();
        assertThat(voters.openViews).isZero();
        assertThat(read()).isNotDone();
    }

    @Test
    void waitingReadsAreRefusedOnceLeadershipIsLost() {
        CompletableFuture<View> out = read();
        CompletableFuture<View> waiting = read();
        voters.leadership = new Leadership(Role.DOWN, 6, null);

        rounds.pump();

        assertThat(out).isCompletedExceptionally();
        assertThat(waiting).isCompletedExceptionally();
        assertThat(read()).isCompletedExceptionally();
        assertThat(voters.openViews).isZero();
        voters.answer(B, 5);
    }

    @Test
    void viewOfAnAbandonedReadIsClosed() {
        CompletableFuture<View> read = read();
        read.cancel(false);

        voters.answer(B, 5);

        assertThat(voters.openViews).isZero();
    }

    @Test
    void theEarlyCallbackRunsBeforeAnyVoterIsAsked() {
        List<Integer> askedBefore = new ArrayList<>();

        CompletableFuture<View> read = rounds.read(view -> askedBefore.add(voters.asked.size()));

        assertThat(askedBefore).containsExactly(0);
        assertThat(voters.asked).hasSize(1);
        assertThat(read).isNotDone();
    }

    @Test
    void aReadThatFailsEarlyLeavesNoView() {
        CompletableFuture<View> read = rounds.read(view -> {
            throw new IllegalArgumentException("wrong");
        });

        assertThat(read).isCompletedExceptionally();
        assertThat(voters.openViews).isZero();
        assertThat(voters.asked).isEmpty();
    }

    private CompletableFuture<View> read() {
        return rounds.read(view -> {});
    }

    private static Set<PeerId> inOrder(PeerId... peers) {
        return new LinkedHashSet<>(List.of(peers));
    }

    private record Asked(PeerId peer, LongConsumer term) {}

    /** Three voters, in term 5. */
    private static final class Voters implements ReadIndex.Quorum {
        final List<Asked> asked = new ArrayList<>();
        Leadership leadership = new Leadership(Role.LEADER, 5, A);
        List<Set<PeerId>> sets = List.of(inOrder(A, B, C));
        int openViews;
        private final Queue<Runnable> later = new ArrayDeque<>();

        void answer(PeerId peer, long term) {
            Asked one = asked.stream()
                    .filter(question -> question.peer().equals(peer))
                    .findFirst()
                    .orElseThrow();
            asked.remove(one);
            one.term().accept(term);
        }

        void runLater() {
            assertThat(later).isNotEmpty();
            List<Runnable> tasks = List.copyOf(later);
            later.clear();
            tasks.forEach(Runnable::run);
        }

        @Override
        public PeerId self() {
            return A;
        }

        @Override
        public Leadership leadership() {
            return leadership;
        }

        @Override
        public List<Set<PeerId>> voters() {
            return sets;
        }

        @Override
        public View view() {
            openViews++;
            return new EmptyView();
        }

        @Override
        public void askTerm(PeerId peer, LongConsumer term) {
            asked.add(new Asked(peer, term));
        }

        @Override
        public void executeLater(Runnable task) {
            later.add(task);
        }

        private final class EmptyView implements View {
            @Override
            public @Nullable Bytes get(Table table, Bytes key) {
                return null;
            }

            @Override
            public Cursor scan(Table table, Bytes from, @Nullable Bytes to) {
                throw new UnsupportedOperationException();
            }

            @Override
            public Cursor scanBackward(Table table, Bytes from, @Nullable Bytes to) {
                throw new UnsupportedOperationException();
            }

            @Override
            public Reads inMemory() {
                return this;
            }

            @Override
            public void close() {
                openViews--;
            }
        }
    }
}
