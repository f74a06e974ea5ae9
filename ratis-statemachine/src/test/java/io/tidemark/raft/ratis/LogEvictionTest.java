package io.tidemark.raft.ratis;

import static org.apache.ratis.server.impl.PrivateFields.field;
import static org.apache.ratis.server.impl.PrivateFields.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AwaitToRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogEvictionTest {
    private static final GroupId GROUP = new GroupId(new UUID(5, 6));

    @Test
    void aFollowerCatchesUpFromSegmentsThatHaveLeftTheCache(@TempDir Path directory) {
        Map<PeerId, TestNode> nodes = new ConcurrentHashMap<>();
        List<TestNode> members = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            members.add(new TestNode(new PeerId("n" + i, "0000000" + i), directory, nodes).open());
        }
        try {
            List<Peer> initialMembers = members.stream().map(TestNode::peer).toList();
            members.forEach(node -> node.start(GROUP, initialMembers));
            put(members, 1);
            TestNode away = members.stream()
                    .filter(node -> !node.leads(GROUP))
                    .findFirst()
                    .orElseThrow();
            Await.until(() -> away.count(GROUP) == 1, () -> "nothing applied");
            away.close();
            put(members, 20);

            away.open();
            away.start(GROUP, initialMembers);
            long last = put(members, 1);

            Await.until(() -> away.count(GROUP) == last, () -> away.count(GROUP) + " of " + last);
            assertThat(away.register.replacements.get()).isZero();
        } finally {
            members.forEach(TestNode::close);
        }
    }

    @Test
    void aLogClosesWhileAnEvictionWaitsForItsLock(@TempDir Path directory) {
        TestNode node = new TestNode(new PeerId("n1", "00000001"), directory, new ConcurrentHashMap<>()).open();
        node.start(GROUP, List.of(node.peer()));
        put(List.of(node), 1);
        put(List.of(node), 4); // The closed segment stays in the cache: it was still being written when it was rolled.
        RaftLogBase log = (RaftLogBase)
                Objects.requireNonNull(node.host().calls().division(GROUP)).getRaftLog();
        AwaitToRun eviction = (AwaitToRun) value(field(log.getClass(), "cacheEviction"), log);
        ReentrantReadWriteLock lock = (ReentrantReadWriteLock) value(field(RaftLogBase.class, "lock"), log);

        Await.result(CompletableFuture.runAsync(() -> {
            lock.writeLock().lock();
            try {
                Await.until(
                        () -> {
                            eviction.signal();
                            return lock.hasQueuedThreads();
                        },
                        () -> "no eviction");
                eviction.close(); // As the log does when it closes.
            } finally {
                lock.writeLock().unlock();
            }
        }));

        assertThat(put(List.of(node), 1)).isEqualTo(6);
        node.close();
    }

    /**
     * Writes entries of a megabyte each and returns the last one's number. An entry is retried if the leader changes.
     */
    private static long put(List<TestNode> members, int count) {
        long last = 0;
        for (int i = 0; i < count; i++) {
            last = Await.available(
                    () -> {
                        Await.until(() -> members.stream().anyMatch(node -> node.leads(GROUP)), () -> "no leader");
                        return Await.result(members.stream()
                                .filter(node -> node.leads(GROUP))
                                .findFirst()
                                .orElseThrow()
                                .group(GROUP)
                                .propose(new Register.Put(Bytes.wrap(new byte[1 << 20]))));
                    },
                    () -> "no leader");
        }
        return last;
    }
}
