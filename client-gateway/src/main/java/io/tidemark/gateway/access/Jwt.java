package io.tidemark.gateway.access;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.storage.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A token as {@code nsc} makes them, whose signature was checked: that its issuer may issue it was not.
 *
 * @param issuedAt seconds since the epoch, as the others
 * @param notBefore 0 for no such time
 * @param expires 0 for never
 * @param nats the part that is NATS's own
 */
record Jwt(
        String issuer,
        String subject,
        String audience,
        String name,
        long issuedAt,
        long notBefore,
        long expires,
        JsonObject nats) {
    private static final Pattern DECORATED =
            Pattern.compile("-{3,}[^\\n]*BEGIN[^\\n]*-{3,}\\s*(\\S+)\\s*-{3,}[^\\n]*END", Pattern.DOTALL);

    private static final String HEADER =
            encode("{\"typ\":\"JWT\",\"alg\":\"ed25519-nkey\"}".getBytes(StandardCharsets.US_ASCII));

    /** The token that a file holds: alone, or between a line that begins and one that ends it. */
    static String inFile(String text) {
        Matcher decorated = DECORATED.matcher(text);
        return decorated.find() ? decorated.group(1) : text.strip();
    }

    /** Empty where it isn't one, or not signed by its issuer. */
    static Optional<Jwt> read(String token) {
        String[] parts = token.strip().split("\\.", -1);
        if (parts.length != 3) {
            return Optional.empty();
        }
        Optional<JsonObject> header = decode(parts[0]);
        Optional<JsonObject> body = decode(parts[1]);
        if (header.isEmpty() || body.isEmpty()) {
            return Optional.empty();
        }
        // Version 1 signed the body alone.
        boolean isOld = header.get().text("alg").equalsIgnoreCase("ed25519");
        String signed = isOld ? parts[1] : parts[0] + "." + parts[1];
        JsonObject claims = body.get();
        String issuer = claims.text("iss");
        return Nkeys.verify(issuer, signed.getBytes(StandardCharsets.US_ASCII), parts[2])
                ? Optional.of(new Jwt(
                        issuer,
                        claims.text("sub"),
                        claims.text("aud"),
                        claims.text("name"),
                        claims.number("iat", 0),
                        claims.number("nbf", 0),
                        claims.number("exp", 0),
                        claims.object("nats")))
                : Optional.empty();
    }

    /** A token with these claims beside those that say who signed it and when. */
    static String sign(SigningKey issuer, long issuedAt, Consumer<Json> claims) {
        Bytes body = Json.object(json -> {
            json.text("jti", UUID.randomUUID().toString())
                    .number("iat", issuedAt)
                    .text("iss", issuer.publicKey());
            claims.accept(json);
        });
        String signed = HEADER + "." + encode(body.toArray());
        return signed + "." + encode(issuer.sign(signed.getBytes(StandardCharsets.US_ASCII)));
    }

    /** All claims of a token that {@link #read} has taken. */
    static JsonObject claims(String token) {
        return decode(token.split("\\.", -1)[1]).orElseThrow();
    }

    private static String encode(byte[] part) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(part);
    }

    private static Optional<JsonObject> decode(String part) {
        try {
            return JsonObject.read(Base64.getUrlDecoder().decode(part.replaceFirst("=+$", "")));
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }

    /** {@code type} is {@code operator}, {@code account} or {@code user}; version 1 has it beside the claims. */
    boolean is(String type) {
        return nats.text("type").isEmpty() || nats.text("type").equals(type);
    }

    boolean isValidAt(long epochSeconds) {
        return epochSeconds >= notBefore && !isExpiredAt(epochSeconds);
    }

    boolean isExpiredAt(long epochSeconds) {
        return expires > 0 && epochSeconds >= expires;
    }

    /** {@code revocations} say by key up to when tokens made for it are void; {@code *} stands for every key. */
    boolean isRevokedBy(JsonObject revocations) {
        return issuedAt <= revocations.number(subject, -1) || issuedAt <= revocations.number("*", -1);
    }
}
