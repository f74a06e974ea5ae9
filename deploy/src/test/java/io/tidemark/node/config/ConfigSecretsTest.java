package io.tidemark.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.node.config.syntax.ConfigException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A password is used exactly as written, whatever its source or the file's encoding. An empty one doesn't disable
 * authentication.
 */
class ConfigSecretsTest {
    @TempDir
    Path directory;

    private NodeConfig read(byte[] file, Map<String, String> environment) throws IOException {
        Path path = Files.write(directory.resolve("t.conf"), file);
        return NodeConfig.read(CommandLine.parse("-c", path.toString()), environment, NodeConfig.Defaults.ORIGINAL);
    }

    private NodeConfig read(String text, Map<String, String> environment) throws IOException {
        return read(text.getBytes(StandardCharsets.UTF_8), environment);
    }

    private String password(String text, Map<String, String> environment) throws IOException {
        return read(text, environment).authorization().users().get(0).password();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "correct horse",
                "k3,Zr9}w",
                "012345",
                "10m",
                "1.50",
                "true",
                "a'b",
                "$ecret",
                "{x",
                "[1",
                "x # y",
                "$2b$11$abcdefghijklmnopqrstuv"
            })
    void aSecretFromTheEnvironmentIsTakenAsWritten(String secret) throws IOException {
        assertThat(password("authorization { user: a, password: $PW }", Map.of("PW", secret)))
                .isEqualTo(secret);
    }

    @Test
    void aSecretInTheFileMayLookLikeANumber() throws IOException {
        assertThat(password("authorization { user: a, password: 0123 }", Map.of()))
                .isEqualTo("0123");
        assertThat(password("authorization { user: a, password: \"1 2\" }", Map.of()))
                .isEqualTo("1 2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        authorization { token: $EMPTY }                         | token is empty
        authorization { token: '' }                             | token is empty
        authorization { token: ~}                               | Expected value but found '}'
        authorization { token: }                                | Expected value but found '}'
        authorization {~ user: a~ password:~}                   | Expected value but found '}'
        authorization { user: a, password: $EMPTY }             | password is empty
        accounts { A { users: [{user: a, password: $EMPTY}] } } | password is empty
        """)
    void anEmptySecretIsRefused(String text, String message) {
        assertThatThrownBy(() -> read(text.replace('~', '\n').replace("''", "\"\""), Map.of("EMPTY", "")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aCycleOfVariablesIsReported() {
        assertThatThrownBy(() -> read("server_name: $A", Map.of("A", "$B", "B", "$A")))
                .hasMessageContaining("variable reference cycle for 'A'");
    }

    @Test
    void loggableTextContainsNoSecrets() throws IOException {
        NodeConfig config = read("""
            authorization { users: [{user: a, password: hush1}] }
            accounts { B { users: [{user: b, password: hush2}] } }
            """, Map.of());
        NodeConfig token = read("authorization { token: hush3 }", Map.of());

        assertThat(config.toString() + token).contains("$G/a", "B/b").doesNotContain("hush");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkSelectsTheEncoding(String charset) throws IOException {
        byte[] file = "\ufeffserver_name: käse\r\nport: 1\r\n".getBytes(Charset.forName(charset));

        NodeConfig config = read(file, Map.of());

        assertThat(config.serverName()).isEqualTo("käse");
        assertThat(config.client().port()).isEqualTo(1);
    }

    @Test
    void linesMayEndAsOnOldMacs() throws IOException {
        assertThat(read("port: 1 # one\rserver_name: x\r", Map.of()).serverName())
                .isEqualTo("x");
    }

    @Test
    void textFromAWebPageIsReadOrRefused() throws IOException {
        assertThat(read("server_name:\u00a0\"x\"", Map.of()).serverName()).isEqualTo("x");
        assertThatThrownBy(() -> read("authorization { token: “secret” }", Map.of()))
                .hasMessageContaining("Quotes have to be straight");
    }

    @Test
    void bytesThatAreNotUtf8MatterInValuesOnly() throws IOException {
        byte[] comment = "# für\nport: 1\n".getBytes(StandardCharsets.ISO_8859_1);
        byte[] value = "port: 1\nserver_name: für\n".getBytes(StandardCharsets.ISO_8859_1);

        assertThat(read(comment, Map.of()).client().port()).isEqualTo(1);
        assertThatThrownBy(() -> read(value, Map.of()))
                .hasMessageContaining("line 2")
                .hasMessageContaining("0xFC");
    }
}
