package io.tidemark.gateway.listener;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.util.ReferenceCountUtil;
import io.tidemark.gateway.Fuzz;
import io.tidemark.gateway.listener.WebSocketSettings.Cookies;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes upgrades and frames. The pipeline's handlers must refuse bad input or report the error to the session. */
@Timeout(120)
class WebSocketFuzzTest {
    private static final WebSocketSettings SETTINGS = new WebSocketSettings(
            true,
            true,
            List.of("https://a.example"),
            new Cookies("u", "p", "t", "j"),
            Map.of(),
            Duration.ofSeconds(2),
            null);
    private static final String UPGRADE = String.join(
            "\r\n",
            "GET / HTTP/1.1",
            "Host: a.example",
            "Upgrade: websocket",
            "Connection: Upgrade",
            "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
            "Sec-WebSocket-Version: 13",
            "Sec-WebSocket-Extensions: permessage-deflate",
            "Cookie: u=a; p=b",
            "",
            "");

    /** Masked, with a mask of zeros. */
    private static byte[] withFrames() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(UPGRADE.getBytes(StandardCharsets.US_ASCII));
        out.writeBytes(new byte[] {(byte) 0x82, (byte) 0x86, 0, 0, 0, 0, 'P', 'I', 'N', 'G', '\r', '\n'});
        out.writeBytes(
                new byte[] {(byte) 0x89, (byte) 0x80, 0, 0, 0, 0, (byte) 0xC2, (byte) 0x83, 0, 0, 0, 0, 1, 2, 3});
        return out.toByteArray();
    }

    /** Takes the place of the session at the end of the pipeline. */
    private static final class End extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ReferenceCountUtil.release(message);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (!(cause instanceof DecoderException)) {
                context.fireExceptionCaught(cause); // The channel keeps it for the test.
            }
            context.close();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aClientsBytesAreReadOrRefused(long seed) {
        List<byte[]> samples = List.of(UPGRADE.getBytes(StandardCharsets.US_ASCII), withFrames());
        Fuzz.damage(seed, samples, 4_000_000, input -> {
            EmbeddedChannel channel = new EmbeddedChannel();
            new ListenerConfig("", 0, null, false, SETTINGS).addStages(channel.pipeline(), Optional::empty);
            channel.pipeline().addLast(new End());
            channel.writeInbound(Unpooled.wrappedBuffer(input));
            channel.checkException();
            for (Object out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
                ReferenceCountUtil.release(out);
            }
            channel.finishAndReleaseAll();
        });
    }
}
