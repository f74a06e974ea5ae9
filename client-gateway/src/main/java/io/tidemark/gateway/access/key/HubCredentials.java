package io.tidemark.gateway.access.key;

import io.tidemark.gateway.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What this node shows a server that it links itself to; texts are empty where it doesn't have them.
 *
 * @param key signs what that server asks to be signed; null for none
 */
public record HubCredentials(
        String user, String password, String jwt, @Nullable SigningKey key) {
    private static final Pattern DECORATED =
            Pattern.compile("-{3,}[^\\n]*-{3,}\\r?\\n\\s*([\\w\\-.=]+)\\s*\\r?\\n-{3,}[^\\n]*-{3,}");

    /** With a user's JWT and seed, as {@code nsc} writes them into a file. Throws {@link IllegalArgumentException}. */
    public static HubCredentials ofFile(Path credentials) {
        try {
            Matcher parts = DECORATED.matcher(Files.readString(credentials));
            String jwt = parts.find() ? parts.group(1) : "";
            if (jwt.isEmpty() || !parts.find()) {
                throw new IllegalArgumentException("credentials file " + credentials + " malformed");
            }
            return new HubCredentials("", "", jwt, SigningKey.ofSeed(parts.group(1)));
        } catch (IOException failed) {
            throw new IllegalArgumentException("credentials file " + credentials + " can't be read: " + failed, failed);
        }
    }

    /** The same under a user's name; an empty one changes nothing. */
    public HubCredentials as(String name, String secret) {
        return name.isEmpty() ? this : new HubCredentials(name, secret, jwt, key);
    }

    /** Writes what CONNECT says of it; {@code nonce} is what it has to sign. */
    public void write(Json json, String nonce) {
        json.textIfAny("jwt", jwt)
                .textIfAny("nkey", nkey())
                .textIfAny("sig", signed(nonce))
                .textIfAny("user", user)
                .textIfAny("pass", password)
                .textIfAny("auth_token", password.isEmpty() ? user : "");
    }

    private String signed(String nonce) {
        return key == null
                ? ""
                : Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(key.sign(nonce.getBytes(StandardCharsets.US_ASCII)));
    }

    /** The key that has signed, where no JWT says that; empty for none. */
    private String nkey() {
        return key == null || !jwt.isEmpty() ? "" : key.publicKey();
    }

    /** Without secrets. */
    @Override
    public String toString() {
        return "HubLogin[user=" + user + ", nkey=" + nkey() + "]";
    }
}
