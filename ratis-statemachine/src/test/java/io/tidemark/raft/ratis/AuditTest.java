package io.tidemark.raft.ratis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.RaftTables;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.ratis.audit.AuditSchedule;
import io.tidemark.raft.ratis.audit.AuditStatus;
import io.tidemark.raft.ratis.audit.AuditStatus.Agreement;
import io.tidemark.raft.ratis.audit.ReplicaAudit;
import io.tidemark.raft.ratis.log.SegmentFile;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.View;
import io.tidemark.storage.WriteBatch;
import io.tidemark.storage.rocks.RocksOptions;
import io.tidemark.storage.rocks.RocksStore;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the audit with real hosts on RocksDB, whose replicas diverge or have corrupt files. */
class AuditTest {
    private static final GroupId GROUP = new GroupId(new UUID(3, 1));
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration SOON = Duration.ofMillis(150);
    private static final Duration NEVER = Duration.ofDays(1);
    private static final AuditSchedule ONCE = new AuditSchedule(POLL, SOON, SOON, NEVER);
    private static final AuditSchedule AGAIN_AND_AGAIN = new AuditSchedule(POLL, SOON, SOON, SOON);
    private static final AuditSchedule ON_DEMAND = new AuditSchedule(POLL, NEVER, SOON, NEVER);

    @TempDir
    private Path directory;

    private final Map<PeerId, TestNode> byId = new ConcurrentHashMap<>();
    private final List<TestNode> nodes = new ArrayList<>();
    private final Map<TestNode, Ledger> ledgers = new HashMap<>();
    private List<Peer> initialMembers = List.of();
    private long stored;

    private void form(int count, int featureLevel, AuditSchedule schedule) {
        for (int i = 1; i <= count; i++) {
            TestNode node = new TestNode(new PeerId("n" + i, "0000000" + i), directory, byId);
            node.featureLevel = featureLevel;
            node.tables = List.of(RaftTables.GROUP_STATE, Ledger.INFO, Ledger.MESSAGES);
            node.opensWith = RocksStore.open(store(node), node.tables, new RocksOptions(8 << 20, 4 << 20, 1, null));
            nodes.add(node.open());
        }
        schedule(schedule);
        initialMembers = nodes.stream().map(TestNode::peer).toList();
        nodes.forEach(node -> start(node, initialMembers));
    }

    private void start(TestNode node, List<Peer> with) {
        ledgers.put(node, new Ledger());
        Await.result(node.host().start(new GroupSpec<>(GROUP, "G", with, ledger(node), new Register())));
    }

    @AfterEach
    void close() {
        nodes.stream()
                .map(node -> CompletableFuture.runAsync(node::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        nodes.forEach(node -> node.opensWith.close());
    }

    private Path store(TestNode node) {
        return directory.resolve(node.id().node() + "-store");
    }

    private Ledger ledger(TestNode node) {
        return Objects.requireNonNull(ledgers.get(node));
    }

    private void schedule(AuditSchedule schedule) {
        nodes.forEach(node -> node.host().audit().reschedule(schedule));
    }

    private static ReplicaAudit audit(TestNode node) {
        return node.host().audit().of(GROUP).orElseThrow();
    }

    private static GroupStore content(TestNode node) {
        return node.opensWith.open(GROUP.toString());
    }

    private static boolean isDamaged(TestNode node) {
        return node.host().damaged().containsKey(GROUP);
    }

    private String states() {
        return nodes.stream()
                .map(node -> node.id() + " " + node.host().damaged()
                        + node.host().audit().of(GROUP).map(ReplicaAudit::status))
                .toList()
                .toString();
    }

    private TestNode leader() {
        Await.until(() -> nodes.stream().anyMatch(node -> node.leads(GROUP)), this::states);
        return nodes.stream().filter(node -> node.leads(GROUP)).findFirst().orElseGet(this::leader);
    }

    private List<TestNode> others(TestNode one) {
        return nodes.stream().filter(node -> node != one).toList();
    }

    private static String message(long number) {
        return "message " + number + ";" + "x".repeat(400);
    }

    /** Returns once all running nodes have applied the messages. */
    private void put(int count) {
        for (int i = 0; i < count; i++) {
            Register.Put next = Register.Put.of(message(stored + 1));
            stored = Await.available(() -> Await.result(leader().group(GROUP).propose(next)), this::states);
        }
        long index = leader().group(GROUP).status().appliedIndex();
        await(nodes, node -> isDamaged(node) || node.group(GROUP).status().appliedIndex() >= index);
    }

    private void await(List<TestNode> some, Predicate<TestNode> condition) {
        Await.until(() -> some.stream().allMatch(condition), this::states);
    }

    private void await(List<TestNode> some, Agreement agreement) {
        await(some, node -> audit(node).status().agreement() == agreement);
    }

    private void assertWhole(TestNode node) {
        await(List.of(node), one -> Ledger.count(content(one)) == stored);
        for (long number = 1; number <= stored; number++) {
            assertThat(content(node).get(Ledger.MESSAGES, Register.key(number))).isEqualTo(Bytes.utf8(message(number)));
        }
    }

    private void assertNobodyStops() {
        Await.never(POLL.multipliedBy(15), () -> nodes.stream().anyMatch(AuditTest::isDamaged), this::states);
    }

    /** Changes a byte of the message in the node's files. */
    private void rot(TestNode node, long number) throws IOException {
        node.opensWith.flush();
        flip(store(node), ".blob", "message " + number + ";");
        assertThatThrownBy(() -> content(node).get(Ledger.MESSAGES, Register.key(number)))
                .isInstanceOf(CorruptException.class);
    }

    private static void flip(Path folder, String name, String text) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(one -> one.getFileName().toString().contains(name))
                    .toList()) {
                int at = Files.readString(file, ISO_8859_1).indexOf(text);
                if (at >= 0) {
                    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
                        bytes.seek(at);
                        bytes.write('?');
                    }
                }
            }
        }
    }

    private static void empty(TestNode node) {
        WriteBatch batch = content(node).batch();
        batch.deleteRange(Ledger.INFO, Bytes.EMPTY, null);
        batch.deleteRange(Ledger.MESSAGES, Bytes.EMPTY, null);
        content(node).write(batch);
    }

    /** Rebuilds a damaged replica as the reconciler does. */
    private void refill(TestNode node) {
        List<Peer> rest = initialMembers.stream()
                .filter(peer -> !peer.id().equals(node.id()))
                .toList();
        change(initialMembers, rest);
        Await.available(() -> Await.result(node.host().leave(GROUP).thenApply(left -> true)), this::states);
        start(node, List.of());
        change(rest, initialMembers);
    }

    private void change(List<Peer> from, List<Peer> to) {
        Await.available(
                () -> leader().host().committedMembers(GROUP).map(List::size).orElse(0) == to.size()
                        || Await.result(
                                leader().host().changeMembers(GROUP, from, to).thenApply(done -> true)),
                this::states);
    }

    private static String evidence(TestNode node, String file) throws IOException {
        try (Stream<Path> places = Files.list(node.directory().resolve("evidence"))) {
            return Files.readString(places.findFirst().orElseThrow().resolve(file));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDivergedReplicaStopsKeepsItsRowsAndIsRebuilt(boolean leads) throws IOException {
        form(3, 7, ONCE);
        put(3);
        await(nodes, Agreement.AGREED);
        TestNode wrong = leads ? leader() : others(leader()).get(0);

        ledger(wrong).reading = message -> Bytes.utf8("misread");
        put(1);

        await(List.of(wrong), AuditTest::isDamaged);
        assertThat(wrong.host().damaged().get(GROUP)).contains("differs from the majority");
        assertThat(wrong.host().hasFailed(GROUP)).isTrue();
        assertThat(evidence(wrong, "report")).contains("tables [info] differ");
        assertThat(others(wrong))
                .noneMatch(AuditTest::isDamaged)
                .allMatch(node -> audit(node).trouble().isEmpty());
        refill(wrong);
        put(1);
        assertWhole(wrong);
        await(nodes, Agreement.AGREED);
        assertThat(evidence(wrong, "rows"))
                .contains("messages 0000000000000004 "
                        + Base64.getEncoder()
                                .encodeToString(Bytes.utf8("misread").toArray()));
    }

    @Test
    void differentCompressionOrEquivalentWritesStopNoReplica() {
        form(3, 7, ONCE);
        await(nodes, Agreement.AGREED);
        TestNode leader = leader();
        TestNode other = others(leader).get(0);
        long first = audit(other).status().comparedIndex();

        ledger(other).packing = message -> message.concat(Bytes.utf8(" "));
        put(20);
        long compared = audit(leader).status().checksumsCompared();
        await(List.of(leader), node -> audit(node).status().checksumsCompared() >= compared + 4);
        assertThat(audit(leader).status().checksumsDiffered()).isZero();

        ledger(other).isWasteful = true;
        put(1);
        await(nodes, node -> audit(node).status().comparedIndex() > first + 21);
        assertThat(nodes).allMatch(node -> audit(node).status().agreement() == Agreement.AGREED);
        assertNobodyStops();
    }

    @Test
    void withoutAMajorityThatAgreesAllAreKept() {
        form(3, 7, ONCE);
        await(nodes, Agreement.AGREED);

        nodes.forEach(
                node -> ledger(node).reading = message -> Bytes.utf8(node.id().node()));
        put(1);

        await(nodes, Agreement.UNDECIDED);
        assertThat(nodes).allMatch(node -> audit(node).trouble().isPresent());
        assertNobodyStops();
    }

    @Test
    void twoEmptyReplicasAreRebuiltOneByOneOnceTheClusterHasTheFeatureLevel() {
        form(3, 6, ONCE);
        put(3);
        TestNode full = others(leader()).get(0);
        List<TestNode> empty = others(full);
        empty.forEach(AuditTest::empty);
        await(nodes, node -> audit(node).status().scrubs() > 0);
        assertNobodyStops();
        assertThat(nodes).allMatch(node -> audit(node).status().checksumIndex() < 0);

        nodes.forEach(node -> node.featureLevel = 7);

        for (TestNode next : empty) {
            await(List.of(next), AuditTest::isDamaged);
            assertThat(others(next)).noneMatch(AuditTest::isDamaged);
            refill(next);
            assertWhole(next);
        }
        await(nodes, Agreement.AGREED);
        assertWhole(full);
    }

    /** The replica can't start, so it takes part in no comparison. */
    @Test
    void theOnlyReplicaWithMessagesIsKeptAlthoughItIsDamaged() throws IOException {
        form(3, 6, ONCE);
        put(3);
        TestNode full = others(leader()).get(0);
        others(full).forEach(AuditTest::empty);
        Await.result(full.host().stop(GROUP));
        Files.writeString(full.directory().resolve("groups/" + GROUP + "/damaged"), "by hand");
        nodes.forEach(node -> node.featureLevel = 7);

        Await.until(
                () -> refusalToLeave(full).contains("up to sequence 3, and another replica only up to 0"),
                this::states);

        assertThat(Ledger.count(content(full))).isEqualTo(3);
        assertThat(evidence(full, "report")).contains("up to sequence 3");
        await(others(full), node -> audit(node).status().comparedIndex() >= 0);
        assertThat(others(full))
                .as("without the third one's report")
                .allMatch(node -> audit(node).status().agreement() == Agreement.UNKNOWN);
    }

    private static String refusalToLeave(TestNode node) {
        return assertThatThrownBy(() -> Await.result(node.host().leave(GROUP)))
                .isInstanceOf(UnavailableException.class)
                .actual()
                .toString();
    }

    @Test
    void aReplicaKnownToBeEmptyLetsTheOthersCampaignFirst() {
        form(2, 6, ONCE);
        put(3);
        TestNode full = leader();
        TestNode empty = others(full).get(0);
        empty(empty);
        assertThat(asksForAVote(empty, full)).isTrue();

        nodes.forEach(node -> node.featureLevel = 7);
        await(List.of(empty), Agreement.EMPTY);

        await(List.of(empty), node -> full.leads(GROUP) && !asksForAVote(node, full));
    }

    private static boolean asksForAVote(TestNode candidate, TestNode voter) {
        return candidate.host().calls().hasOpened(GROUP, voter.id());
    }

    @Test
    void aMajorityThatBeganEmptyAndHasStoredMoreOverrulesNoReplica() {
        form(3, 6, ONCE);
        put(3);
        TestNode full = nodes.get(0);
        others(full).forEach(AuditTest::empty);
        put(5);

        nodes.forEach(node -> node.featureLevel = 7);

        await(nodes, Agreement.UNDECIDED);
        assertNobodyStops();
        assertThat(Ledger.count(content(full))).isEqualTo(8);
    }

    @Test
    void theScrubRepairsBadAndMissingBlocksOnAllReplicas() throws IOException {
        form(3, 7, ON_DEMAND);
        put(3);
        rot(nodes.get(0), 1);
        rot(nodes.get(0), 2);
        rot(nodes.get(1), 2);
        rot(nodes.get(1), 3);
        rot(nodes.get(2), 3);
        WriteBatch loss = content(nodes.get(2)).batch();
        loss.delete(Ledger.MESSAGES, Register.key(1));
        content(nodes.get(2)).write(loss);

        schedule(ONCE);

        await(nodes, node -> audit(node).status().repairedRows() == 2);
        nodes.forEach(this::assertWhole);
        assertNobodyStops();
    }

    @Test
    void twoReplicasWhoseReadersFindCorruptionAreRepaired() throws IOException {
        form(3, 7, ON_DEMAND);
        put(2);
        List<TestNode> hit = nodes.subList(0, 2);
        rot(hit.get(0), 1);
        rot(hit.get(1), 2);

        for (int i = 0; i < 2; i++) {
            Bytes key = Register.key(i + 1);
            try (View view = hit.get(i).group(GROUP).localView()) {
                assertThatThrownBy(() -> view.get(Ledger.MESSAGES, key)).isInstanceOf(CorruptException.class);
            }
        }

        await(hit, node -> audit(node).status().repairedRows() == 1);
        put(1);
        nodes.forEach(this::assertWhole);
        assertThat(nodes).noneMatch(AuditTest::isDamaged);
    }

    @Test
    void donorsWithBadBlocksKeepRunningAndServeASnapshotToANewMember() throws IOException {
        form(3, 7, ON_DEMAND);
        put(2);
        TestNode joining = others(leader()).get(0);
        List<TestNode> donors = others(joining);
        List<Peer> rest = donors.stream().map(TestNode::peer).toList();
        change(initialMembers, rest);
        Await.result(joining.host().leave(GROUP));
        rot(donors.get(0), 1);
        rot(donors.get(1), 2);

        start(joining, List.of());
        change(rest, initialMembers);

        assertWhole(joining);
        assertThat(donors).noneMatch(node -> node.host().hasFailed(GROUP));
        assertThat(donors).anyMatch(node -> audit(node).status().repairedRows() == 1);
    }

    @Test
    void aReplicaIsNotEmptiedBeforeOthersHaveTakenTheRowsThatOnlyItHolds() throws IOException {
        form(3, 7, ON_DEMAND);
        put(2);
        TestNode failing = others(leader()).get(0);
        for (TestNode other : others(failing)) {
            rot(other, 1);
        }

        ledger(failing).reading = message -> {
            throw new CorruptException("a row is missing");
        };
        put(1);
        await(List.of(failing), AuditTest::isDamaged);
        refill(failing);

        assertWhole(failing);
    }

    @Test
    void aScrubThatFindsNothingDoesNotClearTheDamageThatHasStoppedAReplica() {
        form(3, 7, new AuditSchedule(POLL.multipliedBy(5), NEVER, Duration.ofMillis(1), NEVER));
        put(2);
        TestNode failing = others(leader()).get(0);
        await(List.of(failing), node -> audit(node).suspect(new CorruptException("a false alarm")));

        ledger(failing).reading = message -> {
            throw new CorruptException("a row is missing");
        };
        put(1);

        assertThat(failing.host().damaged().get(GROUP)).contains("its content can't be read");
    }

    @Test
    void theOnlyReplicaWithMessagesInstallsNoSnapshotOfAnEmptyOne() {
        form(3, 6, ON_DEMAND);
        put(3);
        TestNode full = others(leader()).get(0);
        others(full).forEach(AuditTest::empty);

        CompletableFuture<?> installed = ((RatisGroup<?, ?, ?>) full.group(GROUP)).install(TermIndex.valueOf(1, 1));

        Await.never(POLL.multipliedBy(50), installed::isDone, this::states);
        assertWhole(full);
    }

    @Test
    void aReplicaIsKeptWhileNoOtherOneIsIntact() throws IOException {
        form(3, 7, ON_DEMAND);
        put(1);
        for (TestNode node : nodes) {
            rot(node, 1);
        }

        schedule(ONCE);

        await(nodes, node -> audit(node).trouble().isPresent());
        assertNobodyStops();
        TestNode marked = nodes.get(0);
        Files.writeString(marked.directory().resolve("groups/" + GROUP + "/damaged"), "by hand");
        assertThatThrownBy(() -> Await.result(marked.host().leave(GROUP))).isInstanceOf(UnavailableException.class);
        assertThat(Ledger.count(content(marked))).isEqualTo(1);
    }

    @Test
    void aSingleReplicaReportsItsScrubFindingsAndKeepsRunning() throws IOException {
        form(1, 7, AGAIN_AND_AGAIN);
        put(2);
        TestNode only = nodes.get(0);

        rot(only, 1);

        await(nodes, node -> audit(node).trouble().isPresent());
        AuditStatus status = audit(only).status();
        assertThat(status.damage()).contains("row 0000000000000001 of table messages");
        assertThat(status.checksumIndex()).isNegative();
        put(1);
        assertThat(only.host().hasFailed(GROUP)).isFalse();
    }

    @Test
    void theScrubFindsADamagedSegmentOfTheLog() throws IOException {
        form(1, 7, ON_DEMAND);
        put(2);
        TestNode only = nodes.get(0);
        Await.result(only.host().stop(GROUP));
        start(only, initialMembers);
        put(1); // In a new term, which starts a new segment.
        Path log = only.directory().resolve("groups/" + GROUP + "/current");
        Await.until(() -> isSound(log), this::states);
        flip(log, "log_0-", "message 1;");
        assertThat(isSound(log)).isFalse();

        schedule(ONCE);

        Await.until(() -> isSound(log), this::states);
        put(1);
        assertWhole(only);
    }

    private static boolean isSound(Path log) {
        try {
            for (SegmentFile segment : SegmentFile.list(log)) {
                if (!segment.isOpen() && !segment.read(new ArrayList<>())) {
                    return false;
                }
            }
            return true;
        } catch (IOException changing) {
            return false;
        }
    }
}
