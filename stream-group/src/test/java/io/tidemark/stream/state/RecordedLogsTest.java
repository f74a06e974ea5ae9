package io.tidemark.stream.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.AppliedEntry;
import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.memory.MemoryStore;
import io.tidemark.stream.command.StreamCodec;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/**
 * Logs that an earlier release has applied give the same replies and rows in this build, also if an entry throws: in a rolling
 * upgrade both apply the same entries. The file is never rewritten; a change that fails here needs new {@code ApplyVersion}.
 *
 * <pre>
 * # NAME                                         begins a log
 * INDEX TERM PROPOSED-IN TIME COMMAND...         an entry; the commands in hexadecimal
 * = CRC                                          of all replies so far, and of all rows at each such line
 * </pre>
 */
final class RecordedLogsTest {
    private static final Path FORMAT_6 = Path.of("src/test/resources/golden/logs-format-6.txt.gz");

    @Test
    void entriesOfFormat6AreAppliedAsByItsLastBuild() throws IOException {
        Replica replica = new Replica();
        String name = "";
        int refused = 0;
        for (String line : lines()) {
            if (line.startsWith("#")) {
                replica = new Replica();
                name = line;
            } else if (line.startsWith("=")) {
                assertThat("= " + replica.checksum()).as(name).isEqualTo(line);
            } else if (replica.apply(line).refused() != null) {
                refused++;
            }
        }
        assertThat(refused).as("entries that throw").isPositive();
    }

    private static List<String> lines() throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(FORMAT_6))) {
            return new String(in.readAllBytes(), UTF_8).lines().toList();
        }
    }

    /** An empty group that applies the file's entries. */
    static final class Replica {
        private final GroupStore store = new MemoryStore().open("group");
        private final StreamStateMachine machine = new StreamStateMachine();
        private final CRC32 crc = new CRC32();

        Replica() {
            machine.open(store);
        }

        AppliedEntry<StreamReply, StreamEffect> apply(String line) {
            String[] words = line.split(" ", -1);
            Position position = new Position(
                    Long.parseLong(words[0]),
                    Long.parseLong(words[1]),
                    Long.parseLong(words[2]),
                    Long.parseLong(words[3]));
            List<StreamEntry> commands = Arrays.stream(words, 4, words.length)
                    .map(hex -> machine.decode(Bytes.wrap(HexFormat.of().parseHex(hex))))
                    .toList();
            AppliedEntry<StreamReply, StreamEffect> applied = AppliedEntry.of(machine, store, position, commands);
            store.write(applied.batch());
            applied.outcomes()
                    .forEach(outcome ->
                            crc.update(StreamCodec.encode(outcome.reply()).toArray()));
            return applied;
        }

        long checksum() {
            crc.update(StreamHarness.dump(store).getBytes(UTF_8));
            return crc.getValue();
        }
    }
}
