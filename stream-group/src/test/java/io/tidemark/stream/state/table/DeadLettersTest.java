package io.tidemark.stream.state.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.WriteBatch;
import io.tidemark.storage.memory.MemoryStore;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.VisitedRows;
import io.tidemark.stream.state.table.DeadLetters.Bounds;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DeadLettersTest {
    private static final int STREAM = 7;
    private static final Bounds THREE = new Bounds(3, 1 << 20);

    private final VisitedRows visited = new VisitedRows();
    private final GroupStore store = visited.counting(new MemoryStore().open("group"));
    private final WriteBatch batch = store.batch();

    private int add(String target, String payload, Bounds bounds) {
        MessageBlock copy = new MessageBlock.Builder(64)
                .add(Bytes.utf8("s"), Bytes.EMPTY, Bytes.utf8(payload))
                .build();
        return DeadLetters.add(batch, STREAM, target, copy, bounds);
    }

    private List<String> waiting(String target) {
        List<String> waiting = new ArrayList<>();
        MessageBlock.Walk walk =
                DeadLetters.page(batch, STREAM, target, 1, 1 << 20).messages().walk();
        while (walk.next()) {
            waiting.add(walk.payload().utf8());
        }
        return waiting;
    }

    @Test
    void theOldestAreDroppedIfTooManyWaitForOneStream() {
        for (String letter : List.of("1", "2", "3")) {
            assertThat(add("DEAD", letter, THREE)).isZero();
            assertThat(add("OTHER", letter, THREE)).isZero();
        }

        assertThat(add("DEAD", "4", THREE)).isEqualTo(1);
        assertThat(waiting("DEAD")).containsExactly("2", "3", "4");
        assertThat(waiting("OTHER")).containsExactly("1", "2", "3");
        assertThat(add("DEAD", "x".repeat(1000), new Bounds(10, 1000))).isEqualTo(4);
    }

    @Test
    void removedDeadLettersMakeRoom() {
        List.of("1", "2", "3").forEach(letter -> add("DEAD", letter, THREE));
        DeadLetters.putBehind(batch, STREAM, "DEAD", 1);
        assertThat(waiting("DEAD")).containsExactly("2", "3", "1");

        DeadLetters.remove(batch, STREAM, "DEAD", 2);
        assertThat(add("DEAD", "4", THREE)).isZero();
        assertThat(add("DEAD", "5", THREE)).isEqualTo(1);
        assertThat(waiting("DEAD")).containsExactly("1", "4", "5");

        DeadLetters.remove(batch, STREAM, "DEAD", 6);
        assertThat(DeadLetters.targets(batch, STREAM)).isEmpty();
    }

    @Test
    void deadLettersThatAnOlderBuildDidNotCountAreCounted() {
        List.of("1", "2", "3").forEach(letter -> add("DEAD", letter, THREE));
        Bytes count = new BytesWriter(17)
                .i32(STREAM)
                .bytes(Bytes.utf8("DEAD"))
                .u8(0)
                .i64(0)
                .toBytes();
        assertThat(batch.get(StreamTables.DEAD_LETTERS, count)).isNotNull();
        batch.delete(StreamTables.DEAD_LETTERS, count);

        assertThat(add("DEAD", "4", THREE)).isEqualTo(1);
        assertThat(waiting("DEAD")).containsExactly("2", "3", "4");
    }

    @Test
    void removedDeadLettersAreNotScannedAgain() {
        for (int i = 1; i <= 500; i++) {
            add("HANDED_ON", "x", THREE);
            DeadLetters.remove(batch, STREAM, "HANDED_ON", 4L * i - 3);
            add("FULL", "x", THREE);
            add("REFUSING", "x", new Bounds(1, 1 << 20));
            DeadLetters.putBehind(batch, STREAM, "REFUSING", 4L * i - 1);
        }
        assertThat(DeadLetters.targets(batch, STREAM)).containsExactly("FULL", "REFUSING");
        visited.take();

        add("HANDED_ON", "x", THREE);
        DeadLetters.remove(batch, STREAM, "HANDED_ON", 2001);
        assertThat(add("FULL", "x", THREE)).isEqualTo(1);
        assertThat(add("REFUSING", "x", new Bounds(1, 1 << 20))).isEqualTo(1);
        DeadLetters.putBehind(batch, STREAM, "REFUSING", 2003);

        assertThat(waiting("FULL")).hasSize(3);

        assertThat(visited.take()).isLessThan(50);
    }
}
