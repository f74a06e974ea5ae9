package io.tidemark.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.ratis.disk.Disk;
import io.tidemark.raft.ratis.log.GroupFiles;
import io.tidemark.raft.ratis.log.RatisSettings;
import io.tidemark.raft.ratis.log.SegmentFile;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class ThreeHostsTest {
    private static final GroupId GROUP = new GroupId(new UUID(3, 4));

    @TempDir
    private Path directory;

    private final Map<PeerId, TestNode> nodes = new ConcurrentHashMap<>();
    private final List<TestNode> members = new ArrayList<>();
    private List<Peer> initialMembers = List.of();

    @BeforeEach
    void openAll() {
        for (int i = 1; i <= 3; i++) {
            members.add(new TestNode(new PeerId("n" + i, "0000000" + i), directory, nodes).open());
        }
        initialMembers = members.stream().map(TestNode::peer).toList();
    }

    @AfterEach
    void close() {
        CompletableFuture.allOf(nodes.values().stream()
                        .map(node -> CompletableFuture.runAsync(
                                node::close, task -> new Thread(task, "close-" + node.id()).start()))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    private TestNode form() {
        members.forEach(node -> node.start(GROUP, initialMembers));
        return leader();
    }

    private TestNode leader() {
        Await.until(() -> nodes.values().stream().anyMatch(node -> node.leads(GROUP)), this::states);
        return nodes.values().stream()
                .filter(node -> node.leads(GROUP))
                .findFirst()
                .orElseGet(this::leader);
    }

    private TestNode follower() {
        return members.stream()
                .filter(node -> node.isOpen() && !node.leads(GROUP))
                .findFirst()
                .orElseThrow();
    }

    private String states() {
        StringBuilder text = new StringBuilder();
        for (TestNode node : nodes.values()) {
            text.append(node.id()).append(": ");
            text.append(node.isOpen() ? node.host().find(GROUP).map(Group::status) : "closed");
            text.append('\n');
        }
        return text.toString();
    }

    private long put(String text) {
        return put(Register.Put.of(text));
    }

    /**
     * Returns the number under which the command was stored. On a busy machine the leader may change in the meantime.
     */
    private long put(Register.Put command) {
        return Await.available(() -> Await.result(leader().group(GROUP).propose(command)), this::states);
    }

    /** Retries on the next leader if the leader changes, unless the change already took effect. */
    private void change(List<Peer> expected, List<Peer> wanted) {
        Await.available(
                () -> {
                    TestNode leader = leader();
                    return leader.host()
                                    .committedMembers(GROUP)
                                    .filter(members -> Set.copyOf(members).equals(Set.copyOf(wanted)))
                                    .isPresent()
                            || Await.result(leader.host()
                                    .changeMembers(GROUP, expected, wanted)
                                    .thenApply(done -> true));
                },
                this::states);
    }

    private void awaitCount(TestNode node, long count) {
        Await.until(() -> node.count(GROUP) == count, this::states);
    }

    /** A vote that a power loss undoes could be granted twice in one term. */
    @Test
    void noVoteIsSentBeforeItIsDurable() {
        members.forEach(node -> node.disk = path -> {
            if (Files.isDirectory(path) && GroupFiles.RaftMeta.read(path).term() > 0) {
                throw new IOException("no name in " + path + " is durable");
            }
        });
        AtomicBoolean led = new AtomicBoolean();
        members.forEach(node -> node.start(GROUP, initialMembers));
        Await.until(
                () -> {
                    led.compareAndSet(false, members.stream().anyMatch(node -> node.leads(GROUP)));
                    return led.get()
                            || members.stream()
                                    .anyMatch(node ->
                                            node.group(GROUP).leadership().term() > 2);
                },
                this::states);
        assertThat(led).as(this::states).isFalse();

        members.forEach(node -> node.disk = Disk.REAL);

        assertThat(put("m")).isEqualTo(1);
    }

    @Test
    void allMembersApplyTheSameCommands() {
        form();

        long last = 0;
        for (int i = 1; i <= 10; i++) {
            last = put("m" + i);
        }

        for (TestNode node : members) {
            awaitCount(node, last);
            try (var view = node.group(GROUP).localView()) {
                assertThat(Register.text(view, last)).isEqualTo("m10");
            }
        }
    }

    /**
     * Only coalesced heartbeats keep the followers from campaigning. On a busy machine the leader may change
     * beforehand.
     */
    @Test
    void followersOfAnIdleLeaderDoNotCampaign() {
        form();
        long last = put("m");
        members.forEach(node -> awaitCount(node, last));

        long[] newestTerm = {-1};
        long[] sinceNanos = {0};
        Await.until(
                () -> {
                    long term = members.stream()
                            .mapToLong(node -> node.group(GROUP).leadership().term())
                            .max()
                            .orElseThrow();
                    if (term != newestTerm[0]) {
                        newestTerm[0] = term;
                        sinceNanos[0] = System.nanoTime();
                    }
                    return System.nanoTime() - sinceNanos[0]
                            > TimeUnit.MILLISECONDS.toNanos(3 * RatisSettings.ELECTION_TIMEOUT_MAX_MILLIS);
                },
                this::states);
    }

    @Test
    void followerRefusesWithTheLeadersName() {
        form();

        Await.until(() -> refusesWithTheLeadersName(follower()), this::states);
    }

    /** Also false if the leader changed in the meantime. */
    private boolean refusesWithTheLeadersName(TestNode follower) {
        try {
            Await.result(follower.group(GROUP).read()).close();
            return false;
        } catch (UnavailableException reading) {
            try {
                Await.result(follower.group(GROUP).propose(Register.Put.of("x")));
                return false;
            } catch (UnavailableException proposing) {
                return proposing.reason() == UnavailableException.Reason.NOT_LEADER
                        && leader().id().equals(proposing.leader());
            }
        }
    }

    @Test
    void readOnTheLeaderSeesAcknowledgedWrites() {
        form();
        long number = put("a");

        try (var view = Await.available(() -> Await.result(leader().group(GROUP).read()), this::states)) {
            assertThat(Register.count(view)).isEqualTo(number);
        }
    }

    @Test
    void commandsShareEntriesUnderLoad() {
        form();

        int entries = Await.available(() -> entriesOf(leader(), 2000), this::states);

        assertThat(entries).isLessThan(1000);
    }

    /** The number of entries into which the leader batched the commands. */
    private static int entriesOf(TestNode leader, int commands) {
        int before = leader.register.entries.get();
        List<CompletableFuture<Long>> replies = new ArrayList<>();
        for (int i = 0; i < commands; i++) {
            replies.add(leader.group(GROUP).propose(Register.Put.of("m" + i)));
        }
        replies.forEach(Await::result);
        return leader.register.entries.get() - before;
    }

    @Test
    void groupOutlivesItsLeaderWhichCatchesUpFromTheLog() {
        TestNode first = form();
        put("a");

        first.close();
        long last = put("b");
        first.open();
        first.start(GROUP, initialMembers);

        awaitCount(first, last);
        assertThat(first.register.replacements.get()).isZero();
    }

    @Test
    void anInitialMemberThatStartsAfterTheLeaderIsLostCompletesAMajority() {
        members.subList(0, 2).forEach(node -> node.start(GROUP, initialMembers));
        long last = put("a");
        members.subList(0, 2).forEach(node -> awaitCount(node, last));

        leader().close();
        members.get(2).start(GROUP, initialMembers);

        assertThat(put("b")).isGreaterThan(last);
        awaitCount(members.get(2), last + 1);
    }

    @Test
    void proposalsInFlightCompleteWhenTheLeaderStops() {
        TestNode first = form();
        Group<Register.Put, Long> group = first.group(GROUP);
        List<CompletableFuture<Long>> replies = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            replies.add(group.propose(Register.Put.of("m" + i)));
        }

        first.close();

        CompletableFuture<Void> all = CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new));
        Await.until(all::isDone, this::states);
        long acknowledged =
                replies.stream().filter(r -> !r.isCompletedExceptionally()).count();
        long next = put("next");
        assertThat(next).isGreaterThan(acknowledged);
    }

    /** Closes a follower, then has the others write the given amount. */
    private TestNode leaveBehind(int megabytes) {
        TestNode away = follower();
        away.close();
        Bytes large = Bytes.wrap(new byte[1 << 20]);
        for (int i = 0; i < megabytes; i++) {
            put(new Register.Put(large));
        }
        return away;
    }

    private List<TestNode> open() {
        return members.stream().filter(TestNode::isOpen).toList();
    }

    /** Fills the disks, so that the logs are purged as far as the running members allow. */
    private void fillDisks() {
        fillDisks(20);
    }

    private void fillDisks(long lastPurgedIndex) {
        open().forEach(node -> node.freeBytes = 0);
        open().forEach(node -> Await.until(() -> node.host().isDiskFull(), () -> "not full"));
        open().forEach(node -> node.host().flush());
        Path log = log(leader());
        Await.until(() -> first(log) > lastPurgedIndex, () -> "first index " + first(log));
        open().forEach(node -> node.freeBytes = Long.MAX_VALUE);
    }

    private Path log(TestNode node) {
        return directory.resolve(node.id().node()).resolve("groups/" + GROUP + "/current");
    }

    @Test
    void logsAreKeptForAMemberThatIsAwayAndPurgedWhenItIsBack() {
        form();
        put("a");
        TestNode away = leaveBehind(60);
        open().forEach(node -> node.host().flush());

        away.open();
        away.start(GROUP, initialMembers);

        awaitCount(away, put("after"));
        assertThat(away.register.replacements.get()).isZero();
        for (TestNode node : members) {
            Await.until(
                    () -> {
                        node.host().flush();
                        return first(log(node)) > 20;
                    },
                    () -> node.id() + ": first index " + first(log(node)));
        }
    }

    @Test
    void memberThatWasOfflineForLongCatchesUpBySnapshot() {
        form();
        put("a");
        TestNode away = leaveBehind(60);
        fillDisks();

        away.open();
        away.start(GROUP, initialMembers);

        awaitCount(away, put("while it is filled"));
        // The content becomes visible shortly before the listener is notified.
        Await.until(() -> away.register.replacements.get() > 0, this::states);
        awaitCount(away, put("after"));
    }

    /**
     * Each term starts a segment, so a log often begins right after the last entry of a member that has missed an
     * election.
     */
    @Test
    void memberWhoseSnapshotEndsWhereTheLeadersLogBeginsCatchesUp() {
        form();
        TestNode away = follower();
        awaitCount(away, put("a"));
        long last = away.group(GROUP).status().appliedIndex();
        away.close();
        open().forEach(node -> Await.result(node.host().stop(GROUP)));
        open().forEach(node -> node.start(GROUP, initialMembers));
        for (int i = 0; i < 20; i++) { // Ratis never purges the last 16 entries.
            put("b");
        }
        long count = put("c");
        open().forEach(node -> awaitCount(node, count));
        fillDisks(last);

        away.open();
        away.start(GROUP, initialMembers);

        awaitCount(away, count);
    }

    @Test
    void memberGetsASnapshotAlthoughItsFirstDonorsFail() {
        form();
        put("a");
        TestNode away = leaveBehind(60);
        fillDisks();
        away.failures.set(7);

        away.open();
        away.start(GROUP, initialMembers);

        awaitCount(away, put("after"));
        assertThat(away.failures.get()).isNegative();
    }

    private static long first(Path log) {
        try {
            List<SegmentFile> segments = SegmentFile.list(log);
            return segments.isEmpty() ? -1 : segments.get(0).start();
        } catch (java.io.IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void memberIsAddedAndAnotherRemoved() {
        form();
        put("a");
        TestNode fourth = new TestNode(new PeerId("n4", "00000004"), directory, nodes).open();
        fourth.start(GROUP, List.of());
        TestNode leaving = follower();
        List<Peer> four = new ArrayList<>(initialMembers);
        four.add(fourth.peer());
        List<Peer> three =
                four.stream().filter(peer -> !peer.id().equals(leaving.id())).toList();

        change(initialMembers, four);
        change(four, three);
        Await.result(leaving.host().leave(GROUP));

        awaitCount(fourth, put("b"));
        assertThat(leader().group(GROUP).status().members())
                .extracting(member -> member.peer().id())
                .containsExactlyInAnyOrderElementsOf(
                        three.stream().map(Peer::id).toList());
    }

    /**
     * The node has the address of a peer that the others still list, and could otherwise elect a leader that lacks
     * committed entries.
     */
    @Test
    void nodeThatLostItsDiskDoesNotAnswerForItsFormerPeerId() {
        // Either of the first two nodes may be the leader when the disk is lost: both have all acknowledged entries.
        TestNode leader = form();
        List<TestNode> others = members.stream().filter(node -> node != leader).toList();
        TestNode lost = others.get(0);
        TestNode behind = others.get(1);
        awaitCount(behind, put("a"));
        behind.close();
        long acknowledged = put("only on the leader and the disk that is lost");
        int port = Integer.parseInt(lost.peer().address().replaceFirst(".*:", ""));
        lost.close();
        leader.close();

        TestNode reborn = new TestNode(new PeerId(lost.id().node(), "00000009"), directory.resolve("new"), nodes);
        reborn.openOn(port).start(GROUP, List.of());
        behind.open();
        behind.start(GROUP, initialMembers);

        Await.never(Duration.ofSeconds(3), () -> behind.leads(GROUP), this::states);
        assertThat(reborn.group(GROUP).status().appliedIndex()).isNegative();
        leader.open();
        leader.start(GROUP, initialMembers);
        awaitCount(behind, acknowledged);
    }

    /** One of the two followers is a listener before it becomes a voter; when the leader dies, both are needed. */
    @Test
    void listenerThatWasPromotedVotes() {
        TestNode first = members.get(0);
        Peer second = members.get(1).peer();
        Peer third = members.get(2).peer();
        Peer listening = new Peer(second.id(), second.address(), Peer.Kind.LISTENER);
        List<Peer> one = List.of(first.peer());
        List<Peer> oneHeard = List.of(first.peer(), listening);
        List<Peer> twoHeard = List.of(first.peer(), third, listening);
        first.start(GROUP, one);
        members.get(1).start(GROUP, List.of());
        members.get(2).start(GROUP, List.of());
        put("a");
        change(one, oneHeard);
        change(oneHeard, twoHeard);
        change(twoHeard, initialMembers);
        members.forEach(node -> awaitCount(node, put("b")));

        first.close();

        awaitCount(members.get(1), put("c"));
        awaitCount(members.get(2), put("d"));
    }

    /** The only voter has persisted the listener's promotion, but no other member has learned of it. */
    @Test
    void listenerVotesForACandidateThatCountsItAsAVoter() {
        TestNode first = members.get(0);
        TestNode second = members.get(1);
        Peer listening = new Peer(second.id(), second.peer().address(), Peer.Kind.LISTENER);
        List<Peer> heard = List.of(first.peer(), listening);
        List<Peer> both = initialMembers.subList(0, 2);
        first.start(GROUP, List.of(first.peer()));
        second.start(GROUP, List.of());
        put("a");
        change(List.of(first.peer()), heard);
        awaitCount(second, put("b"));
        second.close();
        CompletableFuture<Void> promotion = first.host().changeMembers(GROUP, heard, both);
        Await.until(() -> !previousMembers(first).isEmpty(), this::states);
        first.close();
        assertThat(promotion).failsWithin(Duration.ofSeconds(60));

        first.open();
        second.open();
        first.start(GROUP, List.of());
        second.start(GROUP, List.of());

        awaitCount(second, put("c"));
    }

    private static Collection<?> previousMembers(TestNode node) {
        return Objects.requireNonNull(node.host().calls().division(GROUP))
                .getRaftConf()
                .getPreviousPeers();
    }

    @Test
    void membersChangeOnlyIfTheyAreAsExpected() {
        form();

        assertThatThrownBy(() -> Await.available(
                        () -> Await.result(leader().host()
                                .changeMembers(GROUP, initialMembers.subList(0, 2), initialMembers.subList(0, 1))
                                .thenApply(done -> true)),
                        this::states))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void leadershipIsHandedOver() {
        TestNode leader = form();
        put("a");
        TestNode target = follower();

        Await.until(() -> leads(target), this::states);

        Await.until(() -> target.register.leadingTerm.get() >= 0, this::states);
        Await.until(() -> leader.register.leadingTerm.get() < 0, this::states);
    }

    /**
     * Whether leadership was transferred to the target. The leader may lose it first, or the target may be too slow to
     * take over.
     */
    private boolean leads(TestNode target) {
        try {
            Await.result(leader().host().transferLeadership(GROUP, target.id()));
        } catch (UnavailableException e) {
            return false;
        }
        return target.leads(GROUP);
    }

    @Test
    void leaderKnowsItsFollowersLag() {
        form();
        put("a");

        Await.until(
                () -> leader().group(GROUP).status().members().stream()
                        .allMatch(member -> member.current() && member.lag() == 0),
                this::states);

        TestNode away = follower();
        away.close();
        Await.until(
                () -> leader().group(GROUP).status().members().stream()
                        .filter(member -> member.peer().id().equals(away.id()))
                        .allMatch(GroupStatus.Member::offline),
                this::states);
    }
}
