package io.tidemark.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a leader whose disk is stalled or full while the other members' disks work. */
class StalledLeaderTest {
    private static final GroupId GROUP = new GroupId(new UUID(8, 9));
    private static final PeerId STALLED = PeerId.parse("stalled~00000001");

    /** Ratis runs code injected under this name on a log's writer thread, before that thread takes its first task. */
    private static final String LOG_THREAD_BEGINS = "SegmentedRaftLogWorker.runWorker";

    private final CountDownLatch diskAnswers = new CountDownLatch(1);
    private final List<TestNode> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        diskAnswers.countDown();
        CodeInjectionForTesting.remove(LOG_THREAD_BEGINS);
        nodes.forEach(TestNode::close);
    }

    @Test
    void aLeaderWithAStalledDiskTransfersLeadership(@TempDir Path directory) {
        CodeInjectionForTesting.put(LOG_THREAD_BEGINS, (local, remote, arguments) -> {
            if (String.valueOf(local).equals(STALLED.toString())) {
                try {
                    diskAnswers.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
            return true;
        });
        Map<PeerId, TestNode> known = new ConcurrentHashMap<>();
        for (PeerId id : List.of(STALLED, PeerId.parse("second~00000001"), PeerId.parse("third~00000001"))) {
            nodes.add(new TestNode(id, directory, known).open());
        }
        List<Peer> initialMembers = nodes.stream().map(TestNode::peer).toList();
        nodes.forEach(node -> node.start(GROUP, initialMembers));

        // The first initial member campaigns first, and can't commit even its own first entry.
        Await.until(
                () -> nodes.stream().skip(1).anyMatch(node -> node.leads(GROUP)),
                () -> nodes.stream().map(node -> node.group(GROUP).leadership()).toList());

        Register.Put command = Register.Put.of("m");
        long number = Await.available(
                () -> Await.result(nodes.stream()
                        .filter(node -> node.leads(GROUP))
                        .findFirst()
                        .orElse(nodes.get(1))
                        .group(GROUP)
                        .propose(command)),
                () -> "no leader");
        assertThat(number).isPositive();
        assertThat(nodes.get(0).leads(GROUP)).isFalse();
    }

    @Test
    void aLeaderTransfersLeadershipIfOnlyItsOwnDiskIsFull(@TempDir Path directory) {
        Map<PeerId, TestNode> known = new ConcurrentHashMap<>();
        for (String name : List.of("a~00000001", "b~00000001", "c~00000001")) {
            nodes.add(new TestNode(PeerId.parse(name), directory, known).open());
        }
        List<Peer> initialMembers = nodes.stream().map(TestNode::peer).toList();
        nodes.forEach(node -> node.start(GROUP, initialMembers));
        TestNode first = awaitLeader(nodes);
        List<TestNode> others =
                nodes.stream().filter(node -> !node.equals(first)).toList();
        TestNode full = others.get(0);
        full.freeBytes = 0;
        Await.until(() -> full.host().isDiskFull(), () -> "not full");

        first.freeBytes = 0;

        Await.until(() -> others.get(1).leads(GROUP), () -> "the one with room doesn't lead");
    }

    @Test
    void aLeaderWithAFullDiskSoonAsksAgain(@TempDir Path directory) {
        Map<PeerId, TestNode> known = new ConcurrentHashMap<>();
        for (String name : List.of("a~00000001", "b~00000001", "c~00000001")) {
            TestNode node = new TestNode(PeerId.parse(name), directory, known);
            node.freeBytes = 0;
            nodes.add(node.open());
        }
        nodes.forEach(node -> Await.until(node.host()::isDiskFull, () -> "not full"));
        List<Peer> initialMembers = nodes.stream().map(TestNode::peer).toList();
        nodes.forEach(node -> node.start(GROUP, initialMembers));
        TestNode roomy = nodes.get((nodes.indexOf(awaitLeader(nodes)) + 1) % nodes.size());

        roomy.freeBytes = Long.MAX_VALUE;

        Await.within(Duration.ofSeconds(20), () -> roomy.leads(GROUP), () -> "the one with room doesn't lead");
    }

    private TestNode awaitLeader(List<TestNode> members) {
        Await.until(() -> members.stream().anyMatch(node -> node.leads(GROUP)), () -> "no leader");
        return members.stream().filter(node -> node.leads(GROUP)).findFirst().orElseThrow();
    }
}
