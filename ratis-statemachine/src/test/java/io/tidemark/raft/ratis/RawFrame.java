package io.tidemark.raft.ratis;

import io.tidemark.raft.ClusterSecret;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.ratis.proto.Introduction;
import io.tidemark.storage.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;

/** A frame of the Raft wire protocol, for tests that simulate a node. */
record RawFrame(int kind, long number, Bytes payload) {
    static final int APPEND = 2;
    static final int VOTE = 3;
    static final int COALESCED_HEARTBEAT = 7;
    static final int ENTRIES = 9;
    static final int UNANIMOUS_VOTE = 10;
    static final int ANSWER = 16;

    private static final int HELLO = 1;
    private static final int PROOF = 8;
    private static final Bytes VERSION = Bytes.utf8("tidemark-raft 4");

    private static final Bytes INTRODUCTION = Bytes.wrap(Introduction.newBuilder()
            .setOldestLevel(FeatureLevels.BUILD.oldest())
            .setNewestLevel(FeatureLevels.BUILD.newest())
            .build()
            .toByteArray());

    static RawFrame read(DataInputStream in) throws IOException {
        int size = in.readInt();
        int kind = in.readByte();
        long number = in.readLong();
        return new RawFrame(kind, number, Bytes.wrap(in.readNBytes(size)));
    }

    void write(DataOutputStream out) throws IOException {
        out.writeInt(payload.size());
        out.writeByte(kind);
        out.writeLong(number);
        out.write(payload.toArray());
    }

    /** Performs the dialling side of the handshake. */
    static void greet(DataOutputStream out, DataInputStream in) throws IOException {
        byte[] nonce = ClusterSecret.nonce();
        new RawFrame(HELLO, 1, VERSION.concat(Bytes.wrap(nonce))).write(out);
        byte[] handshake = read(in).payload.toArray();
        byte[] theirs = Arrays.copyOf(handshake, ClusterSecret.NONCE_BYTES);
        byte[] proofs = Arrays.copyOfRange(handshake, ClusterSecret.NONCE_BYTES, handshake.length);
        byte[] proof = TestNode.OPEN.answer(nonce, theirs, proofs).orElseThrow();
        new RawFrame(PROOF, 1, Bytes.wrap(proof).concat(INTRODUCTION)).write(out);
        read(in); // The node's introduction.
    }

    /** Performs the accepting side of the handshake. */
    static void welcome(DataOutputStream out, DataInputStream in) throws IOException {
        byte[] hello = read(in).payload.toArray();
        byte[] theirs = Arrays.copyOfRange(hello, VERSION.size(), hello.length);
        byte[] nonce = ClusterSecret.nonce();
        Bytes proofs = Bytes.wrap(TestNode.OPEN.acceptingProofs(theirs, nonce));
        new RawFrame(HELLO, 1, Bytes.wrap(nonce).concat(proofs)).write(out);
        read(in); // The node's proof.
        new RawFrame(ANSWER, 1, INTRODUCTION).write(out);
    }
}
