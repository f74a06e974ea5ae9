package io.tidemark.gateway.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.json.protocol.ConnectJson;
import io.tidemark.gateway.wire.ConnectOptions;
import io.tidemark.storage.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An unpaired surrogate has no UTF-8 form, so it would change when written to a Raft log. Go replaces it while parsing.
 */
class SurrogatesTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
        s.*.\\ud83d,           s.*.\ufffd
        \\ude00x,              \ufffdx
        \\ude00\\ud83d,        \ufffd\ufffd
        \\ud83d\\ud83d\\ude00, \ufffd\ud83d\ude00
        \\ud83d\\u0041,        \ufffdA
        \\ud83d\\ude00,        \ud83d\ude00
        """)
    void unpairedSurrogatesAreReplacedInValuesAndKeys(String escaped, String expected) {
        assertThat(JsonTree.parse(Bytes.utf8("[\"" + escaped + "\"]"))).isEqualTo(List.of(expected));
        assertThat(JsonTree.parse(Bytes.utf8("{\"" + escaped + "\":true}"))).isEqualTo(Map.of(expected, true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"eda0bd", "edb880", "f4908080", "f0808080", "ff"})
    void invalidUtf8BecomesTextThatCanBeStored(String hex) {
        Bytes quote = Bytes.utf8("\"");

        String text = (String) JsonTree.parse(
                quote.concat(Bytes.wrap(HexFormat.of().parseHex(hex))).concat(quote));

        assertThat(StandardCharsets.UTF_8.newEncoder().canEncode(text)).isTrue();
    }

    @Test
    void unpairedSurrogatesAreReplacedInAConnect() {
        ConnectOptions options = ConnectJson.read(Bytes.utf8("{\"name\":\"x\\ud83d\"}"), ConnectOptions.DEFAULT)
                .orElseThrow();

        assertThat(options.software().name()).isEqualTo("x\ufffd");
    }
}
