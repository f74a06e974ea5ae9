package io.tidemark.gateway.backup;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tidemark.gateway.wire.S2Frames;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Compresses into Snappy's framing format, which every version of nats-server reads: a header, then frames of up to 32 KB of
 * content, each with its checksum.
 */
final class SnappyOutput extends BlockOutput {
    private final OutputStream out;

    SnappyOutput(OutputStream out) throws IOException {
        super(S2Frames.MAX_WRITTEN_BYTES);
        this.out = out;
        out.write(S2Frames.streamHeader());
    }

    /** Completes the current frame. */
    @Override
    public void flush() throws IOException {
        endBlock();
        out.flush();
    }

    @Override
    public void close() throws IOException {
        flush();
        out.close();
    }

    @Override
    protected void writeBlock(byte[] block, int filled) throws IOException {
        ByteBuf frame = Unpooled.buffer(S2Frames.maxFrameBytes(filled));
        S2Frames.compress(block, filled, frame);
        frame.readBytes(out, frame.readableBytes());
    }
}
