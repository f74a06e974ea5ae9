package io.tidemark.gateway.session.link;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketClientHandshaker;
import io.netty.handler.codec.http.websocketx.WebSocketClientHandshakerFactory;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import io.netty.handler.codec.http.websocketx.extensions.WebSocketClientExtensionHandler;
import io.netty.handler.codec.http.websocketx.extensions.compression.PerMessageDeflateClientExtensionHandshaker;
import io.tidemark.gateway.listener.FrameSplitter;
import io.tidemark.gateway.listener.WebSocketFrames;
import io.tidemark.gateway.session.link.LeafRemote.Hub;
import io.tidemark.gateway.session.link.LeafRemote.Option;
import java.net.URI;

/** Upgrades a connection to a hub to WebSocket, then leaves the pipeline. */
final class WebSocketRequest extends SimpleChannelInboundHandler<FullHttpResponse> {
    private static final int MAX_BODY_BYTES = 64 << 10;
    private static final int WINDOW_BITS = 15;

    private final WebSocketClientHandshaker handshaker;
    private final boolean asksForNoMasking;

    private WebSocketRequest(LeafRemote remote, URI url) {
        asksForNoMasking = remote.has(Option.WS_NO_MASKING);
        HttpHeaders headers = new DefaultHttpHeaders().set(HttpHeaderNames.HOST, url.getRawAuthority());
        if (asksForNoMasking) {
            headers.set(WebSocketFrames.NO_MASKING, "true");
        }
        handshaker = WebSocketClientHandshakerFactory.newHandshaker(
                url,
                WebSocketVersion.V13,
                null,
                remote.has(Option.WS_COMPRESSION),
                headers,
                FrameSplitter.MAX_BYTES,
                /* performMasking= */ true,
                /* allowMaskMismatch= */ false,
                /* forceCloseTimeoutMillis= */ -1,
                /* absoluteUpgradeUrl= */ false,
                /* generateOriginHeader= */ false);
    }

    static void addTo(ChannelPipeline pipeline, LeafRemote remote, Hub hub, boolean isEncrypted) {
        pipeline.addLast(new HttpClientCodec(), new HttpObjectAggregator(MAX_BODY_BYTES));
        if (remote.has(Option.WS_COMPRESSION)) {
            pipeline.addLast(new WebSocketClientExtensionHandler(new PerMessageDeflateClientExtensionHandshaker(
                    WebSocketFrames.COMPRESSION_LEVEL, false, WINDOW_BITS, true, true, WebSocketFrames.MAX_INFLATED)));
        }
        pipeline.addLast(new WebSocketRequest(
                remote, URI.create((isEncrypted ? "wss://" : "ws://") + hub + hub.webSocketPath())));
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        handshaker.handshake(context.channel()).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        context.fireChannelActive();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
        if (response.decoderResult().isFailure()) {
            throw new DecoderException(
                    "websocket handshake error: the response isn't HTTP",
                    response.decoderResult().cause());
        }
        try {
            handshaker.finishHandshake(context.channel(), response);
        } catch (WebSocketHandshakeException refused) {
            throw new DecoderException("websocket handshake error: " + refused.getMessage(), refused);
        }
        ChannelPipeline pipeline = context.pipeline();
        if (asksForNoMasking && response.headers().contains(WebSocketFrames.NO_MASKING, "true", false)) {
            pipeline.replace(WebSocket13FrameEncoder.class, "unmasked", new WebSocket13FrameEncoder(false));
        }
        pipeline.addBefore("ws-decoder", "splitter", new FrameSplitter())
                .replace(this, "frames", new WebSocketFrames());
    }
}
