package io.tidemark.raft.ratis.transport;

import io.netty.buffer.ByteBuf;
import io.tidemark.raft.ClusterSecret;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.ratis.proto.Introduction;
import io.tidemark.raft.recovery.Fence;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * The handshake on a new Raft connection, which precedes all other frames. The nodes exchange the protocol version, the
 * proofs of {@link ClusterSecret}, and the introductions from their {@link HandshakeListener}. An introduction is sent
 * only to a node that has authenticated. Owned by the connection's event loop.
 */
abstract class Handshake {
    /**
     * Precedes the dialling node's nonce. Versions only the handshake; later frames are versioned by {@link
     * FeatureLevels}.
     */
    static final String VERSION = "tidemark-raft 4";

    /** The maximum frame size from an unauthenticated node. */
    static final int BYTES_MAX = 512;

    static final String REFUSED = "the nodes don't share cluster.name and cluster.authorization";

    /** Sends this node's handshake frames. */
    final Consumer<ByteBuf> out;

    final HandshakeListener handshakeListener;

    private Introduction met = Introduction.getDefaultInstance();

    /** The last fence that the other node was found to be outside of. */
    private Fence.State passed = Fence.State.NONE;

    private Handshake(HandshakeListener handshakeListener, Consumer<ByteBuf> out) {
        this.handshakeListener = handshakeListener;
        this.out = out;
    }

    final byte[] introduction(long receiver) {
        return handshakeListener.to(receiver).toBuilder()
                .setOldestLevel(FeatureLevels.BUILD.oldest())
                .setNewestLevel(FeatureLevels.BUILD.newest())
                .build()
                .toByteArray();
    }

    /**
     * Accepts the other node's introduction, unless that node shares no feature level with this one or belongs to
     * another cluster with the same secret.
     */
    final void meet(Introduction theirs) throws IOException {
        FeatureLevels levels = new FeatureLevels(theirs.getOldestLevel(), theirs.getNewestLevel());
        if (!levels.overlaps(FeatureLevels.BUILD)) {
            throw new IOException("the other node speaks " + levels + ", this one " + FeatureLevels.BUILD);
        }
        String own = handshakeListener.to(theirs.getSender()).getClusterId();
        if (!own.isEmpty() && !theirs.getClusterId().isEmpty() && !own.equals(theirs.getClusterId())) {
            throw new IOException(
                    "the other node belongs to cluster " + printable(theirs.getClusterId()) + ", this one to " + own);
        }
        met = theirs;
        checkNotFenced();
        handshakeListener.heard(theirs);
    }

    /** Whether the other node has been declared lost. Cheap enough to be called for each frame. */
    final boolean isFenced() {
        Fence.State fence = handshakeListener.fence();
        if (fence.equals(passed)) {
            return false;
        }
        if (fence.excludes(peer -> HandshakeListener.digest(peer.toString()) == met.getSender(), met.getGeneration())) {
            return true;
        }
        passed = fence;
        return false;
    }

    final void checkNotFenced() throws IOException {
        if (isFenced()) {
            throw new IOException("the other node was declared lost");
        }
    }

    private static String printable(String text) {
        return text.replaceAll("\\P{Print}", "?");
    }

    /**
     * Processes the other node's next handshake frame.
     *
     * @return true once that node has proved that it belongs to the cluster
     * @throws IOException if the handshake fails
     */
    abstract boolean take(FrameKind kind, byte[] payload) throws IOException;

    /** The side that accepted the connection. */
    static final class Accepting extends Handshake {
        private final ClusterSecret secret;
        private final byte[] nonce = ClusterSecret.nonce();
        private byte[] theirNonce = {};

        Accepting(ClusterSecret secret, HandshakeListener handshakeListener, Consumer<ByteBuf> out) {
            super(handshakeListener, out);
            this.secret = secret;
        }

        @Override
        boolean take(FrameKind kind, byte[] payload) throws IOException {
            byte[] version = VERSION.getBytes(StandardCharsets.UTF_8);
            if (theirNonce.length == 0) {
                if (kind != FrameKind.HELLO
                        || payload.length != version.length + ClusterSecret.NONCE_BYTES
                        || !Arrays.equals(payload, 0, version.length, version, 0, version.length)) {
                    if (kind == FrameKind.HELLO) {
                        out.accept(Frames.encode(FrameKind.REFUSAL, version));
                    }
                    throw new IOException("not greeted in " + VERSION);
                }
                theirNonce = Arrays.copyOfRange(payload, version.length, payload.length);
                out.accept(Frames.encode(FrameKind.HELLO, joined(nonce, secret.acceptingProofs(theirNonce, nonce))));
                return false;
            }
            if (kind != FrameKind.PROOF
                    || payload.length < ClusterSecret.PROOF_BYTES
                    || !secret.isProved(theirNonce, nonce, Arrays.copyOf(payload, ClusterSecret.PROOF_BYTES))) {
                throw new IOException(REFUSED);
            }
            Introduction theirs =
                    Introduction.parseFrom(Arrays.copyOfRange(payload, ClusterSecret.PROOF_BYTES, payload.length));
            out.accept(Frames.encode(FrameKind.ANSWER, introduction(theirs.getSender())));
            meet(theirs);
            return true;
        }
    }

    /** The side that dials and sends the first frame. */
    static final class Dialling extends Handshake {
        private final ClusterSecret secret;
        private final byte[] nonce = ClusterSecret.nonce();

        private final long receiver;
        private boolean isProved;

        Dialling(ClusterSecret secret, HandshakeListener handshakeListener, long receiver, Consumer<ByteBuf> out) {
            super(handshakeListener, out);
            this.receiver = receiver;
            this.secret = secret;
        }

        void begin() {
            out.accept(Frames.encode(FrameKind.HELLO, joined(VERSION.getBytes(StandardCharsets.UTF_8), nonce)));
        }

        @Override
        boolean take(FrameKind kind, byte[] payload) throws IOException {
            if (kind == FrameKind.REFUSAL) {
                String theirs = printable(new String(payload, StandardCharsets.US_ASCII));
                throw new IOException("the other node speaks " + theirs + ", this one " + VERSION);
            }
            if (isProved && kind == FrameKind.ANSWER) {
                meet(Introduction.parseFrom(payload));
                return true;
            }
            if (isProved || kind != FrameKind.HELLO || payload.length < ClusterSecret.NONCE_BYTES) {
                throw new IOException("not greeted in " + VERSION);
            }
            byte[] theirNonce = Arrays.copyOf(payload, ClusterSecret.NONCE_BYTES);
            byte[] proofs = Arrays.copyOfRange(payload, ClusterSecret.NONCE_BYTES, payload.length);
            byte[] proof = secret.answer(nonce, theirNonce, proofs).orElseThrow(() -> new IOException(REFUSED));
            isProved = true;
            out.accept(Frames.encode(FrameKind.PROOF, joined(proof, introduction(receiver))));
            return false;
        }
    }

    private static byte[] joined(byte[] first, byte[] second) {
        byte[] joined = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, joined, first.length, second.length);
        return joined;
    }
}
