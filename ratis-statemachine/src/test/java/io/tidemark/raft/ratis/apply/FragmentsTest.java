package io.tidemark.raft.ratis.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.RaftTables;
import io.tidemark.raft.ratis.proto.EntryHeader;
import io.tidemark.raft.ratis.proto.Fragment;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.WriteBatch;
import io.tidemark.storage.memory.MemoryStore;
import java.util.List;
import org.junit.jupiter.api.Test;

class FragmentsTest {
    private final GroupStore store = new MemoryStore().open("group");

    @Test
    void theLastPartAppliesTheWholeCommandAndLeavesNoRows() {
        assertThat(apply(1, 7, 1, 0, "ab")).isEmpty();
        assertThat(apply(1, 8, 2, 0, "uv")).isEmpty();
        assertThat(apply(1, 7, 1, 1, "cd")).isEmpty();
        assertThat(apply(1, 8, 2, 1, "wx")).isEmpty();

        assertThat(apply(1, 7, 1, 2, "e")).containsExactly("abcde");
        assertThat(apply(1, 8, 2, 2, "y")).containsExactly("uvwxy");
        assertThat(holdsRows()).isFalse();
    }

    @Test
    void aCommandThatLacksAPartIsNotApplied() {
        apply(1, 7, 1, 0, "ab");

        assertThat(apply(1, 7, 1, 2, "e")).isEmpty();
        assertThat(holdsRows()).isFalse();
    }

    @Test
    void partsOfDifferentCommandsOrTermsAreNeverJoined() {
        apply(1, 7, 1, 0, "ab");
        apply(1, 7, 2, 1, "wx");
        assertThat(apply(1, 7, 2, 2, "y")).isEmpty();

        apply(1, 7, 3, 0, "ab");
        apply(1, 7, 3, 1, "cd");
        assertThat(apply(2, 7, 3, 2, "e")).isEmpty();
        assertThat(holdsRows()).isFalse();
    }

    /** Applies one of three parts, as a replica does that has just restarted. */
    private List<String> apply(long term, int owner, long id, int index, String part) {
        EntryHeader header = EntryHeader.newBuilder()
                .setFeatureLevel(Fragments.FEATURE_LEVEL)
                .setFragment(Fragment.newBuilder()
                        .setOwner(owner)
                        .setId(id)
                        .setIndex(index)
                        .setCount(3))
                .build();
        EntryCodec.Decoded entry = new EntryCodec.Decoded(header, List.of(Bytes.utf8(part)));
        List<Bytes> commands = Fragments.commands(store, term, entry);
        WriteBatch batch = store.batch();
        new Fragments().record(batch, term, entry);
        store.write(batch);
        return commands.stream().map(Bytes::utf8).toList();
    }

    private boolean holdsRows() {
        try (Cursor rows = store.scan(RaftTables.GROUP_STATE, Bytes.EMPTY, null)) {
            return rows.next();
        }
    }
}
