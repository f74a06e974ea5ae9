package io.tidemark.gateway.backup;

import io.tidemark.storage.Bytes;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * Reads the backup format of nats-server 2.2 to 2.14: a tar archive of the stream's files on disk.
 *
 * <pre>
 *   meta.inf            the stream's config, JSON
 *   msgs/N.blk          message records and tombstones (see {@link BlockRecords})
 *   msgs/N.idx          2.9 and older: the deleted sequences of block N; precedes the block
 *   obs/NAME/meta.inf   a consumer's config, JSON
 *   obs/NAME/o.dat      the consumer's state
 * </pre>
 *
 * The other files only speed up nats-server and are ignored.
 */
final class BlockArchive implements BackupReader.Archive {
    private static final Pattern BLOCK = Pattern.compile("msgs/(\\d+)\\.(blk|idx)");
    private static final Pattern CONSUMER = Pattern.compile("obs/([^/]+)/(meta\\.inf|o\\.dat)");
    private static final Pattern NAME = Pattern.compile("\"name\"\\s*:\\s*\"([^\"]*)\"");
    private static final Pattern IGNORED =
            Pattern.compile("meta\\.sum|msgs/(\\d+\\.fss|index\\.db)|obs/[^/]+/meta\\.sum");
    private static final int MAX_FILE = 16 << 20;
    private static final int INDEX_MAGIC = 22;

    private final String stream;
    private final long firstSequence;
    private final SequenceSet deleted;
    private final ReaderMemory kept;

    BlockArchive(String stream, long firstSequence, ReaderMemory kept) {
        this.kept = kept;
        this.deleted = new SequenceSet(kept);
        this.stream = stream;
        this.firstSequence = firstSequence;
    }

    /** The parts of a consumer that have been read so far. */
    private static final class Consumer {
        private String config = "";
        private long floorConsumer;
        private long floorStream;

        private ArchivedConsumer archived(String name) throws BackupException {
            if (config.isEmpty()) {
                throw new BackupException("the config of consumer " + name + " is missing");
            }
            return new ArchivedConsumer(
                    name,
                    Bytes.utf8("{\"config\":" + config + ",\"state\":{\"ack_floor\":{\"consumer_seq\":" + floorConsumer
                            + ",\"stream_seq\":" + floorStream + "}}}"));
        }
    }

    @Override
    public BackupContents check(InputStream content) throws IOException {
        Map<String, Consumer> consumers = new TreeMap<>();
        boolean hasExactSubscription = false;
        TarArchiveInputStream files = new TarArchiveInputStream(content);
        long[] seen = {0, 0};
        for (TarArchiveEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
            String path = file.getName();
            Matcher block = BLOCK.matcher(path);
            Matcher consumer = CONSUMER.matcher(path);
            if (!block.matches() && !IGNORED.matcher(path).matches()) {
                kept.passes(Math.min(file.getRealSize(), MAX_FILE));
            }
            if (block.matches() && path.endsWith(".idx")) {
                readDeleted(new DataInputStream(files));
            } else if (block.matches()) {
                checkBlock(block.group(1), files, seen);
            } else if (consumer.matches()) {
                kept.add(path.length() + (path.endsWith("meta.inf") ? 2 * Math.min(file.getRealSize(), MAX_FILE) : 0));
                read(file, files, consumers.computeIfAbsent(consumer.group(1), name -> new Consumer()));
            } else if (path.equals("meta.inf")) {
                checkName(text(files));
                hasExactSubscription = true;
            } else if (path.equals("errors.txt")) {
                throw new BackupException("the backup failed when it was taken: " + text(files));
            } else if (!IGNORED.matcher(path).matches() && !file.isDirectory()) {
                throw new BackupException("unexpected content: " + path);
            }
        }
        if (!hasExactSubscription) {
            throw new BackupException("meta.inf is missing");
        }
        List<ArchivedConsumer> archived = new ArrayList<>();
        for (Map.Entry<String, Consumer> entry : consumers.entrySet()) {
            archived.add(entry.getValue().archived(entry.getKey()));
        }
        return new BackupContents(Bytes.EMPTY, archived, seen[0], seen[1]);
    }

    @Override
    public void messages(InputStream content, BackupReader.MessageSink sink) throws IOException {
        TarArchiveInputStream files = new TarArchiveInputStream(content);
        for (TarArchiveEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
            Matcher block = BLOCK.matcher(file.getName());
            if (block.matches() && block.group(2).equals("blk")) {
                BlockRecords records = new BlockRecords(stream, block.group(1), files, kept);
                while (records.next()) {
                    long sequence = records.sequence();
                    if (records.isMessage() && sequence >= firstSequence && !deleted.contains(sequence)) {
                        sink.take(records.message());
                    }
                }
            }
        }
    }

    /** Counts the messages in {@code seen[0]} and keeps the highest sequence in {@code seen[1]}. */
    private void checkBlock(String number, InputStream in, long[] seen) throws IOException {
        BlockRecords records = new BlockRecords(stream, number, in, kept);
        long last = 0;
        while (records.next()) {
            if (records.isTombstone()) {
                deleted.add(records.sequence());
            } else if (records.sequence() <= last) {
                throw new BackupException("message sequence " + records.sequence() + " out of order");
            } else {
                last = records.sequence();
                seen[0]++;
            }
            seen[1] = Math.max(seen[1], records.sequence());
        }
    }

    private void checkName(String config) throws BackupException {
        Matcher name = NAME.matcher(config);
        if (!name.find() || !name.group(1).equals(stream)) {
            throw new BackupException("stream names do not match");
        }
    }

    private void readDeleted(DataInputStream in) throws IOException {
        if (in.readUnsignedByte() != INDEX_MAGIC) {
            throw new BackupException("a block's index is damaged");
        }
        in.readUnsignedByte();
        Varints.unsigned(in);
        Varints.unsigned(in);
        long first = Varints.unsigned(in);
        Varints.signed(in);
        Varints.unsigned(in);
        Varints.signed(in);
        long count = Varints.unsigned(in);
        in.skipNBytes(8);
        for (long i = 0; i < count; i++) {
            deleted.add(first + Varints.unsigned(in));
        }
    }

    private static void read(TarArchiveEntry file, InputStream in, Consumer consumer) throws IOException {
        if (file.getName().endsWith("meta.inf")) {
            consumer.config = text(in);
            return;
        }
        byte[] state = in.readNBytes(MAX_FILE);
        try (DataInputStream numbers = new DataInputStream(new ByteArrayInputStream(state))) {
            if (numbers.readUnsignedByte() != INDEX_MAGIC) {
                throw new BackupException("a consumer's state is damaged");
            }
            numbers.readUnsignedByte();
            consumer.floorConsumer = Varints.unsigned(numbers);
            consumer.floorStream = Varints.unsigned(numbers);
        } catch (EOFException e) {
            throw new BackupException("a consumer's state is cut off", e);
        }
    }

    private static String text(InputStream in) throws IOException {
        return new String(in.readNBytes(MAX_FILE), StandardCharsets.UTF_8);
    }
}
