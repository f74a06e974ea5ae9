package io.tidemark.gateway.backup;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A backup that lies in a file, written by nats-server 2.2 or newer, or by {@link BackupWriter}. Read it whole with
 * {@link #check} before its messages are used: marks of deleted ones may come behind them. One owner at a time.
 */
public final class BackupReader implements AutoCloseable {
    private final Path file;
    private final Archive archive;
    private final KeptBytes kept;

    /** Where messages go, in ascending order. */
    public interface MessageSink {
        void take(ArchivedMessage message) throws IOException;
    }

    /** One of the two formats of archives. */
    interface Archive {
        /** Reads all of it, and compares every checksum. */
        BackupContents check(InputStream content) throws IOException;

        /** Reads it once more, after {@link #check}. */
        void messages(InputStream content, MessageSink sink) throws IOException;
    }

    private BackupReader(Path file, Archive archive, KeptBytes kept) {
        this.kept = kept;
        this.file = file;
        this.archive = archive;
    }

    /**
     * Finds out which format the file has.
     *
     * @param stream the name of the stream that it was taken from
     * @param firstSequence what the stream's state says: messages below it were removed; older archives don't hold that
     */
    public static BackupReader open(Path file, String stream, long firstSequence, RestoreMemory memory)
            throws IOException {
        KeptBytes kept = new KeptBytes(memory);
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

    /** Gives its memory back. */
    @Override
    public void close() {
        kept.release();
    }

    private static InputStream content(Path file, KeptBytes kept) throws IOException {
        return new S2Input(new BufferedInputStream(Files.newInputStream(file), 1 << 16), kept);
    }
}
