package io.tidemark.cluster.seeded;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;

/** One frame of the Raft transport, with its header. Kinds that aren't named here are passed on unread. */
final class Frame {
    private static final int HEADER_BYTES = 13;
    private static final int KIND_AT = 4;
    private static final int APPEND = 2;
    private static final int VOTE = 3;
    private static final int INSTALL = 4;
    private static final int PROOF = 8;
    private static final int ENTRIES = 9;
    private static final int UNANIMOUS_VOTE = 10;

    /** Group, term, previous index and term, commit index. */
    private static final int ENTRIES_PREFIX_BYTES = 16 + 4 * 8;

    /** Larger entries carry messages, and aren't parsed. */
    private static final int CONFIGURATION_BYTES_MAX = 2048;

    /** The requests that a {@link Trap} can wait for. */
    enum Type {
        ANY,
        VOTE,
        ENTRIES,
        CONFIGURATION,
        INSTALL
    }

    private final byte[] bytes;
    private final List<RaftConfigurationProto> configurations;

    private Frame(byte[] bytes) {
        this.bytes = bytes;
        try {
            configurations = entries().stream()
                    .filter(LogEntryProto::hasConfigurationEntry)
                    .map(LogEntryProto::getConfigurationEntry)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("the layout of frames of kind " + bytes[KIND_AT] + " has changed", e);
        }
    }

    static Frame read(DataInputStream in) throws IOException {
        int length = in.readInt();
        byte[] bytes = ByteBuffer.allocate(HEADER_BYTES + length).putInt(length).array();
        in.readFully(bytes, KIND_AT, bytes.length - KIND_AT);
        return new Frame(bytes);
    }

    byte[] bytes() {
        return bytes;
    }

    /** The configuration entries in this frame. */
    List<RaftConfigurationProto> configurations() {
        return configurations;
    }

    boolean is(Type type) {
        int kind = bytes[KIND_AT];
        return switch (type) {
            case ANY -> true;
            case VOTE -> kind == VOTE || kind == UNANIMOUS_VOTE;
            case ENTRIES -> kind == ENTRIES;
            case CONFIGURATION -> !configurations.isEmpty();
            case INSTALL -> kind == INSTALL;
        };
    }

    /** Whether this is the dialling node's handshake frame, and it names the peer with this digest. */
    boolean introduces(long digest) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        for (int at = HEADER_BYTES; bytes[KIND_AT] == PROOF && at + Long.BYTES <= bytes.length; at++) {
            if (Long.reverseBytes(in.getLong(at)) == digest) {
                return true;
            }
        }
        return false;
    }

    private List<LogEntryProto> entries() throws IOException {
        ByteBuffer in = ByteBuffer.wrap(bytes).position(HEADER_BYTES);
        if (bytes[KIND_AT] == APPEND) {
            return AppendEntriesRequestProto.parseFrom(in).getEntriesList();
        }
        List<LogEntryProto> entries = new ArrayList<>();
        if (bytes[KIND_AT] == ENTRIES) {
            skip(in, ENTRIES_PREFIX_BYTES);
            skip(in, in.getShort()); // the leader's id
            skip(in, in.getShort()); // the follower's id
            while (in.hasRemaining()) {
                int size = in.getInt();
                if (size <= CONFIGURATION_BYTES_MAX) {
                    entries.add(LogEntryProto.parseFrom(in.slice(in.position(), size)));
                }
                skip(in, size);
            }
        }
        return entries;
    }

    private static void skip(ByteBuffer in, int count) {
        in.position(in.position() + count);
    }
}
