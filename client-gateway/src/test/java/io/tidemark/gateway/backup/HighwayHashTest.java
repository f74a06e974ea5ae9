package io.tidemark.gateway.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HighwayHashTest {
    /** The algorithm's reference vectors: the key is 00 to 1f, and the data counts up from 00. */
    @ParameterizedTest
    @CsvSource({
        "0, 907a56de22c26e53",
        "1, 7eab43aac7cddd78",
        "2, b8d0569ab0b53d62",
        "3, 5c6befab8a463d80",
        "16, cfab3489f97eb832",
        "17, 19fe67d2c8c5c0e2",
        "31, 9fc7007ccf035a68",
        "32, a0c964d9ecd580fc",
        "33, 2c90f73ca03181fc",
        "64, 75542c5d4cd2a6ff"
    })
    void hashesAsTheReference(int size, String expected) {
        HighwayHash hash = new HighwayHash(counting(32));

        long whole = hash.update(counting(size), 0, size).finish();
        hash.update(counting(size), 0, size / 3);
        long inParts = hash.update(counting(size), size / 3, size - size / 3).finish();

        assertThat(HexFormat.of().toHexDigits(whole)).isEqualTo(expected);
        assertThat(inParts).isEqualTo(whole);
    }

    private static byte[] counting(int size) {
        byte[] bytes = new byte[size];
        for (int i = 0; i < size; i++) {
            bytes[i] = (byte) i;
        }
        return bytes;
    }
}
