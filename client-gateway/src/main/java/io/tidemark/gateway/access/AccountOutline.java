package io.tidemark.gateway.access;

import io.tidemark.gateway.json.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What monitoring shows of an account's definition.
 *
 * @param token null for an account of the configuration
 */
public record AccountOutline(
        List<Export> exports,
        List<Import> imports,
        @Nullable Token token) {
    public static final AccountOutline EMPTY = new AccountOutline(List.of(), List.of(), null);

    /**
     * A subject that other accounts may import.
     *
     * @param type {@code stream} or {@code service}
     * @param responseType of a service; empty where it isn't given
     * @param approved the accounts that the configuration keeps it to
     */
    public record Export(String type, String subject, String responseType, boolean needsToken, List<String> approved) {}

    /** A subject of another account, which has {@code localSubject} as its name here. */
    public record Import(String type, String account, String subject, String localSubject, boolean isGranted) {}

    /** An account's JWT, as text and decoded. */
    public record Token(String text, JsonObject claims, boolean isExpired) {}
}
