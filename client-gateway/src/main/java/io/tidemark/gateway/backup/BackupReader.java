package io.tidemark.gateway.backup;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Reads a backup file written by nats-server 2.2 or newer, or by {@link BackupWriter}. Call {@link #check} before
 * reading the messages, because a message's tombstone may come after it. Not thread-safe.
 */
public final class BackupReader implements AutoCloseable {
    private final Path file;
    private final Archive archive;
    private final ReaderMemory kept;

    /** Receives the messages in ascending sequence order. */
    public interface MessageSink {
        void take(ArchivedMessage message) throws IOException;
    }

    /** One of the two archive formats. */
    interface Archive {
        /** Reads the whole archive and verifies every checksum. */
        BackupContents check(InputStream content) throws IOException;

        /** Reads the archive again, after {@link #check}, and passes its messages to the sink. */
        void messages(InputStream content, MessageSink sink) throws IOException;
    }

    private BackupReader(Path file, Archive archive, ReaderMemory kept) {
        this.kept = kept;
        this.file = file;
        this.archive = archive;
    }

    /**
     * Opens the file and detects its format.
     *
     * @param stream the name of the stream that was backed up
     * @param firstSequence the first sequence in the stream's state. Messages below it were removed, which older
     *     archives don't record.
     */
    public static BackupReader open(Path file, String stream, long firstSequence, RestoreMemory memory)
            throws IOException {
        ReaderMemory kept = new ReaderMemory(memory);
        try (InputStream content = content(file, kept)) {
            byte[] first = content.readNBytes(BackupWriter.MAGIC.length);
            return new BackupReader(
                    file,
                    Arrays.equals(first, BackupWriter.MAGIC)
                            ? new EntryArchive(kept)
                            : new BlockArchive(stream, firstSequence, kept),
                    kept);
        } catch (EOFException e) {
            throw cutOff(e);
        } finally {
            kept.release();
        }
    }

    public BackupContents check() throws IOException {
        try (InputStream content = content(file, kept)) {
            return archive.check(content);
        } catch (EOFException e) {
            throw cutOff(e);
        }
    }

    private static BackupException cutOff(EOFException cause) {
        return new BackupException("the backup is cut off", cause);
    }

    public void messages(MessageSink sink) throws IOException {
        try (InputStream content = content(file, kept)) {
            archive.messages(content, sink);
        }
    }

    /** Releases the memory reserved for this reader. */
    @Override
    public void close() {
        kept.release();
    }

    private static InputStream content(Path file, ReaderMemory kept) throws IOException {
        return new S2Input(new BufferedInputStream(Files.newInputStream(file), 1 << 16), kept);
    }
}
