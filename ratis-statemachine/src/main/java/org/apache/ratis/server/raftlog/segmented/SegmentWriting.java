package org.apache.ratis.server.raftlog.segmented;

import static org.apache.ratis.server.impl.PrivateFields.field;
import static org.apache.ratis.server.impl.PrivateFields.set;
import static org.apache.ratis.server.impl.PrivateFields.value;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.zip.CRC32C;
import org.apache.ratis.util.PureJavaCrc32C;
import org.apache.ratis.util.function.CheckedBiFunction;

/**
 * Makes a log's segment cheaper to write, byte for byte as Ratis (3.3.0) does. Ratis asks for the file's size before each
 * entry. Linux (since 6.13) gives a file that was looked at a new time at its next write, which the sync then has to carry: it
 * takes half as long again. And Ratis computes checksums without the processor's instruction for them.
 */
final class SegmentWriting {
    private static final Field CHANNEL = field(SegmentedRaftLogOutputStream.class, "out");
    private static final Field CHECKSUM = field(SegmentedRaftLogOutputStream.class, "checksum");
    private static final Field FILE = field(BufferedWriteChannel.class, "fileChannel");
    private static final Field BUFFER = field(BufferedWriteChannel.class, "writeBuffer");
    private static final Field IS_SYNCED = field(BufferedWriteChannel.class, "forced");

    private SegmentWriting() {}

    /** Takes the segment's writing over, unless that was done before. On the log's thread, between two entries. */
    static void takeOver(SegmentedRaftLogOutputStream segment) throws IOException {
        Object channel = value(CHANNEL, segment);
        if (!(channel instanceof CountingChannel)) {
            CountingChannel counting = new CountingChannel(
                    channel.toString(), (FileChannel) value(FILE, channel), (ByteBuffer) value(BUFFER, channel));
            set(IS_SYNCED, counting, value(IS_SYNCED, channel));
            set(CHANNEL, segment, counting);
            set(CHECKSUM, segment, new ProcessorChecksum());
        }
    }

    /** Gives the segment another buffer in the place of its empty one. On the log's thread. */
    static void useBuffer(SegmentedRaftLogOutputStream segment, ByteBuffer buffer) {
        set(BUFFER, value(CHANNEL, segment), buffer);
    }

    /** A segment's channel that counts how much of the preallocated file is left. */
    private static final class CountingChannel extends BufferedWriteChannel {
        private final FileChannel file;
        private long roomBytes;

        CountingChannel(String name, FileChannel file, ByteBuffer buffer) throws IOException {
            super(name, file, buffer);
            this.file = file;
            roomBytes = file.size() - file.position();
        }

        @Override
        void preallocateIfNecessary(long size, CheckedBiFunction<FileChannel, Long, Long, IOException> preallocate)
                throws IOException {
            long outstanding = writeBufferPosition() + size;
            if (outstanding > roomBytes) {
                roomBytes += preallocate.apply(file, outstanding);
            }
        }

        @Override
        void writeToChannel(ByteBuffer buffer) throws IOException {
            roomBytes -= buffer.remaining();
            super.writeToChannel(buffer);
        }
    }

    /** The JDK's CRC-32C, for the three calls that a segment makes. */
    private static final class ProcessorChecksum extends PureJavaCrc32C {
        private final CRC32C crc = new CRC32C();
        private boolean isBegun;

        /** Also called by the constructor of the superclass, before there is anything to reset. */
        @Override
        public void reset() {
            if (isBegun) {
                crc.reset();
            }
        }

        @Override
        public void update(ByteBuffer bytes) {
            isBegun = true;
            crc.update(bytes);
        }

        @Override
        public long getValue() {
            return crc.getValue();
        }
    }
}
