package io.tidemark.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.RaftTables;
import io.tidemark.raft.SnapshotTransport;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.ratis.log.AppliedPosition;
import io.tidemark.raft.ratis.proto.AuditAnswers;
import io.tidemark.raft.ratis.snapshot.SnapshotDiff;
import io.tidemark.raft.ratis.snapshot.SnapshotSender;
import io.tidemark.raft.ratis.snapshot.SnapshotSenderClient;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.NewerFormatException;
import io.tidemark.storage.StagedRange;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import io.tidemark.storage.WriteBatch;
import io.tidemark.storage.memory.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotDiffTest {
    private static final Table BLOCKS = new Table("blocks", Table.Values.LARGE, "block_info");
    private static final Table BLOCK_INFO = new Table("block_info", Table.Values.SMALL);
    private static final Table INDEX = new Table("index", Table.Values.SMALL);
    private static final List<Table> TABLES = List.of(BLOCK_INFO, BLOCKS, RaftTables.GROUP_STATE, INDEX);
    private static final PeerId DONOR = new PeerId("n1", "00000001");
    private static final GroupId GROUP = new GroupId(new UUID(1, 2));

    private final MemoryStore theirs = new MemoryStore();
    private final MemoryStore own = new MemoryStore();
    private SplittableRandom random = new SplittableRandom(1);

    /** The percentage of requests that fail; their responses may be lost too. */
    private int lossPercent;

    private final SnapshotSender donor = new SnapshotSender(
            id -> theirs.find(id.toString()).map(GroupStore::view).orElse(null),
            questions -> AuditAnswers.getDefaultInstance(),
            content -> Map.of(),
            TABLES,
            Runnable::run);

    private final SnapshotTransport transfer = new SnapshotTransport() {
        @Override
        public List<PeerId> reachable() {
            return List.of(DONOR);
        }

        @Override
        public CompletableFuture<Bytes> ask(PeerId asked, Bytes request) {
            CompletableFuture<Bytes> answer = donor.answer(request);
            return random.nextInt(100) < lossPercent
                    ? CompletableFuture.failedFuture(new IllegalStateException("link broken"))
                    : answer;
        }
    };

    private static Bytes key(long number) {
        return new BytesWriter(8).i64(number).toBytes();
    }

    private Bytes value(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private void putBlock(WriteBatch batch, long number, int size) {
        Bytes block = value(size);
        batch.put(BLOCKS, key(number), block);
        batch.put(
                BLOCK_INFO,
                key(number),
                new BytesWriter(9).i64(block.hashCode()).u8(0).toBytes());
    }

    private static void writeApplied(WriteBatch batch, long index) {
        new AppliedPosition(index, 1, index, 7).write(batch);
    }

    /** Writes the given number of blocks, with ten index rows each. */
    private void fill(MemoryStore store, long blocks, int blockBytes) {
        GroupStore range = store.open(GROUP.toString());
        WriteBatch batch = range.batch();
        for (long block = 0; block < blocks; block++) {
            putBlock(batch, block, blockBytes);
            for (int row = 0; row < 10; row++) {
                batch.put(INDEX, key(block * 10 + row), value(random.nextInt(40)));
            }
        }
        writeApplied(batch, 10);
        range.write(batch);
    }

    /**
     * Simulates a member that advances on its own: it appends, deletes at the front and in the middle, and rewrites.
     */
    private void resume(MemoryStore store, long blocks) {
        GroupStore range = store.open(GROUP.toString());
        WriteBatch batch = range.batch();
        for (int change = random.nextInt(40); change > 0; change--) {
            long block = random.nextLong(blocks);
            switch (random.nextInt(7)) {
                case 0 -> {
                    batch.deleteRange(BLOCKS, Bytes.EMPTY, key(block / 4));
                    batch.deleteRange(BLOCK_INFO, Bytes.EMPTY, key(block / 4));
                }
                case 1 -> {
                    batch.delete(BLOCKS, key(block));
                    batch.delete(BLOCK_INFO, key(block));
                }
                case 2 -> putBlock(batch, blocks + random.nextInt(20), random.nextInt(100_000));
                case 3 -> putBlock(batch, block, random.nextInt(1000));
                case 4 -> {
                    Bytes info = batch.get(BLOCK_INFO, key(block));
                    if (info != null) {
                        // Some of the block's messages are deleted, but the block itself is unchanged.
                        batch.put(BLOCK_INFO, key(block), info.slice(0, 8).concat(value(1)));
                    }
                }
                case 5 -> batch.deleteRange(INDEX, key(block * 10), random.nextBoolean() ? null : key(block * 10 + 25));
                default -> batch.put(INDEX, key(random.nextLong(blocks * 12)), value(random.nextInt(40)));
            }
        }
        writeApplied(batch, AppliedPosition.read(range).index() + 1);
        range.write(batch);
    }

    private long mirror(boolean isWhole) throws InterruptedException {
        String owner = GROUP.toString();
        try (SnapshotSenderClient link = new SnapshotSenderClient(transfer, DONOR, GROUP, () -> true)) {
            link.begin(0);
            // The donor's later changes must not be visible.
            View before = theirs.open(owner).view();
            resume(theirs, 100);
            if (isWhole) {
                try (StagedRange staged = own.stage(owner)) {
                    new SnapshotDiff(link, TABLES, staged.batch(), staged, false).run();
                    staged.commit();
                }
            } else {
                try (StagedRange staged = own.stageChanges(owner);
                        View view = own.open(owner).view()) {
                    new SnapshotDiff(link, TABLES, view, staged, true).run();
                    staged.commit();
                }
            }
            assertThat(GroupContent.of(own.open(owner), TABLES)).isEqualTo(GroupContent.of(before, TABLES));
            before.close();
            return link.receivedBytes();
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    void aRangeEqualsTheDonorsRegardlessOfTheInitialContents(long seed) throws InterruptedException {
        random = new SplittableRandom(seed);
        long blocks = 1L + random.nextInt(200);
        int blockBytes = 1 + random.nextInt(20_000);
        fill(own, blocks, blockBytes);
        random = new SplittableRandom(seed);
        random.nextInt();
        random.nextInt();
        fill(theirs, blocks, blockBytes);
        assertThat(GroupContent.of(own.open(GROUP.toString()), TABLES))
                .isEqualTo(GroupContent.of(theirs.open(GROUP.toString()), TABLES));
        lossPercent = 5;

        for (int round = 0; round < 10; round++) {
            resume(theirs, blocks);
            resume(own, blocks);
            mirror(false);
        }
        mirror(true);
    }

    @Test
    void onlyDifferencesAreSent() throws InterruptedException {
        fill(theirs, 500, 100_000);
        long all = mirror(true);
        assertThat(all).isBetween(50_000_000L, 52_000_000L);

        GroupStore range = theirs.open(GROUP.toString());
        WriteBatch batch = range.batch();
        for (long block = 500; block < 520; block++) {
            putBlock(batch, block, 100_000);
        }
        putBlock(batch, 77, 100_000);
        batch.delete(BLOCKS, key(78));
        batch.delete(BLOCK_INFO, key(78));
        for (long block = 100; block < 400; block++) {
            Bytes info = Objects.requireNonNull(batch.get(BLOCK_INFO, key(block)));
            batch.put(BLOCK_INFO, key(block), info.concat(Bytes.utf8("marked")));
        }
        range.write(batch);

        assertThat(mirror(false)).isBetween(2_100_000L, 2_900_000L);
    }

    /** A staged range keeps the data from one donor, and the transfer continues with the next. */
    @Test
    void aFullSnapshotResumesAfterItsDonorIsLost() throws InterruptedException {
        fill(theirs, 200, 100_000);
        try (StagedRange staged = own.stage(GROUP.toString())) {
            List<Long> received = new ArrayList<>();
            SnapshotSenderClient lost = new SnapshotSenderClient(transfer, DONOR, GROUP, () -> received.isEmpty());
            lost.begin(0);
            StagedRange ending = new EndingRange(staged, 10, () -> received.add(lost.receivedBytes()));
            assertThatThrownBy(() -> new SnapshotDiff(lost, TABLES, staged.batch(), ending, false).run())
                    .isInstanceOf(UnavailableException.class);
            lost.close();
            resume(theirs, 200);

            SnapshotSenderClient next = new SnapshotSenderClient(transfer, DONOR, GROUP, () -> true);
            next.begin(0);
            new SnapshotDiff(next, TABLES, staged.batch(), staged, false).run();
            staged.commit();
            next.close();

            assertThat(received.get(0)).isGreaterThan(8_000_000);
            assertThat(next.receivedBytes()).isLessThan(16_000_000);
        }
        assertThat(GroupContent.of(own.open(GROUP.toString()), TABLES))
                .isEqualTo(GroupContent.of(theirs.open(GROUP.toString()), TABLES));
    }

    @Test
    void aDonorsRowsAreTakenUnlessTheyAreOfANewerBuild() throws InterruptedException {
        Table added = new Table("added", Table.Values.SMALL);
        Table olderIndex = new Table(INDEX.name(), INDEX.values(), "", 0);
        fill(theirs, 3, 10);
        try (SnapshotSenderClient link = new SnapshotSenderClient(transfer, DONOR, GROUP, () -> true);
                StagedRange staged = own.stage(GROUP.toString())) {
            link.begin(0);
            for (List<Table> older :
                    List.of(TABLES.subList(0, 3), List.of(BLOCK_INFO, BLOCKS, RaftTables.GROUP_STATE, olderIndex))) {
                assertThatThrownBy(new SnapshotDiff(link, older, staged.batch(), staged, false)::run)
                        .isInstanceOf(NewerFormatException.class)
                        .hasMessageContaining("table index");
            }
            List<Table> newer = List.of(added, BLOCK_INFO, BLOCKS, RaftTables.GROUP_STATE, INDEX);
            new SnapshotDiff(link, newer, staged.batch(), staged, false).run();
            staged.commit();
        }

        assertThat(GroupContent.of(own.open(GROUP.toString()), TABLES))
                .isEqualTo(GroupContent.of(theirs.open(GROUP.toString()), TABLES));
    }

    /** Runs an action after a given number of writes. */
    private static final class EndingRange implements StagedRange {
        private final StagedRange staged;
        private final Runnable end;
        private int writes;

        EndingRange(StagedRange staged, int writes, Runnable end) {
            this.staged = staged;
            this.writes = writes;
            this.end = end;
        }

        @Override
        public WriteBatch batch() {
            return staged.batch();
        }

        @Override
        public void write(WriteBatch batch) {
            staged.write(batch);
            if (--writes == 0) {
                end.run();
            }
        }

        @Override
        public void commit() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}
