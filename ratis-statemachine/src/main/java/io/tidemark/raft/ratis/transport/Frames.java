package io.tidemark.raft.ratis.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.tidemark.raft.GroupId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Encodes and decodes frames. The wire format is big-endian: payload length (4 bytes), {@link FrameKind} (1), request
 * number (8), then the payload.
 */
final class Frames {
    static final int HEADER_BYTES = 13;
    static final int KIND_AT = 4;
    static final int NUMBER_AT = 5;

    /** Large enough for an entry of the maximum size and its envelope. */
    static final int PAYLOAD_BYTES_MAX = 8 << 20;

    private static final int GROUP_BYTES = 16;

    private Frames() {}

    /** The caller must set the frame's {@link #number}. */
    static ByteBuf encode(FrameKind kind, MessageLite message) {
        int length = message.getSerializedSize();
        return write(message, length, frame(kind, length));
    }

    /** Appends a message; the frame must have enough capacity. */
    static ByteBuf write(MessageLite message, int length, ByteBuf frame) {
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(frame.internalNioBuffer(frame.writerIndex(), length));
            message.writeTo(out);
            out.flush();
        } catch (IOException e) {
            frame.release();
            throw new UncheckedIOException(e);
        }
        return frame.writerIndex(frame.writerIndex() + length);
    }

    /** The caller must set the frame's {@link #number}. */
    static ByteBuf encode(FrameKind kind, byte[] payload) {
        return frame(kind, payload.length).writeBytes(payload);
    }

    /** The caller must set the frame's {@link #number}. */
    static ByteBuf encode(FrameKind kind, String text) {
        return encode(kind, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Starts a frame for a payload of the given length. The caller must set the frame's {@link #number}. */
    static ByteBuf frame(FrameKind kind, int length) {
        return PooledByteBufAllocator.DEFAULT
                .directBuffer(HEADER_BYTES + length)
                .writeInt(length)
                .writeByte(kind.code())
                .writeLong(0);
    }

    static ByteBuf number(ByteBuf frame, long number) {
        return frame.setLong(NUMBER_AT, number);
    }

    static String text(byte[] payload) {
        return new String(payload, StandardCharsets.UTF_8);
    }

    static com.google.protobuf.ByteString bytes(GroupId group) {
        return com.google.protobuf.ByteString.copyFrom(ByteBuffer.allocate(GROUP_BYTES)
                .putLong(group.value().getMostSignificantBits())
                .putLong(group.value().getLeastSignificantBits())
                .flip());
    }

    static GroupId group(com.google.protobuf.ByteString bytes) throws IOException {
        if (bytes.size() != GROUP_BYTES) {
            throw new IOException("a group's id of " + bytes.size() + " bytes");
        }
        ByteBuffer in = bytes.asReadOnlyByteBuffer();
        return new GroupId(new UUID(in.getLong(), in.getLong()));
    }

    /** The message's byte strings share the payload's bytes. */
    static <M> M parse(Parser<M> parser, byte[] payload) throws IOException {
        return parse(parser, payload, 0, payload.length);
    }

    /** Parses a message from part of a payload, sharing the payload's bytes. */
    static <M> M parse(Parser<M> parser, byte[] payload, int offset, int length) throws IOException {
        CodedInputStream in =
                UnsafeByteOperations.unsafeWrap(payload, offset, length).newCodedInput();
        in.enableAliasing(true);
        return parser.parseFrom(in);
    }
}
