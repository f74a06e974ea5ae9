package io.tidemark.stream.state.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Table;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.ConsumerProgress;
import io.tidemark.stream.command.ConsumerProgress.Delivery;
import io.tidemark.stream.command.ConsumerProgress.Settlement;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.Configs;
import io.tidemark.stream.state.StreamHarness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks the bytes of every kind of row that a stream stores against a golden file, and that each stream in the file
 * resumes from its rows. {@code -Dgolden.rewrite=true} regenerates the file; use it only for rows that no store holds
 * yet.
 */
final class StreamRowsGoldenTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden/stream-rows.txt");
    /** Rows written by builds that listed the blocks of every subject, even of subjects with a single message. */
    private static final Path LISTED = Path.of("src/test/resources/golden/stream-rows-listed.txt");

    private static final String NAME = "# ";
    private static final String STATE = "state ";

    @Test
    void everyRowKeepsItsBytes() throws IOException {
        List<String> lines = new ArrayList<>();
        streams().forEach((name, stream) -> {
            lines.add(NAME + name);
            lines.add(STATE + stream.reader().state());
            stream.dump().lines().forEach(lines::add);
        });

        if (Boolean.getBoolean("golden.rewrite")) {
            Files.write(GOLDEN, lines);
        }
        assertThat(lines).isEqualTo(Files.readAllLines(GOLDEN));
    }

    @Test
    void everyKindOfRowIsThere() throws IOException {
        Set<String> expected =
                StreamTables.MESSAGE_TABLES.stream().map(Table::name).collect(Collectors.toSet());
        for (int row = StreamTables.CONFIGURE_ROW; row <= StreamTables.SOURCE_ROW; row++) {
            expected.add(StreamTables.STATE.name() + " " + row);
        }

        Set<String> found = new TreeSet<>();
        for (String line : Files.readAllLines(GOLDEN)) {
            String[] words = line.split(" ");
            found.add(words[0]);
            if (words[0].equals(StreamTables.STATE.name())) {
                found.add(words[0] + " " + HexFormat.fromHexDigits(words[1].substring(8, 10)));
            }
        }

        assertThat(new TreeSet<>(expected)).isSubsetOf(found);
    }

    @Test
    void everyStreamResumesFromItsRows() throws IOException {
        resume(Files.readAllLines(GOLDEN));
        resume(Files.readAllLines(LISTED));
    }

    private static void resume(List<String> lines) {
        StreamHarness stream = new StreamHarness(1);
        String state = "";
        for (String line : Stream.concat(lines.stream(), Stream.of(NAME)).toList()) {
            if (line.startsWith(NAME)) {
                if (!state.isEmpty()) {
                    goesOn(stream, state);
                }
                stream = new StreamHarness(1);
            } else if (line.startsWith(STATE)) {
                state = line;
            } else {
                put(stream, line);
            }
        }
    }

    private static void goesOn(StreamHarness stream, String state) {
        stream.reopen();
        assertThat(STATE + stream.reader().state()).isEqualTo(state);

        stream.timeNanos += 1000 * StreamHarness.SECOND;
        // A config change resumes a halted stream.
        stream.apply(new StreamCommand.Configure("id", Configs.of("S"), StreamHarness.START_NANOS, Integer.MAX_VALUE));
        for (int i = 0; i < 50; i++) {
            stream.apply(new StreamCommand.Maintain(10));
        }
        long last = stream.reader().state().lastSequence();
        assertThat(stream.append(block("b", "")).firstSequence()).isEqualTo(last + 1);
    }

    private static void put(StreamHarness stream, String line) {
        String[] words = line.split(" ", -1);
        Table table = Stream.concat(StreamTables.MESSAGE_TABLES.stream(), Stream.of(StreamTables.CONSUMERS))
                .filter(each -> each.name().equals(words[0]))
                .findFirst()
                .orElseThrow();
        WriteBatch batch = stream.store.batch();
        batch.put(table, bytes(words[1]), bytes(words[3]));
        stream.store.write(batch);
    }

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    // ---- one stream for each feature that stores rows

    private static Map<String, StreamHarness> streams() {
        Map<String, StreamHarness> streams = new LinkedHashMap<>();
        streams.put("messages, one of them deleted, one with an id", messages());
        streams.put("what is due, and a batch that isn't whole", due());
        streams.put("a purge that isn't done", purge());
        streams.put("a limit for each subject that isn't reached yet", subjectLimit());
        streams.put("interest that ended, with messages left", interest());
        streams.put("a message that age spares", aged());
        streams.put("a stream that reads another one", source());
        streams.put("a message that a consumer has given up", deadLetter());
        streams.put("an entry that can't be applied", stopped());
        streams.put("a purge whose asker goes on", asked());
        return streams;
    }

    private static StreamHarness asked() {
        StreamHarness stream = stream("retention=workqueue");
        stream.apply(stream.nextConsumer(Configs.consumer("one", List.of())));

        stream.publish(3, i -> "b");
        stream.frame(FrameOperation.Purge.inSteps("b", 0, 0));

        return stream;
    }

    private static StreamHarness stream(String... options) {
        StreamHarness stream = new StreamHarness(1);
        List<String> all = new ArrayList<>(List.of("S"));
        all.addAll(List.of(options));
        stream.apply(stream.nextConfigure(Configs.parse(all)));
        return stream;
    }

    private static MessageBlock block(String subject, String headers) {
        Bytes block = headers.isEmpty() ? Bytes.EMPTY : Bytes.utf8("NATS/1.0\r\n" + headers + "\r\n\r\n");
        return new MessageBlock.Builder(64)
                .add(Bytes.utf8(subject), block, Bytes.utf8("payload"))
                .build();
    }

    private static void publish(StreamHarness stream, String subject, String... headers) {
        stream.frame(new FrameOperation.Append(block(subject, String.join("\r\n", headers))));
    }

    private static StreamHarness messages() {
        StreamHarness stream = stream();
        publish(stream, "a.1", "Nats-Msg-Id: one");
        publish(stream, "a.1");
        publish(stream, "b");
        stream.frame(new FrameOperation.Delete(2, FrameOperation.Erase.UNLINK));
        return stream;
    }

    private static StreamHarness due() {
        StreamHarness stream = stream("allow_msg_ttl=true", "allow_atomic=true", "allow_msg_schedules=true");
        publish(stream, "a.1", "Nats-TTL: 1h");
        publish(stream, "a.2", "Nats-Schedule: @every 1h", "Nats-Schedule-Target: b");
        publish(stream, "a.3", "Nats-Batch-Id: one", "Nats-Batch-Sequence: 1");
        return stream;
    }

    private static StreamHarness purge() {
        StreamHarness stream = stream("allow_rollup_hdrs=true");
        publish(stream, "a.1");
        publish(stream, "a.1");
        publish(stream, "a.1");
        publish(stream, "a.1", "Nats-Rollup: sub");
        return stream;
    }

    private static StreamHarness subjectLimit() {
        StreamHarness stream = stream();
        for (int i = 0; i < 4; i++) {
            publish(stream, "a.1");
            publish(stream, "a.2");
        }
        stream.apply(stream.nextConfigure(Configs.parse(List.of("S", "max_msgs_per_subject=1"))));
        return stream;
    }

    private static StreamHarness interest() {
        StreamHarness stream = stream("retention=interest");
        stream.apply(stream.nextConsumer(Configs.consumer("one", List.of("b"))));
        stream.apply(stream.nextConsumer(Configs.consumer("other", List.of("c"))));
        for (int i = 0; i < 4; i++) {
            publish(stream, "b");
        }
        stream.apply(stream.nextRemoval("one"));
        return stream;
    }

    private static StreamHarness aged() {
        StreamHarness stream = stream("allow_msg_ttl=true", "max_age=60");
        publish(stream, "a.1", "Nats-TTL: never");
        publish(stream, "a.2");
        stream.timeNanos += 100 * StreamHarness.SECOND;
        publish(stream, "a.3");
        stream.apply(new StreamCommand.RemoveExpired(StreamHarness.START_NANOS + StreamHarness.SECOND));
        return stream;
    }

    private static StreamHarness source() {
        StreamHarness stream = stream();
        stream.apply(new StreamCommand.AppendSourced("ORIGIN", 0, block("b", ""), 5, ""));
        return stream;
    }

    private static StreamHarness deadLetter() {
        StreamHarness stream = stream();
        stream.apply(stream.nextConsumer(
                Configs.consumer("one", List.of()).withMetadata(Map.of("tidemark.dead-letters", "DEAD"))));
        publish(stream, "b");
        progress(stream, List.of(), List.of(new Delivery(1, 1, 1)));
        progress(stream, List.of(new Settlement(Settlement.Kind.TERMINATE, 1, 0)), List.of());
        return stream;
    }

    private static void progress(StreamHarness stream, List<Settlement> settlements, List<Delivery> deliveries) {
        stream.apply(new StreamCommand.RecordProgress(List.of(new ConsumerProgress("one", settlements, deliveries))));
    }

    private static StreamHarness stopped() {
        StreamHarness stream = stream();
        stream.applyVersion = ApplyVersion.FORMAT_6;
        publish(stream, "b");
        WriteBatch batch = stream.store.batch();
        Bytes prefix = StreamTables.prefix(StreamHarness.STREAM).concat(Bytes.utf8("b"));
        batch.deleteRange(StreamTables.SUBJECTS, prefix, prefix.prefixEnd());
        stream.store.write(batch);
        stream.reopen();
        stream.frame(new FrameOperation.Delete(1, FrameOperation.Erase.OVERWRITE));
        return stream;
    }
}
