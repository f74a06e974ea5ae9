package io.tidemark.gateway.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupReaderTest {
    @TempDir
    private Path directory;

    /** Six messages were stored, 4 and 6 deleted, 1 purged; a consumer had acknowledged the first two. */
    @ParameterizedTest
    @ValueSource(strings = {"nats-server-2.15.s2", "nats-server-2.11.s2"})
    void readsWhatNatsServerWrote(String resource) throws IOException {
        BackupReader reader = BackupReader.open(write(resource(resource)), "S", 2, new RestoreMemory(1 << 30));

        BackupContents contents = reader.check();

        assertThat(contents.lastSequence()).isBetween(5L, 6L);
        assertThat(contents.consumers()).extracting(ArchivedConsumer::name).containsExactly("worker");
        assertThat(contents.consumers().get(0).definition().utf8())
                .contains("\"ack_floor\":{\"consumer_seq\":2,\"stream_seq\":2}");
        assertThat(messages(reader))
                .containsExactly(
                        "2 s.2 NATS/1.0|N: 2|| message 2",
                        "3 s.3 NATS/1.0|N: 3|| message 3",
                        "5 s.5 NATS/1.0|N: 5|| message 5");
    }

    @Test
    void readsWhatItWrites() throws IOException {
        Path file = directory.resolve("own");
        List<String> expected = new ArrayList<>();
        Random random = new Random(7);
        try (OutputStream out = Files.newOutputStream(file);
                BackupWriter writer = new BackupWriter(out, Bytes.utf8("{\"last_seq\":2100}"), 5)) {
            writer.consumer(new ArchivedConsumer("c", Bytes.utf8("{}")), 5);
            for (int i = 1; i <= 2000; i++) {
                Bytes payload = i % 100 == 0 ? noise(random, 50_000) : Bytes.utf8("text text text " + i);
                ArchivedMessage message =
                        new ArchivedMessage(i + i / 10, -i, Bytes.utf8("a." + i % 7), Bytes.EMPTY, payload);
                writer.message(message);
                expected.add(text(message));
            }
        }

        BackupReader reader = BackupReader.open(file, "any name", 0, new RestoreMemory(1 << 30));
        BackupContents contents = reader.check();

        assertThat(contents.state().utf8()).isEqualTo("{\"last_seq\":2100}");
        assertThat(contents.messages()).isEqualTo(2000);
        assertThat(contents.lastSequence()).isEqualTo(2200);
        assertThat(messages(reader)).isEqualTo(expected);
    }

    /**
     * A corrupt byte is detected before any message is used, unless the file still decompresses to the same content.
     */
    @ParameterizedTest
    @ValueSource(strings = {"nats-server-2.15.s2", "nats-server-2.11.s2"})
    void refusesDamage(String resource) throws IOException {
        byte[] sound = resource(resource);
        List<String> messages = messages(BackupReader.open(write(sound), "S", 0, new RestoreMemory(1 << 30)));
        List<Integer> unnoticed = new ArrayList<>();
        for (int at = 10; at < sound.length; at++) {
            byte[] damaged = sound.clone();
            damaged[at] ^= 0x10;
            if (isTaken(damaged)
                    && !messages(BackupReader.open(write(damaged), "S", 0, new RestoreMemory(1 << 30)))
                            .equals(messages)) {
                unnoticed.add(at);
            }
        }

        assertThat(unnoticed).isEmpty();
        assertThat(isTaken(Arrays.copyOf(sound, sound.length / 2))).isFalse();
        assertThat(isTaken(new byte[0])).isFalse();
    }

    @Test
    void refusesTheBackupOfAnotherStream() throws IOException {
        BackupReader reader =
                BackupReader.open(write(resource("nats-server-2.11.s2")), "T", 0, new RestoreMemory(1 << 30));

        assertThatThrownBy(reader::check).hasMessage("stream names do not match");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nats-server-2.15.s2", "nats-server-2.11.s2"})
    void refusesABackupThatExceedsTheMemoryBudget(String resource) throws IOException {
        Path file = write(resource(resource));

        assertThatThrownBy(() ->
                        BackupReader.open(file, "S", 0, new RestoreMemory(300)).check())
                .hasMessageContaining("more memory");
    }

    private boolean isTaken(byte[] content) throws IOException {
        try {
            BackupReader.open(write(content), "S", 0, new RestoreMemory(1 << 30))
                    .check();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static List<String> messages(BackupReader reader) throws IOException {
        List<String> messages = new ArrayList<>();
        reader.messages(message -> messages.add(text(message)));
        return messages;
    }

    private static String text(ArchivedMessage message) {
        String headers = message.headers().utf8().replace("\r\n", "|");
        String payload = message.payload().size() > 1000
                ? "#" + message.payload().hashCode()
                : message.payload().utf8();
        return (message.sequence() + " " + message.subject().utf8() + " " + headers + " " + payload);
    }

    private static Bytes noise(Random random, int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private Path write(byte[] content) throws IOException {
        return Files.write(directory.resolve("backup"), content);
    }

    static byte[] resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(BackupReaderTest.class.getResourceAsStream("/backup/" + name))) {
            return in.readAllBytes();
        }
    }
}
