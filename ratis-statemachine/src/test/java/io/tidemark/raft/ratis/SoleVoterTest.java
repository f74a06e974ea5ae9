package io.tidemark.raft.ratis;

import static org.apache.ratis.server.impl.PrivateFields.field;
import static org.apache.ratis.server.impl.PrivateFields.set;
import static org.apache.ratis.server.impl.PrivateFields.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.View;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.segmented.LogWorker;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A group with one voter. */
@Execution(ExecutionMode.CONCURRENT)
class SoleVoterTest {
    private static final GroupId GROUP = new GroupId(new UUID(11, 12));

    /** Long enough for an entry that isn't blocked to complete. */
    private static final Duration A_LOOK = Duration.ofMillis(150);

    @TempDir
    private Path directory;

    private final Map<PeerId, TestNode> nodes = new ConcurrentHashMap<>();
    private TestNode first;

    @BeforeEach
    void found() {
        first = open(1);
        first.start(GROUP, List.of(first.peer()));
        Await.until(() -> first.leads(GROUP), this::states);
        Await.result(propose("first"));
    }

    @AfterEach
    void close() {
        Await.result(CompletableFuture.allOf(nodes.values().stream()
                .map(node -> blockingExecutor(() -> {
                    node.close();
                    return node;
                }))
                .toArray(CompletableFuture[]::new)));
    }

    @Test
    void nothingIsCommittedAppliedOrAnsweredBeforeItsSyncHasReturned() throws IOException {
        HeldSegment segment = holdSegment();
        long count = first.count(GROUP);
        long committed = log().getLastCommittedIndex();
        Sync sync = segment.holdNext();
        CompletableFuture<Long> answer = propose("held");
        try {
            Await.result(sync.begun);
            Await.never(
                    A_LOOK,
                    () -> answer.isDone() || first.count(GROUP) > count || log().getLastCommittedIndex() > committed,
                    this::states);
        } finally {
            sync.succeeds.complete(true);
        }
        assertThat(Await.result(answer)).isEqualTo(count + 1);
    }

    @Test
    void anEntryWhoseSyncFailsIsNotApplied() throws IOException {
        int applied = first.register.commands.get();
        holdSegment().holdNext().succeeds.complete(false);

        assertThatThrownBy(() -> Await.result(propose("lost"))).isInstanceOf(UnavailableException.class);

        assertThat(first.register.commands).hasValue(applied);
    }

    /** Ratis tries for a second to get that lock. */
    @Test
    void aCommitThatWaitsLongForTheLogsLockNeedsNoFurtherEntry() throws IOException {
        long count = first.count(GROUP);
        ReentrantReadWriteLock lock = (ReentrantReadWriteLock) value(field(RaftLogBase.class, "lock"), log());
        Sync sync = holdSegment().holdNext();
        CompletableFuture<Long> answer = propose("x");
        Await.result(sync.begun);

        lock.writeLock().lock();
        try {
            sync.succeeds.complete(true);
            Await.until(lock::hasQueuedThreads, this::states);
            Await.never(Duration.ofMillis(1200), answer::isDone, this::states);
        } finally {
            lock.writeLock().unlock();
        }

        assertThat(Await.result(answer)).isEqualTo(count + 1);
    }

    @Test
    void votersAreAddedAndRemovedDuringContinuousWrites() {
        List<TestNode> others = List.of(open(2), open(3));
        others.forEach(node -> node.start(GROUP, List.of()));
        List<Peer> one = List.of(first.peer());
        List<Peer> three =
                List.of(first.peer(), others.get(0).peer(), others.get(1).peer());
        List<Peer> oneHeard =
                List.of(first.peer(), new Peer(three.get(1).id(), three.get(1).address(), Peer.Kind.LISTENER));
        Map<Long, String> answered = new ConcurrentHashMap<>();
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<?> load = blockingExecutor(() -> {
            for (int i = 0; !isOver.get(); i++) {
                String text = "entry " + i;
                long number = Await.available(
                        () -> Await.result(leader().group(GROUP).propose(Register.Put.of(text))), this::states);
                assertThat(answered.put(number, text)).isNull();
            }
            return answered;
        });

        try {
            awaitMore(answered, load);
            List<Peer> members = one;
            for (List<Peer> next : List.of(oneHeard, three.subList(0, 2), three)) {
                change(members, next);
                awaitMore(answered, load);
                members = next;
            }
            Map<Long, String> amongThree = Map.copyOf(answered);
            others.forEach(node -> assertHolds(node, amongThree));
            change(three, three.subList(0, 2));
            change(three.subList(0, 2), one);
            awaitMore(answered, load);
        } finally {
            isOver.set(true);
        }

        Await.result(load);
        assertHolds(first, answered);
    }

    @Test
    void aFormerSoleVoterNoLongerCommitsAlone() {
        TestNode second = open(2);
        second.start(GROUP, List.of());
        change(List.of(first.peer()), List.of(first.peer(), second.peer()));
        Await.result(second.host().stop(GROUP));
        long count = first.count(GROUP);

        assertThatThrownBy(() -> Await.result(propose("alone"))).isInstanceOf(UnavailableException.class);

        assertThat(first.count(GROUP)).isEqualTo(count);
    }

    private void awaitMore(Map<Long, String> answered, CompletableFuture<?> load) {
        int enough = answered.size() + 20;
        Await.until(() -> answered.size() >= enough || load.isDone(), this::states);
        assertThat(load).isNotDone();
    }

    private void assertHolds(TestNode node, Map<Long, String> answered) {
        long last = Collections.max(answered.keySet());
        Await.until(() -> node.count(GROUP) >= last, this::states);
        try (View view = node.group(GROUP).localView()) {
            answered.forEach(
                    (number, text) -> assertThat(Register.text(view, number)).isEqualTo(text));
        }
    }

    /** On a busy machine the leader may change in the meantime. */
    private void change(List<Peer> expected, List<Peer> wanted) {
        Await.available(
                () -> {
                    RatisHost host = leader().host();
                    return host.committedMembers(GROUP).map(Set::copyOf).equals(Optional.of(Set.copyOf(wanted)))
                            || Await.result(
                                    host.changeMembers(GROUP, expected, wanted).thenApply(done -> true));
                },
                this::states);
    }

    /** If there is no leader, returns the first node, which then rejects requests. */
    private TestNode leader() {
        return nodes.values().stream()
                .filter(node -> node.leads(GROUP))
                .findAny()
                .orElse(first);
    }

    private TestNode open(int number) {
        return new TestNode(new PeerId("n" + number, "0000000" + number), directory, nodes).open();
    }

    private CompletableFuture<Long> propose(String text) {
        return first.group(GROUP).propose(Register.Put.of(text));
    }

    private RaftLog log() {
        return Objects.requireNonNull(first.host().calls().division(GROUP)).getRaftLog();
    }

    private Object states() {
        return nodes.values().stream()
                .map(node -> node.host().find(GROUP).map(Group::status))
                .toList();
    }

    private static <T> CompletableFuture<T> blockingExecutor(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task, "aside").start());
    }

    /** Must be called while the log has nothing to write. */
    private HeldSegment holdSegment() throws IOException {
        Object worker = value(field(log().getClass(), "fileLogWorker"), log());
        HeldSegment held = new HeldSegment(
                (SegmentedRaftLogOutputStream) Objects.requireNonNull(new LogWorker(log()).file()),
                directory.resolve("unused").toFile());
        set(field(worker.getClass(), "out"), worker, held);
        return held;
    }

    private static final class Sync {
        final CompletableFuture<Void> begun = new CompletableFuture<>();
        final CompletableFuture<Boolean> succeeds = new CompletableFuture<>();
    }

    /** Wraps the log's open segment and blocks each fsync until the test releases it. */
    private static final class HeldSegment extends SegmentedRaftLogOutputStream {
        private final SegmentedRaftLogOutputStream real;
        private final Queue<Sync> held = new ConcurrentLinkedQueue<>();

        HeldSegment(SegmentedRaftLogOutputStream real, File unused) throws IOException {
            super(unused, false, 1024, 1024, ByteBuffer.allocate(1024));
            this.real = real;
        }

        Sync holdNext() {
            Sync sync = new Sync();
            held.add(sync);
            return sync;
        }

        @Override
        public void write(LogEntryProto entry) throws IOException {
            real.write(entry);
        }

        @Override
        public void flush() throws IOException {
            real.flush();
            Sync sync = held.poll();
            if (sync != null) {
                sync.begun.complete(null);
                if (!Await.result(sync.succeeds)) {
                    throw new IOException("the disk has failed");
                }
            }
        }

        @Override
        public void close() throws IOException {
            try (real) {
                super.close();
            }
        }
    }
}
