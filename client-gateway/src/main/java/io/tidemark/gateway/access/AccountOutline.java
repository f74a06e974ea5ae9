package io.tidemark.gateway.access;

import io.tidemark.gateway.json.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of an account's definition that monitoring shows.
 *
 * @param token the account's JWT; null for an account defined in the configuration
 */
public record AccountOutline(
        List<Export> exports,
        List<Import> imports,
        @Nullable JwtView token) {
    public static final AccountOutline EMPTY = new AccountOutline(List.of(), List.of(), null);

    /**
     * A subject that other accounts may import.
     *
     * @param type {@code stream} or {@code service}
     * @param responseType the response type of a service; empty if not specified
     * @param approved the accounts that the configuration restricts the export to
     */
    public record Export(String type, String subject, String responseType, boolean needsToken, List<String> approved) {}

    /** A subject imported from another account. Its name in this account is {@code localSubject}. */
    public record Import(String type, String account, String subject, String localSubject, boolean isGranted) {}

    /** An account's JWT, as text and decoded. */
    public record JwtView(String text, JsonObject claims, boolean isExpired) {}
}
