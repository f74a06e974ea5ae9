package io.tidemark.gateway.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WebSocketFramesTest {
    @Test
    void aClientThatReadsNothingIsClosedWithoutTheClosingFrame() {
        ChannelOutboundHandlerAdapter stuck = new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {
                // Nothing is written.
            }
        };
        EmbeddedChannel channel = new EmbeddedChannel(stuck, new WebSocketFrames());

        channel.pipeline().close();
        channel.advanceTimeBy(2, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();

        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void onlyOnePongIsQueuedForAClientThatReadsNothing() {
        EmbeddedChannel channel = new EmbeddedChannel(new WebSocketFrames());
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        for (int i = 1; i <= 3; i++) {
            channel.writeInbound(new PingWebSocketFrame(Unpooled.copyInt(i)));
        }
        assertThat(channel.outboundMessages()).isEmpty();

        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
        channel.runPendingTasks();

        assertThat(channel.outboundMessages()).containsExactly(new PongWebSocketFrame(Unpooled.copyInt(3)));
    }
}
