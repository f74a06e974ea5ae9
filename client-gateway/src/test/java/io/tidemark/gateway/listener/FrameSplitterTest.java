package io.tidemark.gateway.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameSplitterTest {
    /** For any frame length and any chunking of its bytes, the decoder sees the same bytes and never a long frame. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 125, 126, 16383, 16384, 16385, 16400, 65535, 65536, 1_000_003})
    void aLongFrameArrivesInFragments(int size) {
        SplittableRandom random = new SplittableRandom(size);
        byte[] payload = new byte[size];
        random.nextBytes(payload);
        EmbeddedChannel client = new EmbeddedChannel(new WebSocket13FrameEncoder(true));
        client.writeOutbound(new BinaryWebSocketFrame(Unpooled.wrappedBuffer(payload)));
        ByteBuf sent = Unpooled.buffer();
        for (ByteBuf part = client.readOutbound(); part != null; part = client.readOutbound()) {
            sent.writeBytes(part);
            part.release();
        }
        EmbeddedChannel server = new EmbeddedChannel(
                new FrameSplitter(), new WebSocket13FrameDecoder(true, false, FrameSplitter.MAX_BYTES));

        while (sent.isReadable()) {
            server.writeInbound(sent.readRetainedSlice(Math.min(sent.readableBytes(), 1 + random.nextInt(30_000))));
        }

        ByteBuf received = Unpooled.buffer();
        boolean isOver = false;
        for (WebSocketFrame frame = server.readInbound(); frame != null; frame = server.readInbound()) {
            assertThat(isOver).isFalse();
            isOver = frame.isFinalFragment();
            received.writeBytes(frame.content());
            frame.release();
        }
        assertThat(isOver).isTrue();
        assertThat(received).isEqualTo(Unpooled.wrappedBuffer(payload));
    }
}
