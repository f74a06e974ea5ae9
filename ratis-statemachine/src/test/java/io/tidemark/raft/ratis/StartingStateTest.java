package io.tidemark.raft.ratis;

import static io.tidemark.raft.ratis.TestGroup.ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Peer;
import io.tidemark.raft.Seed;
import io.tidemark.raft.ratis.proto.RangeRequest;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.StagedRange;
import io.tidemark.storage.View;
import io.tidemark.storage.WriteBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests groups that start from a seed, which isn't in the log although the log starts at index 0. */
@Execution(ExecutionMode.CONCURRENT)
class StartingStateTest {
    private static final Seed SEED = new Seed() {
        @Override
        public CompletableFuture<?> known() {
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public long fill(StagedRange range) {
            WriteBatch batch = range.batch();
            batch.put(Register.ROWS, Register.key(1), Bytes.utf8("seed"));
            range.write(batch);
            return 1;
        }
    };

    private TestGroup group;

    @BeforeEach
    void open(@TempDir Path directory) {
        group = new TestGroup(directory, 3);
    }

    @AfterEach
    void close() {
        group.close();
    }

    private static void found(TestNode node, List<Peer> initialMembers) {
        Await.result(node.host().start(new GroupSpec<>(ID, "G", initialMembers, node.register, node.register, SEED)));
    }

    private void assertHoldsTheSeed(TestNode node) {
        long last = group.put();
        Await.until(() -> node.count(ID) >= last - 1, group::states);
        try (View view = node.group(ID).localView()) {
            assertThat(Register.text(view, 1)).isEqualTo("seed");
        }
    }

    @Test
    void aMemberWhoseDonorRefusesDoesNotReplayTheLog() {
        TestNode first = group.nodes.get(0);
        TestNode joining = group.nodes.get(1);
        found(first, group.peers.subList(0, 1));
        group.put();
        transfers(first, RangeRequest.Step.BEGIN);
        joining.start(ID, List.of());

        CompletableFuture<Void> added =
                first.host().changeMembers(ID, group.peers.subList(0, 1), group.peers.subList(0, 2));

        Await.never(Duration.ofSeconds(2), () -> added.isDone() || joining.count(ID) > 0, group::states);
        transfers(first, RangeRequest.Step.END);
        Await.result(added);
        assertHoldsTheSeed(joining);
    }

    /** Sends the step for the maximum number of concurrent transfers that a donor accepts. */
    private static void transfers(TestNode donor, RangeRequest.Step step) {
        for (int transfer = 1; transfer <= 8; transfer++) {
            RangeRequest request = RangeRequest.newBuilder()
                    .setGroup(ID.toString())
                    .setTransfer(transfer)
                    .setStep(step)
                    .build();
            Await.result(donor.host().donor().answer(Bytes.wrap(request.toByteArray())));
        }
    }

    @Test
    void anInitialMemberThatStartsWithoutTheSeedGetsASnapshot() {
        group.nodes.subList(0, 2).forEach(node -> found(node, group.peers));
        group.put();
        TestNode restored = group.nodes.get(2);

        restored.start(ID, group.peers);

        assertHoldsTheSeed(restored);
    }

    @Test
    void aVoterThatHoldsNothingGivesNoVoteBeforeItsSnapshot() {
        group.nodes.subList(0, 2).forEach(node -> found(node, group.peers));
        group.put();
        TestNode empty = group.nodes.get(2);
        empty.failures.set(Integer.MAX_VALUE);
        empty.start(ID, List.of());
        Await.until(() -> !empty.group(ID).status().members().isEmpty(), group::states);
        TestNode leader = group.leader();

        leader.host().stop(ID).join();

        Await.never(Duration.ofSeconds(3), () -> group.nodes.stream().anyMatch(node -> node.leads(ID)), group::states);
        empty.failures.set(0);
        leader.start(ID, group.peers);
        assertHoldsTheSeed(empty);
    }

    /** The snapshot of a lagging donor, and the entries after it, would include the member's earlier membership. */
    @Test
    void aMemberThatIsAddedAgainInstallsNothingFromBeforeItsRemoval() {
        group.form();
        TestNode leader = group.leader();
        TestNode again = group.allBut(leader).get(0);
        List<Peer> two = group.allBut(again).stream().map(TestNode::peer).toList();
        Await.result(leader.host().changeMembers(ID, group.peers, two));
        long removedAt = leader.group(ID).status().commitIndex();
        Await.result(again.host().leave(ID));
        again.start(ID, List.of());

        Await.result(group.leader().host().changeMembers(ID, two, group.peers));

        assertThat(again.minIndexAsked).isGreaterThanOrEqualTo(removedAt);
    }
}
