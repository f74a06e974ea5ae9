package io.tidemark.raft.ratis.log;

import com.google.protobuf.CodedInputStream;
import io.tidemark.raft.ratis.proto.EntryHeader;
import io.tidemark.storage.DurableFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * One segment file of a Ratis log: a header, the entries, then zeros. Each entry is a length (varint), a protobuf
 * message, and a CRC-32C over both.
 *
 * @param end the last index, or {@link #OPEN} for the segment that is being written
 */
public record SegmentFile(Path path, long start, long end) {
    static final long OPEN = Long.MAX_VALUE;

    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.UTF_8);
    private static final Pattern CLOSED_NAME = Pattern.compile("log_(\\d+)-(\\d+)");
    private static final Pattern OPEN_NAME = Pattern.compile("log_inprogress_(\\d+)");
    private static final int TERM_TAG = 0x08;

    /**
     * A valid entry.
     *
     * @param size including length and checksum
     * @param groupNumber 0 for Ratis' own entries (configurations)
     */
    public record Found(
            SegmentFile segment, long index, long term, int offset, int size, long groupNumber, long commitIndex) {}

    public static List<SegmentFile> list(Path directory) throws IOException {
        List<SegmentFile> segments = new ArrayList<>();
        List<Path> children;
        try (Stream<Path> stream = Files.list(directory)) {
            children = stream.toList();
        }
        for (Path child : children) {
            String name = child.getFileName().toString();
            Matcher closed = CLOSED_NAME.matcher(name);
            Matcher open = OPEN_NAME.matcher(name);
            if (closed.matches()) {
                segments.add(new SegmentFile(child, Long.parseLong(closed.group(1)), Long.parseLong(closed.group(2))));
            } else if (open.matches()) {
                segments.add(new SegmentFile(child, Long.parseLong(open.group(1)), OPEN));
            }
        }
        segments.sort(Comparator.comparingLong(SegmentFile::start));
        return segments;
    }

    public static String openName(long start) {
        return "log_inprogress_" + start;
    }

    static String closedName(long start, long end) {
        return "log_" + start + "-" + end;
    }

    public boolean isOpen() {
        return end == OPEN;
    }

    /** The kind of header at the start of a file. */
    enum Header {
        /** The expected header, or the part of it that a power loss has left. */
        KNOWN,
        /** A Ratis header of another format version. */
        OTHER_VERSION,
        UNKNOWN
    }

    Header header() throws IOException {
        byte[] found = readUpTo(HEADER.length);
        int differs = Arrays.mismatch(found, HEADER);
        if (differs < 0 || isZero(found, differs)) {
            return Header.KNOWN;
        }
        return differs == HEADER.length - 1 ? Header.OTHER_VERSION : Header.UNKNOWN;
    }

    /** Adds the entries up to the first corrupt byte; returns true if the file has no corruption. */
    public boolean read(List<Found> into) throws IOException {
        byte[] file = content();
        int length = Math.min(file.length, HEADER.length);
        if (!Arrays.equals(file, 0, length, HEADER, 0, length)) {
            return isOpen() && isZero(file, 0);
        }
        int offset = length;
        long index = start;
        for (Found entry; (entry = entryAt(file, offset)) != null && entry.index() == index; index++) {
            into.add(entry);
            offset += entry.size();
        }
        return isZero(file, offset) && (isOpen() || index == end + 1);
    }

    /**
     * A segment's entries up to the first corrupt byte.
     *
     * @param bytes the length of the header and these entries
     */
    public record Entries(List<LogEntryProto> list, int bytes) {}

    public Entries entries() throws IOException {
        byte[] file = content();
        List<LogEntryProto> entries = new ArrayList<>();
        int offset = HEADER.length;
        for (Found entry; (entry = entryAt(file, offset)) != null && entry.index() == start + entries.size(); ) {
            entries.add(LogEntryProto.parseDelimitedFrom(new ByteArrayInputStream(file, offset, entry.size())));
            offset += entry.size();
        }
        return new Entries(entries, offset);
    }

    /** Whether the file has a valid entry with a higher index, even after corrupt bytes. */
    public boolean hasEntryAfter(long index) throws IOException {
        List<Found> later = new ArrayList<>();
        search(index + 1, later);
        return !later.isEmpty();
    }

    /** Durably turns the open segment into a closed one, or deletes it if it is empty. */
    public void close() throws IOException {
        Entries entries = entries();
        if (entries.list().isEmpty()) {
            Files.delete(path);
        } else {
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
                channel.truncate(entries.bytes());
                channel.force(true);
            }
            Files.move(
                    path,
                    path.resolveSibling(closedName(start, start + entries.list().size() - 1)),
                    StandardCopyOption.ATOMIC_MOVE);
        }
        DurableFiles.sync(path.resolveSibling(""));
    }

    /** Atomically and durably creates an open segment with these entries. */
    public static void create(Path directory, List<LogEntryProto> entries) throws IOException {
        Path draft = directory.resolve("rewritten.tmp");
        try (FileOutputStream out = new FileOutputStream(draft.toFile())) {
            out.write(HEADER);
            for (LogEntryProto entry : entries) {
                ByteArrayOutputStream delimited = new ByteArrayOutputStream();
                entry.writeDelimitedTo(delimited);
                if (delimited.size() > RatisSettings.ENTRY_BYTES_MAX) {
                    throw new IOException("an entry of " + delimited.size() + " bytes is too large for the log");
                }
                CRC32C checksum = new CRC32C();
                checksum.update(delimited.toByteArray());
                delimited.write(ByteBuffer.allocate(Integer.BYTES)
                        .putInt((int) checksum.getValue())
                        .array());
                delimited.writeTo(out);
            }
            out.getFD().sync();
        }
        Files.move(draft, directory.resolve(openName(entries.get(0).getIndex())), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.sync(directory);
    }

    /** Adds all valid entries from the given index on, wherever they are in the file. */
    void search(long fromIndex, List<Found> into) throws IOException {
        byte[] file = content();
        for (int offset = HEADER.length; offset < file.length; ) {
            Found entry = entryAt(file, offset);
            if (entry == null) {
                offset++;
                continue;
            }
            if (entry.index() >= fromIndex && entry.index() <= end) {
                into.add(entry);
            }
            offset += entry.size();
        }
    }

    /** Writes and syncs a new segment that starts with the entry at the offset. */
    void copyFrom(int offset, Path target) throws IOException {
        byte[] file = content();
        try (FileOutputStream out = new FileOutputStream(target.toFile())) {
            out.write(HEADER);
            out.write(file, offset, file.length - offset);
            out.getFD().sync();
        }
    }

    /** Copies the whole file, without an fsync. */
    void copyTo(Path target) throws IOException {
        Files.write(target, content());
    }

    private byte[] content() throws IOException {
        return readUpTo(Integer.MAX_VALUE);
    }

    /**
     * Avoids a channel, because each thread that read a segment through one would keep a direct buffer of the segment's
     * size.
     */
    private byte[] readUpTo(int bytes) throws IOException {
        try (FileInputStream in = new FileInputStream(path.toFile())) {
            try {
                return bytes == Integer.MAX_VALUE ? in.readAllBytes() : in.readNBytes(bytes);
            } catch (IOException e) {
                throw new UnreadableException(this, e);
            }
        }
    }

    /** The file can be opened, but reading it fails. */
    static final class UnreadableException extends IOException {
        final transient SegmentFile segment;

        UnreadableException(SegmentFile segment, IOException cause) {
            super("log " + segment.path + " can't be read: " + cause.getMessage(), cause);
            this.segment = segment;
        }
    }

    private @Nullable Found entryAt(byte[] file, int offset) {
        int at = offset;
        int length = 0;
        for (int shift = 0; ; shift += 7) {
            if (at >= file.length || shift > 28) {
                return null;
            }
            byte next = file[at++];
            length |= (next & 0x7f) << shift;
            if (next >= 0) {
                break;
            }
        }
        // Every entry starts with its term field, which is a cheap check before computing the checksum.
        if (length <= 0
                || length > RatisSettings.ENTRY_BYTES_MAX
                || length > file.length - at - 4
                || file[at] != TERM_TAG) {
            return null;
        }
        CRC32C checksum = new CRC32C();
        checksum.update(file, offset, at + length - offset);
        if ((int) checksum.getValue() != ByteBuffer.wrap(file, at + length, 4).getInt()) {
            return null;
        }
        return parse(file, offset, at, length);
    }

    private @Nullable Found parse(byte[] file, int offset, int at, int length) {
        int size = at + length + 4 - offset;
        try {
            LogEntryProto entry = LogEntryProto.parser().parseFrom(file, at, length);
            EntryHeader header = EntryHeader.getDefaultInstance();
            if (entry.hasStateMachineLogEntry()) {
                header = headerOf(entry.getStateMachineLogEntry().getLogData().toByteArray());
            }
            return new Found(
                    this,
                    entry.getIndex(),
                    entry.getTerm(),
                    offset,
                    size,
                    header.getGroupNumber(),
                    header.getCommitIndex());
        } catch (IOException e) {
            return null;
        }
    }

    private static EntryHeader headerOf(byte[] content) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(content);
        return in.readTag() == 0 ? EntryHeader.getDefaultInstance() : EntryHeader.parseFrom(in.readByteArray());
    }

    private static boolean isZero(byte[] file, int from) {
        for (int i = from; i < file.length; i++) {
            if (file[i] != 0) {
                return false;
            }
        }
        return true;
    }
}
