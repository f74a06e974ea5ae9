package io.tidemark.gateway.access.jwt;

import io.tidemark.gateway.Fuzz;
import io.tidemark.gateway.access.ConnectionType;
import io.tidemark.gateway.access.Refusal;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.gateway.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Fuzzes with corrupt JWTs and with JWTs that have unusual claims. */
@Timeout(120)
class JwtFuzzTest {
    private static final List<byte[]> CLAIMS = Fuzz.texts(
            "{\"type\":\"user\",\"version\":2,\"pub\":{\"allow\":[\"a.>\"],\"deny\":[\"b\"]},\"sub\":{},"
                    + "\"resp\":{\"max\":5,\"ttl\":1000},\"subs\":-1,\"payload\":10}",
            "{\"src\":[\"10.0.0.0/8\",\"::1/128\"],\"times\":[{\"start\":\"08:00:00\",\"end\":\"17:00:00\"}],"
                    + "\"times_location\":\"Europe/Berlin\",\"allowed_connection_types\":[\"STANDARD\"]}");

    @Test
    void readingACorruptJwtDoesNotThrow() throws IOException {
        Properties tokens = new Properties();
        try (InputStream file = Files.newInputStream(Path.of("src", "test", "resources", "jwt", "tokens.properties"))) {
            tokens.load(file);
        }
        String good = Objects.requireNonNull(tokens.getProperty("limited.jwt"));

        Fuzz.damage(1, Fuzz.texts(good), 1_000_000, input -> {
            String text = new String(input, StandardCharsets.ISO_8859_1);
            Jwt.read(text);
            Jwt.inFile(text);
            Nkeys.isUser(text);
        });
    }

    @Test
    void arbitraryClaimsAlwaysGiveAnAuthResult() {
        Fuzz.damage(
                1,
                CLAIMS,
                1_000_000,
                input -> JsonObject.read(input).ifPresent(claims -> {
                    UserClaims token = UserClaims.own(new Jwt("A", "U", "", "n", 1, 0, 0, claims));
                    token.permits(ConnectionType.STANDARD);
                    token.permitsAddress("10.1.2.3");
                    token.until(1_800_000_000);
                    User user = token.user("A", JsonObject.EMPTY, token.bounds(0, Refusal.USER_EXPIRED));
                    user.publish().permitsPublish("a.b");
                    user.subscribe().permitsSubscription("a.*", "q");
                    user.subscribe().mustFilter("a.*", "q");
                }));
    }
}
