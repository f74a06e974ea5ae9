package io.tidemark.raft.ratis.transport;

import org.jspecify.annotations.Nullable;

/** The type of a frame. The codes are part of the wire format. */
enum FrameKind {
    /** The first frame in each direction: {@link Handshake}. */
    HELLO(1),
    /** AppendEntries as Ratis' protobuf: heartbeats, and entries for a member that is being added. */
    APPEND(2),
    VOTE(3),
    INSTALL(4),
    START_ELECTION(5),
    TERM_QUERY(6),
    COALESCED_HEARTBEAT(7),
    /** The dialling node's last message of the {@link Handshake}. */
    PROOF(8),
    /** {@link AppendRequest}. */
    ENTRIES(9),
    /** A {@link #VOTE} whose candidate needs all voters: see {@link VoteStore#needsAllVoters}. */
    UNANIMOUS_VOTE(10),
    /** {@link HandshakeListener#progress}; the response carries the other node's progress. */
    PROGRESS(11),
    /** Asks a leader to prove its term: see {@link VoteStore#checkMayFollow}. From feature level 7 on. */
    PROVE(12),
    /** The response to a request. The request's kind determines the message type. */
    ANSWER(16),
    /** The request was rejected; the payload is the reason in UTF-8. */
    REFUSAL(17);

    private static final FrameKind[] KINDS = values();

    private final byte code;

    FrameKind(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    /** Null for an unknown code. */
    static @Nullable FrameKind of(byte code) {
        for (FrameKind kind : KINDS) {
            if (kind.code == code) {
                return kind;
            }
        }
        return null;
    }
}
