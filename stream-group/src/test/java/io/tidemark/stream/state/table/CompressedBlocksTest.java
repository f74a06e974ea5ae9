package io.tidemark.stream.state.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.Configs;
import io.tidemark.stream.state.StreamHarness;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class CompressedBlocksTest {
    @Test
    void aCompressedStreamTakesLessRoomAndReadsTheSame() {
        StreamConfig plain = Configs.of("S");
        StreamHarness stream = new StreamHarness();
        stream.apply(stream.nextConfigure(new StreamConfig(
                "S",
                "",
                plain.subjects(),
                plain.retention(),
                plain.storage(),
                1,
                false,
                plain.limits(),
                0,
                0,
                StreamConfig.Compression.S2,
                plain.permissions(),
                plain.consumerLimits(),
                Map.of())));
        Bytes text = Bytes.utf8("again and ".repeat(10_000));

        stream.append(new MessageBlock.Builder(0)
                .add(Bytes.utf8("b"), Bytes.EMPTY, text)
                .build());

        assertThat(stream.dump().length()).isLessThan(10_000);
        assertThat(Objects.requireNonNull(stream.reader().find(1)).payload()).isEqualTo(text);
    }

    @Test
    void anIncompressibleBlockIsStoredUncompressed() {
        byte[] noise = new byte[4096];
        new SplittableRandom(1).nextBytes(noise);

        assertThat(CompressedBlocks.pack(Bytes.wrap(noise))).isEqualTo(Bytes.wrap(noise));
    }
}
