package io.tidemark.gateway.listener;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.handler.codec.http.websocketx.extensions.WebSocketServerExtensionHandler;
import io.netty.handler.codec.http.websocketx.extensions.compression.PerMessageDeflateServerExtensionHandshaker;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ScheduledFuture;
import io.tidemark.gateway.listener.WebSocketSettings.Cookies;
import io.tidemark.gateway.wire.ConnectOptions.Credentials;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the HTTP upgrade request of a WebSocket connection. The session begins after the response. */
final class WebSocketUpgrade extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(WebSocketUpgrade.class);
    private static final String VERSION = "13";
    /** Sixteen bytes in Base64. */
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{22}==");

    private static final int MAX_BODY_BYTES = 16 << 10;

    private final WebSocketSettings settings;
    private final OriginRule origins;
    private final Supplier<Optional<String>> acceptLeaf;
    private @Nullable ScheduledFuture<?> timeout;

    private WebSocketUpgrade(WebSocketSettings settings, Supplier<Optional<String>> acceptLeaf) {
        this.settings = settings;
        this.acceptLeaf = acceptLeaf;
        this.origins = new OriginRule(settings.sameOrigin(), settings.allowedOrigins());
    }

    static void addTo(ChannelPipeline pipeline, WebSocketSettings settings, Supplier<Optional<String>> acceptLeaf) {
        pipeline.addLast(HttpServer.codec(), new HttpObjectAggregator(MAX_BODY_BYTES));
        if (settings.compression()) {
            pipeline.addLast(new WebSocketServerExtensionHandler(new PerMessageDeflateServerExtensionHandshaker(
                    WebSocketFrames.COMPRESSION_LEVEL, false, 15, true, true, WebSocketFrames.MAX_INFLATED)));
        }
        pipeline.addLast(new WebSocketUpgrade(settings, acceptLeaf));
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        // The event reaches the session only after the upgrade response.
        timeout = context.executor()
                .schedule(() -> context.close(), settings.handshakeTimeout().toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        HttpHeaders headers = request.headers();
        boolean encrypted = context.pipeline().get(SslHandler.class) != null;
        String fault = request.decoderResult().isSuccess()
                ? fault(headers)
                : "invalid request: " + request.decoderResult().cause().getMessage();
        if (request.decoderResult().isSuccess() && !request.method().equals(HttpMethod.GET)) {
            refuse(context, HttpResponseStatus.METHOD_NOT_ALLOWED, "request method must be GET");
        } else if (!fault.isEmpty()) {
            refuse(context, HttpResponseStatus.BAD_REQUEST, fault);
        } else if (!origins.permits(
                headers.get(HttpHeaderNames.ORIGIN, ""), headers.get(HttpHeaderNames.HOST, ""), encrypted)) {
            refuse(context, HttpResponseStatus.FORBIDDEN, "origin not allowed");
        } else {
            try {
                upgrade(context, request);
            } catch (WebSocketServerHandshakeException incomplete) {
                refuse(context, HttpResponseStatus.BAD_REQUEST, String.valueOf(incomplete.getMessage()));
            }
        }
    }

    /** The reason why these headers aren't a valid RFC 6455 upgrade request; empty if they are. */
    private static String fault(HttpHeaders headers) {
        String key = headers.get(HttpHeaderNames.SEC_WEBSOCKET_KEY, "");
        if (headers.get(HttpHeaderNames.HOST, "").isEmpty()) {
            return "'Host' missing in request";
        } else if (!headers.containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)) {
            return "invalid value for header 'Upgrade'";
        } else if (!headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)) {
            return "invalid value for header 'Connection'";
        } else if (!KEY.matcher(key).matches()) {
            return key.isEmpty() ? "key missing" : "invalid websocket key";
        }
        return headers.contains(HttpHeaderNames.SEC_WEBSOCKET_VERSION, VERSION, false) ? "" : "invalid version";
    }

    private void upgrade(ChannelHandlerContext context, FullHttpRequest request) {
        boolean isLeaf = new QueryStringDecoder(request.uri()).rawPath().endsWith(WebSocketFrames.LEAF_PATH);
        Optional<String> refusal = isLeaf ? acceptLeaf.get() : Optional.empty();
        if (refusal.isPresent()) {
            refuse(context, HttpResponseStatus.FORBIDDEN, refusal.get());
            return;
        }
        boolean isUnmasked = isLeaf && request.headers().contains(WebSocketFrames.NO_MASKING, "true", false);
        WebSocketServerHandshaker handshaker = new WebSocketServerHandshaker13(
                "",
                null,
                WebSocketDecoderConfig.newBuilder()
                        .maxFramePayloadLength(FrameSplitter.MAX_BYTES)
                        .allowMaskMismatch(isUnmasked)
                        .allowExtensions(settings.compression())
                        .build());
        ListenerConfig.remember(context.channel(), credentials(request.headers()));
        HttpHeaders more = new DefaultHttpHeaders();
        settings.headers().forEach(more::add);
        if (isUnmasked) {
            more.set(WebSocketFrames.NO_MASKING, "true");
        }
        handshaker
                .handshake(context.channel(), request, more, context.newPromise())
                .addListener(done -> {
                    if (timeout != null) {
                        timeout.cancel(false);
                    }
                    if (done.isSuccess()) {
                        context.pipeline().addBefore("wsdecoder", "splitter", new FrameSplitter());
                        context.pipeline().addAfter(context.name(), "frames", new WebSocketFrames());
                        context.fireChannelActive();
                        context.pipeline().remove(this);
                    } else {
                        context.close();
                    }
                });
    }

    private Credentials credentials(HttpHeaders headers) {
        Map<String, String> values = new TreeMap<>();
        for (String header : headers.getAll(HttpHeaderNames.COOKIE)) {
            for (Cookie cookie : ServerCookieDecoder.LAX.decodeAll(header)) {
                values.put(cookie.name(), cookie.value());
            }
        }
        Cookies names = settings.cookies();
        return new Credentials(
                values.getOrDefault(names.user(), ""),
                values.getOrDefault(names.password(), ""),
                values.getOrDefault(names.token(), ""),
                "",
                values.getOrDefault(names.jwt(), ""),
                "");
    }

    private static void refuse(ChannelHandlerContext context, HttpResponseStatus status, String why) {
        LOG.error("{} - websocket handshake error: {}", ListenerConfig.addressOf(context.channel()), why);
        DefaultFullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                status,
                Unpooled.copiedBuffer(status.reasonPhrase() + "\n", StandardCharsets.UTF_8));
        response.headers()
                .set(HttpHeaderNames.SEC_WEBSOCKET_VERSION, VERSION)
                .set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8")
                .set(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }
}
