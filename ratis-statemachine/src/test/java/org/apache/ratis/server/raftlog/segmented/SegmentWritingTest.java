package org.apache.ratis.server.raftlog.segmented;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentWritingTest {
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int PREALLOCATED_BYTES = 4 << 10;
    private static final int BUFFER_BYTES = 8 << 10;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aSegmentThatIsTakenOverHoldsTheBytesThatRatisWrites(long seed) throws IOException {
        Random random = new Random(seed);
        Path plainFile = directory.resolve("plain");
        Path takenFile = directory.resolve("taken");
        long index = 0;
        for (boolean isReopened : new boolean[] {false, true}) {
            try (SegmentedRaftLogOutputStream plain = open(plainFile, isReopened);
                    SegmentedRaftLogOutputStream taken = open(takenFile, isReopened)) {
                for (int i = 0; i < 30; i++) {
                    LogEntryProto entry = entry(index++, random);
                    plain.write(entry);
                    taken.write(entry);
                    if (random.nextBoolean()) {
                        SegmentWriting.takeOver(taken);
                        plain.flush();
                        taken.flush();
                        assertThat(takenFile).hasSameBinaryContentAs(plainFile);
                        SegmentWriting.useBuffer(taken, ByteBuffer.allocateDirect(BUFFER_BYTES));
                    }
                }
            }
            assertThat(takenFile).hasSameBinaryContentAs(plainFile);
        }
    }

    private static SegmentedRaftLogOutputStream open(Path file, boolean isReopened) throws IOException {
        return new SegmentedRaftLogOutputStream(
                file.toFile(), isReopened, SEGMENT_BYTES, PREALLOCATED_BYTES, ByteBuffer.allocateDirect(BUFFER_BYTES));
    }

    /** Some are larger than what is preallocated at once. */
    private static LogEntryProto entry(long index, Random random) {
        byte[] content = new byte[random.nextInt(random.nextInt(4) == 0 ? 7000 : 300)];
        random.nextBytes(content);
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(content)))
                .build();
    }
}
