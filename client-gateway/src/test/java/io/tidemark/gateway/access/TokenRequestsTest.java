package io.tidemark.gateway.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenRequestsTest {
    @TempDir
    Path directory;

    private final Properties tokens = new Properties();
    private final List<String> changed = new ArrayList<>();

    @BeforeEach
    void read() throws IOException {
        try (InputStream file = Files.newInputStream(Path.of("src", "test", "resources", "jwt", "tokens.properties"))) {
            tokens.load(file);
        }
    }

    private String token(String name) {
        return Objects.requireNonNull(tokens.getProperty(name), name);
    }

    private TokenRequests node(String name) {
        TokenDirectory files = new TokenDirectory(directory.resolve(name), TokenDirectory.Bounds.NONE);
        SignedAccounts accounts = new SignedAccounts(Set.of(token("operator")), files, () -> 0);
        return new TokenRequests(files, accounts, true, server -> {}, changed::add);
    }

    private static String answer(TokenRequests node, String subject, String body) {
        return String.join(
                "\n",
                node.answer(subject, Bytes.utf8(body)).stream().map(Bytes::utf8).toList());
    }

    @Test
    void anAccountIsPushedAndFound() {
        TokenRequests node = node("1");

        assertThat(answer(node, "$SYS.REQ.CLAIMS.UPDATE", token("account.jwt"))).contains("\"code\":200");
        assertThat(answer(node, "$SYS.REQ.CLAIMS.LIST", "")).contains(token("account"));
        assertThat(answer(node, "$SYS.REQ.ACCOUNT." + token("account") + ".CLAIMS.LOOKUP", ""))
                .isEqualTo(token("account.jwt"));
        assertThat(changed).containsExactly(token("account"));
    }

    @Test
    void whatNoOperatorHasSignedIsRefused() {
        assertThat(answer(node("1"), "$SYS.REQ.CLAIMS.UPDATE", token("plain.jwt")))
                .contains("\"error\"");
        assertThat(answer(node("1"), "$SYS.REQ.ACCOUNT.../../x.CLAIMS.LOOKUP", ""))
                .isEmpty();
        assertThat(changed).isEmpty();
    }

    @Test
    void aNodeTakesOverWhatItHasMissed() {
        TokenRequests one = node("1");
        TokenRequests two = node("2");
        answer(one, "$SYS.REQ.CLAIMS.UPDATE", token("account.jwt"));
        changed.clear();

        List<Bytes> packed = one.answer(TokenRequests.PACK, two.digest());
        assertThat(packed).hasSize(2);
        packed.forEach(two::take);
        packed.forEach(two::take);

        assertThat(changed).containsExactly(token("account"));
        assertThat(one.answer(TokenRequests.PACK, two.digest())).isEmpty();
    }
}
