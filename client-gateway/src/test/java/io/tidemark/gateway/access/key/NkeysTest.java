package io.tidemark.gateway.access.key;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Keys and signatures made by the Go module nkeys. */
class NkeysTest {
    private static final String KEY = "UB3US5IITDR74JU55XY3I2PFXEKP3MKUAHQ7LKQ2ON2VSGOFIX2ZV54T";
    private static final byte[] SIGNED = HexFormat.of()
            .parseHex("6aa35b0fbaf0534ec7ba6ee73df93da38713c294f731b20ebc11b1ba4ca0da2d"
                    + "1bb2d55dd0a7d74a446a5b4dd6faa91455800e7ff29f839434ad0eee2327ba09");

    @Test
    void aSignatureIsReadInBothAlphabets() {
        byte[] nonce = "abcdefghijklmno".getBytes(US_ASCII);

        assertThat(Nkeys.verify(
                        KEY, nonce, Base64.getUrlEncoder().withoutPadding().encodeToString(SIGNED)))
                .isTrue();
        assertThat(Nkeys.verify(KEY, nonce, Base64.getEncoder().encodeToString(SIGNED)))
                .isTrue();
        assertThat(Nkeys.verify(
                        KEY, "other".getBytes(US_ASCII), Base64.getEncoder().encodeToString(SIGNED)))
                .isFalse();
        assertThat(Nkeys.verify(KEY, nonce, "?")).isFalse();
    }

    @Test
    void thePrefixGivesTheKindOfAKey() {
        assertThat(Nkeys.isUser(KEY)).isTrue();
        assertThat(Nkeys.isUser("A" + KEY.substring(1))).isFalse();
        assertThat(Nkeys.isUser(KEY.substring(0, 55) + "A")).isFalse();
        assertThat(Nkeys.isUser("")).isFalse();
        assertThat(Nkeys.isPublic(Nkeys.Kind.ACCOUNT, KEY)).isFalse();
    }
}
