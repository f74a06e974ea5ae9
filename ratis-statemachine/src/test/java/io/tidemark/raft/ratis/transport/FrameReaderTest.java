package io.tidemark.raft.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tidemark.raft.ClusterSecret;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.ratis.proto.Introduction;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameReaderTest {
    private static final HandshakeListener NAMELESS = receiver -> Introduction.getDefaultInstance();

    private final List<String> frames = new ArrayList<>();

    private final ClusterSecret secret =
            ClusterSecret.of("c", List.of(new ClusterSecret.Credentials("route", "secret")));

    private final List<ByteBuf> said = new ArrayList<>();

    private final EmbeddedChannel channel =
            new EmbeddedChannel(new FrameReader(new Handshake.Accepting(secret, NAMELESS, said::add)) {
                @Override
                void frame(FrameKind kind, long number, byte[] payload) throws IOException {
                    frames.add(kind + " " + number + " " + new String(payload, StandardCharsets.UTF_8));
                    if (kind == FrameKind.REFUSAL) {
                        throw new IOException("planned");
                    }
                }
            });

    private static ByteBuf frame(FrameKind kind, long number, String text) {
        return Frames.number(Frames.encode(kind, text), number);
    }

    /** Sends the handshake of a node with this secret. */
    private void greet(ClusterSecret theirs) throws IOException {
        List<ByteBuf> out = new ArrayList<>();
        Handshake.Dialling node = new Handshake.Dialling(theirs, NAMELESS, 0, out::add);
        node.begin();
        channel.writeInbound(out.remove(0));
        node.take(FrameKind.HELLO, payload(said.remove(0)));
        channel.writeInbound(out.remove(0));
    }

    private static byte[] payload(ByteBuf frame) {
        byte[] payload = new byte[frame.skipBytes(Frames.HEADER_BYTES).readableBytes()];
        frame.readBytes(payload).release();
        return payload;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 12, 13, 14, 29, 1000})
    void framesAreReassembledHoweverTheInputIsSplit(int bytes) throws IOException {
        greet(secret);
        ByteBuf all = Unpooled.wrappedBuffer(
                frame(FrameKind.APPEND, 1, "one"),
                frame(FrameKind.VOTE, Long.MAX_VALUE, ""),
                frame(FrameKind.ANSWER, 3, "three"));

        while (all.isReadable()) {
            channel.writeInbound(all.readRetainedSlice(Math.min(bytes, all.readableBytes())));
        }
        all.release();

        assertThat(frames).containsExactly("APPEND 1 one", "VOTE " + Long.MAX_VALUE + " ", "ANSWER 3 three");
        assertThat(channel.isOpen()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aStrangersHandshakeIsRefused(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < 2000; i++) {
            List<ByteBuf> out = new ArrayList<>();
            new Handshake.Dialling(secret, NAMELESS, 0, out::add).begin();
            byte[] hello = damaged(payload(out.remove(0)), random);
            Handshake accepting = new Handshake.Accepting(secret, NAMELESS, ByteBuf::release);
            try {
                accepting.take(FrameKind.HELLO, hello);
                assertThat(hello).hasSize(Handshake.VERSION.length() + ClusterSecret.NONCE_BYTES);
            } catch (IOException refused) {
                continue;
            }
            byte[] proof = damaged(new byte[random.nextInt(1, Handshake.BYTES_MAX)], random);
            assertThatThrownBy(() -> accepting.take(FrameKind.PROOF, proof)).isInstanceOf(IOException.class);
        }
    }

    private static byte[] damaged(byte[] good, SplittableRandom random) {
        byte[] bad = random.nextInt(3) == 0 ? Arrays.copyOf(good, random.nextInt(Handshake.BYTES_MAX)) : good.clone();
        for (int i = random.nextInt(4); i > 0 && bad.length > 0; i--) {
            bad[random.nextInt(bad.length)] = (byte) random.nextInt();
        }
        return bad;
    }

    @Test
    void withoutTheHandshakeTheConnectionIsClosed() {
        channel.writeInbound(frame(FrameKind.APPEND, 1, "one"));

        assertThat(frames).isEmpty();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void anotherVersionsHandshakeIsRefused() {
        channel.writeInbound(frame(FrameKind.HELLO, 0, "tidemark-raft 1"));

        assertThat(channel.isOpen()).isFalse();
        assertThat(payload(said.get(0))).asString(StandardCharsets.UTF_8).isEqualTo(Handshake.VERSION);
        assertThatThrownBy(() -> new Handshake.Dialling(secret, NAMELESS, 0, said::add)
                        .take(FrameKind.REFUSAL, "tidemark-raft 9".getBytes(StandardCharsets.UTF_8)))
                .hasMessageContainingAll("tidemark-raft 9", Handshake.VERSION);
    }

    @Test
    void aNodeWithAnotherSecretDetectsTheMismatchAndSendsNothingMore() {
        ClusterSecret other = ClusterSecret.of("c", List.of(new ClusterSecret.Credentials("route", "guessed")));

        assertThatThrownBy(() -> greet(other)).hasMessage(Handshake.REFUSED);
    }

    @Test
    void anotherBuildIsAcceptedIfItSharesAFeatureLevel() throws IOException {
        int own = FeatureLevels.BUILD.newest();
        Handshake handshake = new Handshake.Accepting(secret, NAMELESS, said::add);
        Introduction.Builder next = Introduction.newBuilder().setNewestLevel(own + 1);

        handshake.meet(next.setOldestLevel(own).build());

        assertThatThrownBy(() -> handshake.meet(next.setOldestLevel(own + 1).build()))
                .hasMessageContainingAll("feature level " + (own + 1), FeatureLevels.BUILD.toString());
        assertThatThrownBy(() -> handshake.meet(Introduction.getDefaultInstance()))
                .isInstanceOf(IOException.class);
    }

    @Test
    void aMadeUpProofClosesTheConnection() {
        List<ByteBuf> out = new ArrayList<>();
        new Handshake.Dialling(secret, NAMELESS, 0, out::add).begin();
        channel.writeInbound(out.get(0));
        channel.writeInbound(Frames.encode(FrameKind.PROOF, new byte[ClusterSecret.PROOF_BYTES]));

        assertThat(frames).isEmpty();
        assertThat(channel.isOpen()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, Frames.PAYLOAD_BYTES_MAX + 1, Integer.MAX_VALUE})
    void nothingIsAllocatedForAnInvalidLength(int length) throws IOException {
        greet(secret);
        channel.writeInbound(
                Unpooled.buffer().writeInt(length).writeByte(2).writeLong(0).writeByte(0));

        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aLargeFrameBeforeTheHandshakeIsRefused() {
        channel.writeInbound(Unpooled.buffer()
                .writeInt(Handshake.BYTES_MAX + 1)
                .writeByte(1)
                .writeLong(0)
                .writeByte(0));

        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void unknownKindClosesTheConnection() throws IOException {
        greet(secret);
        channel.writeInbound(Unpooled.buffer().writeInt(0).writeByte(99).writeLong(0));

        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void anUnparsablePayloadClosesTheConnection() throws IOException {
        greet(secret);
        channel.writeInbound(frame(FrameKind.REFUSAL, 1, "x"));

        assertThat(channel.isOpen()).isFalse();
    }
}
