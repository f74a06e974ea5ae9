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
 * The credentials that this node presents to a hub when it connects as a leaf node. Absent values are empty strings.
 *
 * @param key signs the hub's nonce; null for none
 */
public record HubCredentials(
        String user, String password, String jwt, @Nullable SigningKey key) {
    private static final Pattern DECORATED =
            Pattern.compile("-{3,}[^\\n]*-{3,}\\r?\\n\\s*([\\w\\-.=]+)\\s*\\r?\\n-{3,}[^\\n]*-{3,}");

    /**
     * Reads a user JWT and seed from a credentials file as {@code nsc} writes it. Throws {@link
     * IllegalArgumentException}.
     */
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

    /** Returns a copy with this user name and password, or this object if the name is empty. */
    public HubCredentials as(String name, String secret) {
        return name.isEmpty() ? this : new HubCredentials(name, secret, jwt, key);
    }

    /** Writes the credential fields of CONNECT, including the signature of {@code nonce}. */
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

    /** The public key to send; empty if there is no key or the JWT already names it. */
    private String nkey() {
        return key == null || !jwt.isEmpty() ? "" : key.publicKey();
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "HubCredentials[user=" + user + ", nkey=" + nkey() + "]";
    }
}
