package io.tidemark.raft.ratis.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Splits a connection's input into frames, copying each payload once. The first frames belong to the {@link Handshake};
 * until it completes, only small frames are accepted, so that an unauthenticated node can't use up memory. A connection
 * that sends anything other than valid frames is closed.
 */
abstract class FrameReader extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(FrameReader.class);

    private final Handshake handshake;
    private final ByteBuf header = Unpooled.buffer(Frames.HEADER_BYTES, Frames.HEADER_BYTES);
    private boolean handshakeDone;
    private byte @Nullable [] payload;
    private int filled;

    FrameReader(Handshake handshake) {
        this.handshake = handshake;
    }

    boolean isGreeted() {
        return handshakeDone;
    }

    boolean isFenced() {
        return handshake.isFenced();
    }

    /** Called on the connection's event loop once the handshake has authenticated the other node. */
    void handshakeDone() {}

    /** Called on the connection's event loop. The callee owns the payload. */
    abstract void frame(FrameKind kind, long number, byte[] payload) throws IOException;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
        ByteBuf in = (ByteBuf) message;
        try {
            while (read(in)) {}
        } finally {
            in.release();
        }
    }

    /** Returns true if a complete frame was read. */
    private boolean read(ByteBuf in) throws IOException {
        if (payload == null) {
            in.readBytes(header, Math.min(in.readableBytes(), header.writableBytes()));
            if (header.isWritable()) {
                return false;
            }
            int length = header.getInt(0);
            if (length < 0 || length > (handshakeDone ? Frames.PAYLOAD_BYTES_MAX : Handshake.BYTES_MAX)) {
                throw new IOException("a frame of " + length + " bytes");
            }
            payload = new byte[length];
            filled = 0;
        }
        int now = Math.min(in.readableBytes(), payload.length - filled);
        in.readBytes(payload, filled, now);
        filled += now;
        if (filled < payload.length) {
            return false;
        }
        byte[] whole = payload;
        payload = null;
        FrameKind kind = FrameKind.of(header.getByte(Frames.KIND_AT));
        long number = header.getLong(Frames.NUMBER_AT);
        header.clear();
        if (kind == null) {
            throw new IOException("a frame of an unknown kind");
        }
        if (handshakeDone) {
            handshake.checkNotFenced();
            frame(kind, number, whole);
        } else if (handshake.take(kind, whole)) {
            handshakeDone = true;
            handshakeDone();
        }
        return true;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.info(
                    "raft connection closed with={} cause={}", context.channel().remoteAddress(), cause.toString());
        } else {
            LOG.error("raft connection failed with={}", context.channel().remoteAddress(), cause);
        }
        context.close();
    }
}
