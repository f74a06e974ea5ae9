package io.tidemark.stream.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.raft.AppliedEntry;
import io.tidemark.raft.Outcome;
import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.StagedRange;
import io.tidemark.storage.Table;
import io.tidemark.storage.WriteBatch;
import io.tidemark.storage.memory.MemoryStore;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.ProposerId;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.StreamHalt;
import io.tidemark.stream.state.table.StreamTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests several streams in one group: each is added, removed and fails independently. */
final class SharedGroupTest {
    private static final int ONE = 1;
    private static final int OTHER = 2;

    private final MemoryStore memory = new MemoryStore();
    private final GroupStore store = memory.open("group");
    private final StreamStateMachine machine = new StreamStateMachine();
    private long index;
    private long number;

    @BeforeEach
    void twoStreams() {
        machine.open(store);
        assertThat(apply(configure(ONE, 5), configure(OTHER, 6)))
                .containsExactly(new StreamReply.Done(), new StreamReply.Done());
        apply(publish(ONE, "a.1"), publish(OTHER, "a.1"));
    }

    @Test
    void droppingAStreamRemovesAllItsRowsAndNoneOfTheOthers() {
        apply(new StreamEntry(ONE, new StreamCommand.Drop(7)));

        assertThat(rows(store, ONE)).isEmpty();
        assertThat(new StreamReader(store, OTHER).state().messages()).isEqualTo(1);
        assertThat(apply(publish(ONE, "a.1"))).containsExactly(new StreamReply.UnknownStream());
    }

    @Test
    void aLeaderWithAnOldImageDoesNotBringADroppedStreamBack() {
        apply(new StreamEntry(ONE, new StreamCommand.Drop(7)));
        machine.open(store);

        assertThat(apply(configure(ONE, 6)).get(0)).isInstanceOf(StreamReply.Refused.class);
        assertThat(rows(store, ONE)).isEmpty();
        assertThat(apply(configure(3, 7))).containsExactly(new StreamReply.Done());
    }

    @Test
    void anEntryThatFailsForOneStreamIsAppliedForTheOther() {
        WriteBatch batch = store.batch();
        Bytes subject = StreamTables.prefix(ONE).concat(Bytes.utf8("a.1"));
        batch.deleteRange(StreamTables.SUBJECTS, subject, subject.prefixEnd());
        store.write(batch);
        machine.open(store);

        List<StreamReply> replies =
                apply(frame(ONE, new FrameOperation.Delete(1, FrameOperation.Erase.UNLINK)), publish(OTHER, "a.1"));

        assertThat(((StreamReply.FrameApplied) replies.get(0)).outcome()).isInstanceOf(FrameOutcome.Declined.class);
        assertThat(((StreamReply.FrameApplied) replies.get(1)).outcome())
                .isEqualTo(new FrameOutcome.Appended(2, 1, List.of()));
        assertThat(StreamHalt.read(store, ONE)).isNotNull();
        assertThat(StreamHalt.read(store, OTHER)).isNull();
    }

    @Test
    void aSplitCopiesAllOfTheStreamsRows() {
        List<String> before = rows(store, ONE);
        apply(new StreamEntry(ONE, new StreamCommand.Leave()));
        assertThat(apply(publish(ONE, "a.1"), configure(ONE, 9)))
                .containsExactly(new StreamReply.Left(), new StreamReply.Left());
        machine.open(store);
        assertThat(apply(publish(ONE, "a.1"))).containsExactly(new StreamReply.Left());

        try (StagedRange range = memory.stage("own")) {
            assertThat(GroupSplit.copy(store, ONE, range)).isEqualTo(StreamHarness.START_NANOS + 3);
            range.commit();
        }

        GroupStore own = memory.open("own");
        assertThat(rows(own, ONE)).isEqualTo(before).isNotEmpty();
        assertThat(rows(own, OTHER)).isEmpty();
        assertThat(new StreamReader(own, ONE).state().messages()).isEqualTo(1);
    }

    @Test
    void aStreamMayLeaveBeforeItWasConfigured() {
        assertThat(apply(new StreamEntry(3, new StreamCommand.Leave()), configure(3, 9)))
                .containsExactly(new StreamReply.Done(), new StreamReply.Left());

        assertThat(GroupSplit.isDone(store, 3)).isTrue();
    }

    @Test
    void aStreamThatHasLostItsConfigIsNotRecreated() {
        WriteBatch batch = store.batch();
        batch.delete(StreamTables.STATE, StreamTables.stateKey(ONE, StreamTables.CONFIGURE_ROW));
        store.write(batch);
        machine.open(store);

        assertThatThrownBy(() -> apply(configure(ONE, 9))).isInstanceOf(CorruptException.class);
    }

    @Test
    void theCachesOfAllStreamsHaveOneBound() {
        OpenStreams open = new OpenStreams(100, 1);
        List<ReplicatedStream> used = new ArrayList<>();
        for (int number : List.of(ONE, OTHER)) {
            ReplicatedStream stream = Objects.requireNonNull(open.find(number, store));
            stream.apply(
                    new Position(++index, 1, 1, StreamHarness.START_NANOS + index),
                    publish(number, "a.2"),
                    store.batch(),
                    new ArrayList<>());
            open.used(number, stream);
            used.add(stream);
        }

        assertThat(used.get(0).cachedBytes()).isZero();
        assertThat(used.get(1).cachedBytes()).isPositive();
    }

    private List<StreamReply> apply(StreamEntry... entries) {
        index++;
        Position position = new Position(index, 1, 1, StreamHarness.START_NANOS + index);
        AppliedEntry<StreamReply, StreamEffect> applied = AppliedEntry.of(machine, store, position, List.of(entries));
        store.write(applied.batch());
        return applied.outcomes().stream().map(Outcome::reply).toList();
    }

    private static StreamEntry configure(int stream, long metaRevision) {
        return new StreamEntry(
                stream, new StreamCommand.Configure("id-" + stream, Configs.of("S" + stream), 1, metaRevision));
    }

    private StreamEntry publish(int stream, String subject) {
        return frame(
                stream,
                new FrameOperation.Append(new MessageBlock.Builder(64)
                        .add(Bytes.utf8(subject), Bytes.EMPTY, Bytes.utf8("x"))
                        .build()));
    }

    /** Each frame comes from its own proposer. */
    private StreamEntry frame(int stream, FrameOperation operation) {
        return new StreamEntry(
                stream, new StreamCommand.Frame(new ProposerId(1, 1, ++number), 1, 4, Long.MAX_VALUE, operation));
    }

    private static List<String> rows(GroupStore store, int stream) {
        List<String> rows = new ArrayList<>();
        Bytes prefix = StreamTables.prefix(stream);
        Stream.concat(StreamTables.MESSAGE_TABLES.stream(), Stream.of(StreamTables.CONSUMERS))
                .forEach(table -> rows(store, table, prefix, rows));
        return rows;
    }

    private static void rows(GroupStore store, Table table, Bytes prefix, List<String> into) {
        try (Cursor cursor = store.scan(table, prefix, prefix.prefixEnd())) {
            while (cursor.next()) {
                into.add(table.name() + " " + cursor.key() + " " + cursor.value());
            }
        }
    }
}
