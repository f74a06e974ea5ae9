package io.tidemark.stream.model.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.state.header.PublishHeaders;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChainLinkTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "x",
                "\r\n",
                "NATS/1.0",
                "NATS/1.0\r\n",
                "NATS/1.0\r\nA: b",
                "Tidemark-Hash: 0",
                "Tidemark-Hash: 0\r\n\r\n"
            })
    void theLinkOfAMalformedHeaderBlockSurvivesBeingStoredAgain(String published) {
        ChainLink link = ChainLink.after(ChainLink.NO_HASH, 1, 1, Bytes.utf8("s"), Bytes.utf8(published), Bytes.EMPTY);

        assertThat(ChainLink.of(PublishHeaders.withoutStatus(link.headers()))).isEqualTo(link);
        assertThat(link.headers().utf8()).startsWith("NATS/1.0\r\n").containsOnlyOnce("Tidemark-Hash:");
    }
}
