package io.tidemark.gateway.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.Fuzz;
import io.tidemark.storage.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes the decoder with corrupt and fragmented input from clients and leaf nodes. */
@Timeout(120)
class NatsDecoderFuzzTest {
    private static final int MAX_LINE = 4096;
    private static final int MAX_PAYLOAD = 1 << 20;

    private static final List<byte[]> OF_CLIENTS = Fuzz.texts(
            "CONNECT {\"verbose\":false,\"user\":\"a\",\"pass\":\"b\"}\r\n",
            "SUB a.> workers 1\r\nUNSUB 1 5\r\nPING\r\n",
            "PUB a.b reply 5\r\nhello\r\n",
            "HPUB h reply 18 20\r\nNATS/1.0\r\nA: b\r\n\r\nhi\r\n",
            "PUB big 1048576\r\n");
    private static final List<byte[]> OF_LEAFS = Fuzz.texts(
            "CONNECT {\"name\":\"edge\",\"cluster\":\"c\"}\r\n",
            "LS+ a.> workers 3\r\nLS- a.> workers\r\nLS+ b\r\n",
            "LMSG a.b + reply q1 q2 5\r\nhello\r\nLMSG a | q1 0\r\n\r\n",
            "HMSG h reply 18 20\r\nNATS/1.0\r\nA: b\r\n\r\nhi\r\n",
            "INFO {\"client_id\":1}\r\n-ERR 'no'\r\n");

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aClientsBytesAreReadOrRefused(long seed) {
        Fuzz.damage(seed, OF_CLIENTS, 100_000, input -> decode(new NatsDecoder(MAX_LINE, MAX_PAYLOAD), input));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aLeafsBytesAreReadOrRefused(long seed) {
        Fuzz.damage(seed, OF_LEAFS, 100_000, input -> decode(NatsDecoder.ofLeafs(MAX_LINE, MAX_PAYLOAD), input));
    }

    private static void decode(NatsDecoder decoder, byte[] input) {
        decoder.headersAllowed(true);
        int middle = input.length / 2;
        boolean isBroken = decodePart(decoder, input, 0, middle);
        isBroken |= decodePart(decoder, input, middle, input.length);
        assertThat(decoder.heldBytes()).isLessThanOrEqualTo(isBroken ? 0 : input.length * 2 + (128 << 10));
    }

    private static boolean decodePart(NatsDecoder decoder, byte[] input, int from, int to) {
        ByteBuffer in = ByteBuffer.wrap(input, from, to - from);
        boolean isBroken = false;
        for (ClientOp op = decoder.decode(in); op != null; op = decoder.decode(in)) {
            isBroken |= op instanceof ClientOp.Malformed;
        }
        assertThat(in.hasRemaining()).isFalse();
        return isBroken;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void corruptHeadersAreHandledWithoutThrowing(long seed) {
        List<byte[]> blocks = Fuzz.texts(
                "NATS/1.0\r\nNats-Msg-Id: 1\r\nA:b\r\n\r\n", "NATS/1.0 503 No Responders\r\n\r\n", "NATS/1.0\r\n\r\n");
        Fuzz.damage(seed, blocks, 20_000, input -> {
            Bytes block = Bytes.wrap(input);
            NatsHeaders.find(block, "Nats-Msg-Id");
            NatsHeaders.withoutStatus(block);
            NatsHeaders.append(block, "B", "c");
        });
    }
}
