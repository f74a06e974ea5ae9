package io.tidemark.raft.ratis;

import static io.tidemark.raft.ratis.TestGroup.ID;
import static io.tidemark.raft.ratis.TestGroup.division;
import static io.tidemark.raft.ratis.TestGroup.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.raft.Peer;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.ratis.disk.Disk;
import io.tidemark.raft.ratis.proto.Introduction;
import io.tidemark.raft.ratis.transport.HandshakeListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.impl.ElectionTimer;
import org.apache.ratis.server.impl.PatchedDivision;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that a running majority elects a leader. */
@Execution(ExecutionMode.CONCURRENT)
class ElectionTest {
    private TestGroup group;
    private TestNode leader;
    private List<TestNode> followers;

    @BeforeEach
    void form(@TempDir Path directory) {
        group = new TestGroup(directory, 3).form();
        leader = group.leader();
        followers = group.allBut(leader);
    }

    @AfterEach
    void close() {
        group.close();
    }

    @Test
    void aCandidateThatCouldNotWriteItsVoteCampaignsAgain() throws IOException {
        long term = term(leader);
        for (TestNode follower : followers) {
            Files.createDirectories(voteDraft(follower).resolve("in the way"));
        }
        leader.close();
        Await.until(() -> followers.stream().allMatch(node -> term(node) > term + 1), group::states);

        for (TestNode follower : followers) {
            Files.delete(voteDraft(follower).resolve("in the way"));
            Files.deleteIfExists(voteDraft(follower));
        }

        assertThat(group.put()).isGreaterThan(1);
    }

    private static Path voteDraft(TestNode node) {
        return node.directory().resolve("groups/" + ID + "/current/raft-meta.tmp");
    }

    /**
     * A vote for another candidate also holds the monitor. Without it both would write the same file, and the older
     * term might win.
     */
    @Test
    void aCandidateRaisesItsTermOnlyUnderTheMonitor() {
        TestNode candidate = followers.get(0);
        PatchedDivision voter = division(followers.get(1));
        Await.until(() -> ElectionTimer.stop(voter), group::states);
        CompletableFuture<Long> heldInTerm = new CompletableFuture<>();
        CompletableFuture<Void> isReleased = new CompletableFuture<>();
        synchronized (voter) { // The voter answers the pre-vote only after the test has taken the candidate's monitor.
            leader.host().stop(ID).join();
            Await.until(() -> division(candidate).getInfo().getLeaderId() == null, () -> "no candidate");
            new Thread(() -> {
                        synchronized (division(candidate)) {
                            heldInTerm.complete(term(candidate));
                            isReleased.join();
                        }
                    })
                    .start();
            Await.result(heldInTerm);
        }
        try {
            Await.never(Duration.ofSeconds(1), () -> term(candidate) > heldInTerm.join(), () -> "the term has risen");
        } finally {
            isReleased.complete(null);
        }

        assertThat(group.put()).isGreaterThan(1);
    }

    @Test
    void slowDisksElectALeader() {
        followers.forEach(node -> node.disk = slow(700));

        leader.close();

        assertThat(group.put()).isGreaterThan(1);
    }

    /**
     * The candidate's own disk gives no sign of the slowness, and the vote takes longer than the connection's idle
     * timeout.
     */
    @Test
    void aVoterWithAVerySlowDiskIsWaitedFor() {
        TestNode voter = followers.get(1);
        Await.result(voter.host().stop(ID));
        group.put(); // The voter lacks this entry, so it can't be elected itself.
        leader.close();

        voter.disk = slow(2200);
        voter.start(ID, List.of());

        Await.until(() -> followers.get(0).leads(ID), group::states);
    }

    private static Disk slow(long millis) {
        return path -> {
            long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
            while (System.nanoTime() < endNanos && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(endNanos - System.nanoTime());
            }
        };
    }

    @Test
    void twoVotersDoNotChangeAtOnce() {
        List<Peer> alone = List.of(leader.peer());

        assertThatThrownBy(() -> Await.result(leader.host().changeMembers(ID, group.peers, alone)))
                .hasMessageContaining("one voter changes at a time");
    }

    /**
     * Ratis creates an appender for each member of the joint configuration, and then uses only the new configuration.
     */
    @Test
    void aMemberWhoseRemovalTheNextLeaderCompletedCanBeAddedAgain() {
        TestNode staying = followers.get(0);
        Await.result(staying.host().stop(ID));
        TestNode first = group.leader();
        TestNode leaving = first == leader ? followers.get(1) : leader;
        List<Peer> two = List.of(first.peer(), staying.peer());
        CompletableFuture<Void> removal = first.host().changeMembers(ID, group.peers, two);
        assertThatThrownBy(() -> Await.result(removal))
                .as("without a majority")
                .isInstanceOf(UnavailableException.class);
        Await.result(leaving.host().leave(ID));
        staying.start(ID, List.of());
        long count = group.put();

        leaving.start(ID, List.of());
        assertThat(group.leader().group(ID).status().members()).hasSize(2);
        Await.available(() -> Await.result(group.leader().host().changeMembers(ID, two, group.peers)), group::states);

        Await.until(() -> leaving.count(ID) >= count, group::states);
    }

    /** The stale copy may have voted for a later leader, which the third member follows. */
    @Test
    void aStaleCopyFollowsOnlyALeaderThatTheOthersConfirm() {
        TestNode copy = followers.get(0);
        TestNode third = followers.get(1);
        copy.featureLevel = 7;
        copy.host().stop(ID).join();
        copy.host()
                .staleDetector()
                .heard(Introduction.newBuilder()
                        .setReceiver(HandshakeListener.digest(copy.id().toString()))
                        .addReceiverRuns(1)
                        .build());
        long before = group.put();
        TestNode stale = group.leader();
        TestNode other = stale == leader ? third : leader;
        // Simulates a leader whose clock has stopped: it doesn't notice that no follower answers.
        stale.host().timing().elections().lateVote(TimeUnit.SECONDS.toNanos(8), System.nanoTime());
        other.host().stop(ID).join();

        copy.start(ID, group.peers);
        CompletableFuture<Long> answer = stale.group(ID).propose(Register.Put.of("m"));

        Await.never(Duration.ofSeconds(2), () -> answer.isDone() || copy.host().hasCaughtUp(ID), group::states);
        other.start(ID, group.peers);
        Await.until(() -> copy.host().hasCaughtUp(ID) && copy.count(ID) >= before, group::states);
    }
}
