package io.tidemark.gateway.access.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** The literal keys and the encrypted message were generated with the Go module nkeys. */
class ExchangeKeyTest {
    private static final String SENDER = "XDGJOM2ND57PMQCPAEBMBGIY7LY6IJNLMQGEZI47VWETB236MZ2FMVFY";
    private static final ExchangeKey RECIPIENT = new ExchangeKey(
            HexFormat.of().parseHex("a58979f0e0dd5b8e5ac5833596bfa9d2e0eb80a2e58b370bb779d50bcaea9e62"),
            "XCLQ35MFJAR73JEBQOT3OZ5HZBKHDMRE466P5SBIKBNJQ2KCCWRWT7C6");
    private static final byte[] SEALED = HexFormat.of()
            .parseHex("786b76314252fb660802f832359273e3373546916451385867093ac484d3de7b72254900577fd2c4532496b6"
                    + "9c764ff28f1b81ea3381c8738d95f93d45a4a8d24a8b1cd951cafd5695a4cacf6d2a202468f004473163747697"
                    + "92f7456a191ae8d913a8ae2c2e2b1ed481b73178732861074e213efd7ca4d9e674000e4267fab6");
    private static final Bytes MESSAGE =
            Bytes.utf8("{\"hello\":\"there\"} and so on, longer than one block of the cipher, which has 64 bytes");

    @Test
    void aMessageEncryptedByGoIsDecrypted() {
        assertThat(RECIPIENT.open(Bytes.wrap(SEALED), SENDER)).contains(MESSAGE);
    }

    @Test
    void onlyTheRecipientCanDecryptAMessage() {
        ExchangeKey sender = ExchangeKey.create();

        Bytes sealed = sender.seal(MESSAGE, RECIPIENT.publicKey());

        assertThat(RECIPIENT.open(sealed, sender.publicKey())).contains(MESSAGE);
        assertThat(RECIPIENT.open(sealed, SENDER)).isEmpty();
        assertThat(ExchangeKey.create().open(sealed, sender.publicKey())).isEmpty();
    }

    @Test
    void aTamperedMessageIsRefused() {
        for (int i = 0; i < SEALED.length; i++) {
            byte[] changed = SEALED.clone();
            changed[i] ^= 1;
            assertThat(RECIPIENT.open(Bytes.wrap(changed), SENDER))
                    .as("byte %d", i)
                    .isEmpty();
            assertThat(RECIPIENT.open(Bytes.wrap(SEALED).slice(0, i), SENDER))
                    .as("%d bytes", i)
                    .isEmpty();
        }
    }
}
