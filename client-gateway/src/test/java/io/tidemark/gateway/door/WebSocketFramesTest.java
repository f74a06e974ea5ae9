package io.tidemark.gateway.door;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WebSocketFramesTest {
    @Test
    void aClientThatReadsNothingIsClosedWithoutTheClosingFrame() {
        ChannelOutboundHandlerAdapter stuck = new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {
                // Nothing leaves.
            }
        };
        EmbeddedChannel channel = new EmbeddedChannel(stuck, new WebSocketFrames());

        channel.pipeline().close();
        channel.advanceTimeBy(2, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();

        assertThat(channel.isOpen()).isFalse();
    }
}
