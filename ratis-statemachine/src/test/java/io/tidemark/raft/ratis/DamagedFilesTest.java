package io.tidemark.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.raft.DamagedGroupException;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.RaftTables;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.ratis.apply.GroupStateMachine;
import io.tidemark.raft.ratis.disk.Disk;
import io.tidemark.raft.ratis.log.GroupFiles;
import io.tidemark.raft.ratis.log.InitialMembersFile;
import io.tidemark.raft.ratis.log.LogEndMarker;
import io.tidemark.raft.ratis.log.SegmentFile;
import io.tidemark.raft.ratis.log.StoredMembers;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests members whose files outside the store are corrupt, lost or stale. */
@Execution(ExecutionMode.CONCURRENT)
class DamagedFilesTest {
    private static final GroupId GROUP = new GroupId(new UUID(5, 6));

    @TempDir
    private Path directory;

    private final Map<PeerId, TestNode> nodes = new ConcurrentHashMap<>();

    @AfterEach
    void close() {
        nodes.values().forEach(TestNode::close);
    }

    private TestNode node(int number) {
        return new TestNode(new PeerId("n" + number, "0000000" + number), directory, nodes).open();
    }

    private TestNode alone() {
        TestNode node = node(1);
        node.start(GROUP, List.of(node.peer()));
        put();
        return node;
    }

    private List<TestNode> three() {
        List<TestNode> all = List.of(node(1), node(2), node(3));
        all.forEach(node -> node.start(GROUP, all.stream().map(TestNode::peer).toList()));
        long count = put();
        all.forEach(node -> awaitCount(node, count));
        return all;
    }

    private TestNode leader() {
        return Await.available(
                () -> nodes.values().stream()
                        .filter(node -> node.leads(GROUP))
                        .findFirst()
                        .orElseThrow(GroupStateMachine::stopped),
                () -> "no leader");
    }

    private long put() {
        return Await.available(
                () -> Await.result(leader().group(GROUP).propose(Register.Put.of("m"))), () -> "not stored");
    }

    private static void awaitCount(TestNode node, long count) {
        Await.until(() -> node.count(GROUP) >= count, node.group(GROUP)::status);
    }

    private static Path log(TestNode node) {
        return node.directory().resolve("groups/" + GROUP + "/current");
    }

    private static void stopAndPurge(TestNode node) throws IOException {
        Await.result(node.host().stop(GROUP));
        for (SegmentFile segment : SegmentFile.list(log(node))) {
            Files.delete(segment.path());
        }
    }

    @Test
    void anInitialMemberKnowsLaterMembersEvenIfTheMembershipFileIsDamaged() throws IOException {
        TestNode first = alone();
        Path file = log(first).resolve(StoredMembers.FILE);
        byte[] stale = Files.readAllBytes(file);
        TestNode second = node(2);
        second.start(GROUP, List.of());
        Await.result(first.host().changeMembers(GROUP, List.of(first.peer()), List.of(first.peer(), second.peer())));
        awaitCount(first, put());
        second.close();

        for (byte[] bytes : List.of(stale, new byte[] {-1}, new byte[0])) {
            stopAndPurge(first);
            Files.delete(file);
            if (bytes.length > 0) {
                Files.write(file, bytes);
            }

            assertThat(first.start(GROUP, List.of(first.peer())).status().members())
                    .hasSize(2);
        }
    }

    @Test
    void olderContentWithoutItsMembershipRunsOnlyIfNoOtherNodeHasIt() throws IOException {
        TestNode node = alone();
        stopAndPurge(node);
        Files.delete(log(node).resolve(StoredMembers.FILE));
        GroupStore content = node.store().open(GROUP.toString());
        WriteBatch batch = content.batch();
        batch.delete(RaftTables.GROUP_STATE, StoredMembers.KEY);
        content.write(batch);

        assertThatThrownBy(() -> node.start(GROUP, List.of(node.peer()))).isInstanceOf(DamagedGroupException.class);

        node.isAlone = true;
        node.start(GROUP, List.of(node.peer()));
        assertThat(put()).isGreaterThan(1);
    }

    @Test
    void truncatedMarkerFilesDoNotKeepAMemberWithALogFromStarting() throws IOException {
        TestNode node = alone();
        node.close();
        node.store().crash();
        Files.writeString(node.directory().resolve("notes/" + GROUP), "n1~000");
        Files.writeString(node.directory().resolve("port"), "");

        node.open().start(GROUP, List.of());

        assertThat(put()).isGreaterThan(1);
    }

    @Test
    void badSectorsInMarkerFilesDoNotKeepAMemberWithALogFromStarting() throws IOException {
        TestNode node = alone();
        node.close();
        node.store().crash();
        for (String name : List.of("notes/" + GROUP, "port", "runs", "groups/" + GROUP + "/reached")) {
            makeUnreadable(node.directory().resolve(name));
        }

        node.open().start(GROUP, List.of());

        assertThat(put()).isGreaterThan(1);
    }

    @Test
    void aBadSectorInTheVoteFileIsDamageThatLeavingTheGroupFixes() throws IOException {
        TestNode node = alone();
        Await.result(node.host().stop(GROUP));
        makeUnreadable(log(node).resolve(GroupFiles.RaftMeta.NAME));

        assertThatThrownBy(() -> node.start(GROUP, List.of())).isInstanceOf(DamagedGroupException.class);
        assertThat(node.host().damaged()).containsKey(GROUP);

        Await.result(node.host().leave(GROUP));
        assertThat(node.host().onDisk()).isEmpty();
    }

    /** Replaces the file with a directory, which opens but fails every read. */
    private static void makeUnreadable(Path file) throws IOException {
        Files.delete(file);
        Files.createSymbolicLink(file, Files.createTempDirectory(file.getParent(), "unreadable"));
    }

    @Test
    void aTruncatedInitialMembersFileIsNeverAccepted() {
        List<Peer> initialMembers = Stream.of("a~00000001", "b~00000002")
                .map(id -> new Peer(PeerId.parse(id), "host:1", Peer.Kind.VOTER))
                .toList();
        String note = InitialMembersFile.text(initialMembers);

        assertThat(InitialMembersFile.parse(note)).contains(initialMembers);
        assertThat(InitialMembersFile.parse("a~00000001 host:1 VOTER\nb~00000002 host:1 VOTER\n"))
                .as("of an older format")
                .contains(initialMembers);
        for (int length = 0; length < note.length(); length++) {
            assertThat(InitialMembersFile.parse(note.substring(0, length))).isEmpty();
        }
    }

    @Test
    void aSyncThatFailsAtTheStartIsAFailureAndTheLogIsDistrusted() {
        TestNode node = alone();
        Await.result(node.host().stop(GROUP));
        node.disk = path -> {
            throw new IOException("planned");
        };

        assertThatThrownBy(() -> node.start(GROUP, List.of())).hasMessageContaining("planned");

        assertThat(log(node).resolveSibling("distrusted")).exists();
        assertThat(node.host().hasFailed(GROUP)).isTrue();
        node.disk = Disk.REAL;
        node.start(GROUP, List.of());
        assertThat(node.host().hasFailed(GROUP)).isFalse();
    }

    @Test
    void aLogThatFailsAfterAnEarlierFailureIsRewritten() {
        TestNode node = alone();
        Set<String> synced = ConcurrentHashMap.newKeySet();
        node.disk = path -> synced.add(path.getFileName().toString());
        RatisGroup<?, ?, ?> group = (RatisGroup<?, ?, ?>) node.group(GROUP);

        group.failed(new IllegalStateException("planned"));
        group.failed(new IOException("planned"));

        Await.until(() -> synced.contains("rewritten.tmp"), () -> synced);
    }

    @Test
    void aMemberThatRatisClosesHasFailedUntilItRunsAgain() {
        TestNode node = alone();
        node.register.opens = false;

        Objects.requireNonNull(node.host().calls().division(GROUP)).close();

        Await.until(() -> node.register.failure != null, () -> "no attempt to open it");
        assertThat(node.host().hasFailed(GROUP)).isTrue();
        node.register.opens = true;
        Await.until(() -> !node.host().hasFailed(GROUP), node.group(GROUP)::leadership);
        assertThat(put()).isGreaterThan(1);
    }

    @Test
    void aFollowerCatchesUpAlthoughTheRetainedLogIsCorrupt() throws IOException {
        List<TestNode> all = three();
        List<TestNode> others = all.subList(0, 2);
        all.get(2).close();
        put();
        // Each term has its own segment, and a newly opened log keeps only its last two segments in memory.
        for (int term = 0; term < 3; term++) {
            others.forEach(node -> Await.result(node.host().stop(GROUP)));
            others.forEach(node -> node.start(GROUP, List.of()));
            long count = put();
            others.forEach(node -> awaitCount(node, count));
        }
        for (TestNode node : others) {
            for (SegmentFile segment : SegmentFile.list(log(node))) {
                if (!segment.isOpen()) {
                    Files.writeString(segment.path(), "RaftLog1");
                }
            }
        }

        all.get(2).open().start(GROUP, List.of());

        awaitCount(all.get(2), 5);
    }

    @Test
    void aStaleCopyOfADirectoryHasNoVoteUntilItHasCaughtUp() throws IOException {
        List<TestNode> all = three();
        TestNode leader = leader();
        List<TestNode> others = all.stream().filter(node -> node != leader).toList();
        TestNode copy = others.get(0);
        TestNode witness = others.get(1);
        Await.until(
                () -> {
                    CompletableFuture<Long> term = new CompletableFuture<>();
                    witness.host().calls().transport().askTerm(copy.id(), GROUP, term::complete);
                    return Await.result(term) >= 0;
                },
                () -> "they have not met");
        all.forEach(TestNode::close);
        Files.writeString(copy.directory().resolve("runs"), "");

        others.forEach(node -> node.open().start(GROUP, List.of()));

        Await.until(copy.host().staleDetector()::isOutdated, () -> "not noticed");
        copy.close();
        copy.open().start(GROUP, List.of());
        Await.never(Duration.ofMillis(1500), () -> copy.leads(GROUP) || witness.leads(GROUP), () -> "elected");
        assertThat(witness.host().staleDetector().isOutdated()).isFalse();
        assertThat(copy.host().hasCaughtUp(GROUP)).isFalse();
        leader.open().start(GROUP, List.of());
        Await.until(() -> copy.host().hasCaughtUp(GROUP), copy.group(GROUP)::status);
        leader().close();
        assertThat(put()).isGreaterThan(1);
    }

    /** The witness lacks the last entry, which only the leader and the truncated log had. */
    @Test
    void aLogThatHasLostItsEndHasNoVoteUntilItHasCaughtUp() throws IOException {
        List<TestNode> all = three();
        all.get(2).close();
        TestNode witness = all.get(2);
        TestNode whole = all.get(0);
        TestNode shortened = all.get(1);
        long count = put();
        awaitCount(whole, count);
        awaitCount(shortened, count);
        all.forEach(TestNode::close);
        shortened.store().crash();
        cutLastEntry(shortened);

        List.of(shortened, witness).forEach(node -> node.open().start(GROUP, List.of()));
        Await.never(Duration.ofMillis(1500), () -> shortened.leads(GROUP) || witness.leads(GROUP), () -> "elected");

        whole.open().start(GROUP, List.of());
        Await.until(() -> shortened.host().hasCaughtUp(GROUP), shortened.group(GROUP)::status);
        whole.close();
        assertThat(put()).isGreaterThan(count);
    }

    @Test
    void theOnlyReplicaContinuesWithoutItsLogTailAndIsNotSuspectedAgain() throws IOException {
        TestNode node = alone();
        put();
        put();
        node.close();
        node.store().crash();
        cutLastEntry(node);
        cutLastEntry(node);

        RatisGroup<?, ?, ?> group = (RatisGroup<?, ?, ?>) node.open().start(GROUP, List.of());
        leader();
        node.close();

        assertThat(group.hasLostLogEnd()).isFalse();
        assertThat(new LogEndMarker(
                                log(node).resolveSibling("reached"),
                                group.status().appliedIndex())
                        .isLost())
                .isFalse();
    }

    private static void cutLastEntry(TestNode node) throws IOException {
        List<SegmentFile.Found> entries = new ArrayList<>();
        for (SegmentFile segment : SegmentFile.list(log(node))) {
            segment.read(entries);
        }
        SegmentFile.Found last = entries.get(entries.size() - 1);
        Path file = last.segment().path();
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), last.offset()));
    }

    @Test
    void nothingInANewSegmentIsAcknowledgedBeforeItsNameIsDurable() {
        TestNode node = alone();
        List<Path> synced = new CopyOnWriteArrayList<>();
        node.disk = synced::add;
        put();
        assertThat(synced).as("in a segment that is known").isEmpty();
        fillASegment(node);

        assertThat(synced).hasSize(2).endsWith(log(node));
        assertThat(synced.get(0).getFileName().toString()).startsWith("log_0-");
    }

    @Test
    void aMemberFailsIfTheNameOfANewSegmentCannotBeSynced() {
        TestNode node = alone();
        node.disk = path -> {
            throw new IOException("planned");
        };

        assertThatThrownBy(() -> fillASegment(node)).isInstanceOf(UnavailableException.class);

        assertThat(node.host().hasFailed(GROUP)).isTrue();
        node.disk = Disk.REAL;
        assertThat(put()).isGreaterThan(2);
    }

    private static void fillASegment(TestNode node) {
        for (int megabytes = 0; megabytes < 4; megabytes++) {
            Await.result(node.group(GROUP).propose(new Register.Put(Bytes.wrap(new byte[1 << 20]))));
        }
    }

    @Test
    void manySmallEntriesAreFlushedBeforeTheAgeOrSizeLimit() {
        TestNode node = alone();
        GroupStateMachine<?, ?, ?> machine = ((RatisGroup<?, ?, ?>) node.group(GROUP)).machine();
        node.host().flush();
        long flushed = machine.durable().index();

        machine.notifyTermIndexUpdated(machine.applied().term(), flushed + 20_001);

        Await.within(Duration.ofSeconds(30), () -> machine.durable().index() > flushed, machine::durable);
    }
}
