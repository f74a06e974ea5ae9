package io.tidemark.gateway.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * Splits long WebSocket frames into fragments before decoding, because the decoder buffers each frame whole
 * and a sender can make a frame arbitrarily long.
 */
public final class FrameSplitter extends ByteToMessageDecoder {
    /** A multiple of the four-byte mask length, so that each fragment can reuse the mask unchanged. */
    public static final int MAX_BYTES = 16 << 10;

    private static final int FINAL = 0x80;
    private static final int MASKED = 0x80;
    private static final int RESERVED = 0x70;
    private static final int CONTROL = 0x08;
    private static final int OPCODE = 0x0f;
    private static final int SHORT_LENGTH = 126;
    private static final int LONG_LENGTH = 127;

    private long left;
    private int finalBit;
    private int beginning;
    private int maskBit;
    private int mask;
    private boolean isInvalid;

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (isInvalid) {
            out.add(in.readRetainedSlice(in.readableBytes()));
        } else if (left > 0) {
            fragment(context, in, out);
        } else if (in.readableBytes() >= 2) {
            frame(in, out);
        }
    }

    private void frame(ByteBuf in, List<Object> out) {
        int at = in.readerIndex();
        int first = in.getUnsignedByte(at);
        int second = in.getUnsignedByte(at + 1);
        int length = second & ~MASKED;
        int extended = length == SHORT_LENGTH ? 2 : length == LONG_LENGTH ? 8 : 0;
        boolean isMasked = (second & MASKED) != 0;
        int header = 2 + extended + (isMasked ? 4 : 0);
        if (in.readableBytes() < header) {
            return;
        }
        long size = extended == 0 ? length : extended == 2 ? in.getUnsignedShort(at + 2) : in.getLong(at + 2);
        if (size >= 0 && size <= MAX_BYTES) {
            if (in.readableBytes() >= header + size) {
                out.add(in.readRetainedSlice(header + (int) size));
            }
        } else if (size < 0 || (first & CONTROL) != 0) {
            // Pass the invalid frame through, so that the decoder reports the error.
            isInvalid = true;
        } else {
            in.skipBytes(2 + extended);
            maskBit = second & MASKED;
            mask = isMasked ? in.readInt() : 0;
            left = size;
            finalBit = first & FINAL;
            beginning = first & (RESERVED | OPCODE);
        }
    }

    private void fragment(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        int size = (int) Math.min(MAX_BYTES, left);
        if (in.readableBytes() < size) {
            return;
        }
        left -= size;
        ByteBuf frame = context.alloc().buffer(8 + size);
        frame.writeByte(beginning | (left == 0 ? finalBit : 0));
        if (size < SHORT_LENGTH) {
            frame.writeByte(maskBit | size);
        } else {
            frame.writeByte(maskBit | SHORT_LENGTH).writeShort(size);
        }
        if (maskBit != 0) {
            frame.writeInt(mask);
        }
        frame.writeBytes(in, size);
        beginning = 0;
        out.add(frame);
    }
}
