package io.tidemark.gateway.access.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.gateway.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The seed, its key and the signature were made by the Go module nkeys. */
class HubCredentialsTest {
    private static final String SEED = "SUAHP2LAGFBQVW3T7Y3KLTPEHO34JKPXUNY25SYDF4ZEVBJAIR7U36P2PI";
    private static final String KEY = "UB36VZ6H4VNV2PDJ5BYJVC2YLRSUDAU2GAWMOOF5XRVL73WNHFHHBHBL";
    private static final String SIGNATURE =
            "hph5BoXphp5bGnh89rxtH8pzLgiANxs_eXIj4VTMk9SJv-86jhLFQ_FOYckSeMHQq1zolsMleWf7A8ReRHINCA";

    @TempDir
    Path directory;

    private static String written(HubCredentials login) {
        return Json.object(json -> login.write(json, "nonce")).utf8();
    }

    @Test
    void aSeedSignsAsNatsDoes() {
        assertThat(written(new HubCredentials("", "", "", SigningKey.ofSeed(SEED))))
                .isEqualTo("{\"nkey\":\"" + KEY + "\",\"sig\":\"" + SIGNATURE + "\"}");
        assertThatThrownBy(() -> SigningKey.ofSeed(KEY)).hasMessageContaining("seed");
    }

    @Test
    void aCredentialsFileHoldsAJwtAndItsSeed() throws IOException {
        Path file = Files.writeString(directory.resolve("user.creds"), """
            -----BEGIN NATS USER JWT-----
            eyJ0.eyJq.sig
            ------END NATS USER JWT------

            ************************* IMPORTANT *************************

            -----BEGIN USER NKEY SEED-----
            %s
            ------END USER NKEY SEED------
            """.formatted(SEED));

        assertThat(written(HubCredentials.ofFile(file)))
                .isEqualTo("{\"jwt\":\"eyJ0.eyJq.sig\",\"sig\":\"" + SIGNATURE + "\"}");
        assertThat(HubCredentials.ofFile(file).toString()).doesNotContain(SEED);
        assertThatThrownBy(() -> HubCredentials.ofFile(directory.resolve("none")))
                .hasMessageContaining("can't be read");
    }
}
