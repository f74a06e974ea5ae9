package io.tidemark.raft.ratis;

import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.disk.Disk;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.ratis.server.impl.PatchedDivision;

/** Real hosts in one JVM, for one group. */
public final class TestGroup implements AutoCloseable {
    public static final GroupId ID = new GroupId(new UUID(21, 22));

    public final List<TestNode> nodes;
    public final List<Peer> peers;

    /** Opens the nodes without starting the group. */
    public TestGroup(Path directory, int count) {
        Map<PeerId, TestNode> all = new ConcurrentHashMap<>();
        nodes = IntStream.rangeClosed(1, count)
                .mapToObj(i -> new TestNode(new PeerId("n" + i, "0000000" + i), directory, all).open())
                .toList();
        peers = nodes.stream().map(TestNode::peer).toList();
    }

    /** Bootstraps the group on all nodes and applies a first command. */
    public TestGroup form() {
        nodes.forEach(node -> node.start(ID, peers));
        put();
        Await.until(() -> nodes.stream().allMatch(node -> node.count(ID) > 0), this::states);
        return this;
    }

    public TestNode leader() {
        Await.until(() -> nodes.stream().anyMatch(node -> node.leads(ID)), this::states);
        return nodes.stream().filter(node -> node.leads(ID)).findFirst().orElseGet(this::leader);
    }

    public List<TestNode> allBut(TestNode one) {
        return nodes.stream().filter(node -> node != one).toList();
    }

    /** Proposes a command and returns the number under which it was stored. Retries if the leader changes. */
    public long put() {
        return Await.available(() -> Await.result(leader().group(ID).propose(Register.Put.of("m"))), this::states);
    }

    static long term(TestNode node) {
        return node.group(ID).leadership().term();
    }

    static PatchedDivision division(TestNode node) {
        return (PatchedDivision) Objects.requireNonNull(node.host().calls().division(ID));
    }

    public Object states() {
        return nodes.stream()
                .filter(TestNode::isOpen)
                .map(node -> node.host().find(ID).map(Group::status))
                .toList();
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.disk = Disk.REAL);
        nodes.forEach(TestNode::close);
    }
}
