package io.tidemark.gateway.session.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.compression.DecompressionException;
import io.netty.handler.ssl.SslHandler;
import io.tidemark.gateway.wire.S2Block;
import io.tidemark.gateway.wire.S2Frames;
import java.util.zip.DataFormatException;

/**
 * Compresses both directions of a leaf node connection. A few bytes of input can expand to megabytes, so decoding
 * pauses whenever reading does. Owned by the connection's event loop.
 */
public final class S2Codec extends ChannelDuplexHandler {
    private static final int FRAME_HEAD_BYTES = 4;

    /** Messages keep the array that they arrived in alive, so a block is passed on in pieces. */
    private static final int PIECE_BYTES = 64 << 10;

    /** The state of the session that the codec serves. */
    public interface Connection {
        /** False while output should only be framed. */
        boolean compressesOutput();

        int maxBlockBytes();

        boolean acceptsInput();
    }

    private final Connection connection;
    private final byte[] outgoing = new byte[S2Frames.MAX_WRITTEN_BYTES];
    private final ByteBuf input = Unpooled.buffer();
    private ByteBuf decoded = Unpooled.EMPTY_BUFFER;
    private boolean hasWrittenHeader;
    private boolean isPaused;

    public S2Codec(Connection connection) {
        this.connection = connection;
    }

    /** Adds the codec right after TLS. nats-server compresses whole WebSocket frames, not their content. */
    public void addTo(ChannelPipeline pipeline) {
        ChannelHandlerContext tls = pipeline.context(SslHandler.class);
        if (tls == null) {
            pipeline.addFirst("s2", this);
        } else {
            pipeline.addAfter(tls.name(), "s2", this);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf plain = (ByteBuf) message;
        ByteBuf frames = context.alloc().buffer(S2Frames.maxFrameBytes(plain.readableBytes()));
        if (!hasWrittenHeader) {
            hasWrittenHeader = true;
            frames.writeBytes(S2Frames.streamHeader());
        }
        while (plain.isReadable()) {
            int length = Math.min(outgoing.length, plain.readableBytes());
            plain.readBytes(outgoing, 0, length);
            if (connection.compressesOutput()) {
                S2Frames.compress(outgoing, length, frames);
            } else {
                S2Frames.store(outgoing, length, frames);
            }
        }
        plain.release();
        context.write(frames, promise);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf read = (ByteBuf) message;
        if (connection.acceptsInput()) {
            input.writeBytes(read);
        }
        read.release();
        decode(context);
    }

    /** After a pause, the buffered input is decoded before more is read. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (isPaused) {
            context.executor().execute(() -> {
                decode(context);
                if (!isPaused) {
                    context.read();
                }
            });
        } else {
            context.read();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        decode(context);
        context.fireChannelInactive();
    }

    private void decode(ChannelHandlerContext context) {
        try {
            while (connection.acceptsInput()) {
                isPaused = !context.channel().config().isAutoRead()
                        && context.channel().isActive();
                if (isPaused) {
                    break;
                } else if (decoded.isReadable()) {
                    context.fireChannelRead(decoded.readRetainedSlice(Math.min(PIECE_BYTES, decoded.readableBytes())));
                } else if (!readFrame()) {
                    break;
                }
            }
            input.discardSomeReadBytes();
        } catch (DataFormatException damaged) {
            input.clear();
            context.fireExceptionCaught(
                    new DecompressionException("invalid compressed input: " + damaged.getMessage(), damaged));
        }
    }

    /** Returns false if the next frame is incomplete. */
    private boolean readFrame() throws DataFormatException {
        decoded = Unpooled.EMPTY_BUFFER;
        if (input.readableBytes() < FRAME_HEAD_BYTES) {
            return false;
        }
        int type = input.getUnsignedByte(input.readerIndex());
        int size = input.getUnsignedMediumLE(input.readerIndex() + 1);
        if (size > S2Frames.maxFrameBytes(connection.maxBlockBytes())) {
            throw new DataFormatException("a frame of " + size + " bytes");
        }
        if (input.readableBytes() < FRAME_HEAD_BYTES + size) {
            return false;
        }
        ByteBuf frame = input.skipBytes(FRAME_HEAD_BYTES).readSlice(size);
        if (type == S2Frames.COMPRESSED || type == S2Frames.UNCOMPRESSED) {
            decoded = Unpooled.wrappedBuffer(block(type, frame));
        } else if (type < S2Frames.FIRST_SKIPPABLE) {
            throw new DataFormatException("a frame of unknown type " + type);
        } else if (type == S2Frames.STREAM_HEADER && !S2Frames.isKnownFormat(ByteBufUtil.getBytes(frame))) {
            throw new DataFormatException("a stream of unknown format");
        }
        return true;
    }

    private byte[] block(int type, ByteBuf frame) throws DataFormatException {
        if (frame.readableBytes() < S2Frames.CHECKSUM_BYTES) {
            throw new DataFormatException("a frame without checksum");
        }
        int expected = frame.readIntLE();
        byte[] content = ByteBufUtil.getBytes(frame);
        if (type == S2Frames.COMPRESSED) {
            S2Block block = new S2Block(content);
            if (block.decodedBytes() > connection.maxBlockBytes()) {
                throw new DataFormatException("a compressed block of " + block.decodedBytes() + " bytes");
            }
            content = block.decode();
        }
        if (S2Frames.checksum(content, content.length) != expected) {
            throw new DataFormatException("a frame's checksum is wrong");
        }
        return content;
    }
}
