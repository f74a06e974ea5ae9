package io.tidemark.gateway.session.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class S2CodecTest {
    private static final String TEXT = "abc".repeat(30_000);

    private record Open(boolean compressesOutput, int maxBlockBytes, boolean acceptsInput)
            implements S2Codec.Connection {}

    private final EmbeddedChannel channel = new EmbeddedChannel(new S2Codec(new Open(true, 1 << 16, true)));

    private ByteBuf compressed() {
        channel.writeOutbound(Unpooled.copiedBuffer(TEXT, StandardCharsets.UTF_8));
        return channel.readOutbound();
    }

    private String received() {
        return channel.inboundMessages().stream()
                .map(piece -> ((ByteBuf) piece).toString(StandardCharsets.UTF_8))
                .collect(Collectors.joining());
    }

    @Test
    void outputShrinksAndIsReadBackByteByByte() {
        ByteBuf frames = compressed();
        assertThat(frames.readableBytes()).isLessThan(TEXT.length() / 10);

        while (frames.isReadable()) {
            channel.writeInbound(frames.readRetainedSlice(1));
        }
        frames.release();

        assertThat(received()).isEqualTo(TEXT);
    }

    @Test
    void nothingIsDecodedWhileReadingIsPaused() {
        channel.config().setAutoRead(false);
        channel.writeInbound(compressed());
        assertThat(received()).isEmpty();

        channel.config().setAutoRead(true);
        channel.runPendingTasks();
        assertThat(received()).isEqualTo(TEXT);
    }

    @ParameterizedTest
    @CsvSource({
        "00ffffff, a frame of 16777215 bytes",
        "0007000000000000808040, block of 1048576 bytes",
        "010500000000000041, checksum is wrong",
        "0101000000, without checksum",
        "000700000000000005f041, damaged",
        "02000000, unknown type",
        "ff01000041, unknown format"
    })
    void invalidInputIsRefusedWithItsCause(String hex, String cause) {
        assertThatThrownBy(() -> channel.writeInbound(Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hex))))
                .hasMessageContaining(cause);
    }
}
