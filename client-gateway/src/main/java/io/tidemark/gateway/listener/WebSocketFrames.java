package io.tidemark.gateway.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Converts between WebSocket frames and the session's byte stream. Frame boundaries have no meaning. */
public final class WebSocketFrames extends ChannelDuplexHandler {
    /** The end of the path that a leaf node requests. */
    public static final String LEAF_PATH = "/leafnode";

    /** The header with which two servers agree to send unmasked frames. */
    public static final String NO_MASKING = "Nats-No-Masking";

    public static final int COMPRESSION_LEVEL = 1;
    /** Deflate expands one byte to at most 1032. */
    public static final int MAX_INFLATED = 1032 * FrameSplitter.MAX_BYTES;

    /** How long to wait for the close frame to be written to a client that isn't reading. */
    private static final long CLOSE_MILLIS = 1000;

    private boolean closeSent;

    /** The content of the latest ping while the channel isn't writable. One pong answers all earlier pings. */
    private byte @Nullable [] unanswered;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof PingWebSocketFrame ping) {
            unanswered = ByteBufUtil.getBytes(ping.content());
            ping.release();
            pong(context);
        } else if (message instanceof PongWebSocketFrame || message instanceof CloseWebSocketFrame) {
            ReferenceCountUtil.release(message);
            if (message instanceof CloseWebSocketFrame) {
                context.channel().close();
            }
        } else if (message instanceof WebSocketFrame frame) {
            context.fireChannelRead(frame.content());
        } else {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        pong(context);
        context.fireChannelWritabilityChanged();
    }

    private void pong(ChannelHandlerContext context) {
        byte[] content = unanswered;
        if (content != null && context.channel().isWritable()) {
            unanswered = null;
            context.writeAndFlush(new PongWebSocketFrame(Unpooled.wrappedBuffer(content)));
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        boolean isData = message instanceof ByteBuf bytes && bytes.isReadable();
        context.write(isData ? new BinaryWebSocketFrame((ByteBuf) message) : message, promise);
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (closeSent || !context.channel().isActive()) {
            context.close(promise);
            return;
        }
        closeSent = true;
        Future<?> deadline = context.executor()
                .schedule(
                        () -> {
                            context.close();
                        },
                        CLOSE_MILLIS,
                        TimeUnit.MILLISECONDS);
        context.writeAndFlush(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE))
                .addListener(sent -> {
                    deadline.cancel(false);
                    context.close(promise);
                });
    }
}
