package io.tidemark.gateway.access;

import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.subject.latency.LatencySettings;
import io.tidemark.stream.model.subject.Subject;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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

    /** The export that covers a valid subject. One of exactly that subject takes precedence. */
    public Optional<Export> serviceExport(String subject) {
        return exports.stream()
                .filter(export -> export.type.equals("service")
                        && Subject.isValid(export.subject)
                        && new Subject(export.subject).covers(new Subject(subject)))
                .max(Comparator.comparing(export -> export.subject.equals(subject)));
    }

    /**
     * A subject that other accounts may import.
     *
     * @param type {@code stream} or {@code service}
     * @param responseType the response type of a service; empty if not specified
     * @param approved the accounts that the configuration restricts the export to
     * @param latency null unless the service's latency is tracked
     */
    public record Export(
            String type,
            String subject,
            String responseType,
            boolean needsToken,
            List<String> approved,
            @Nullable LatencySettings latency) {}

    /** A subject imported from another account. Its name in this account is {@code localSubject}. */
    public record Import(
            String type,
            String account,
            String subject,
            String localSubject,
            boolean isGranted,
            boolean sharesClient) {}

    /** An account's JWT, as text and decoded. */
    public record JwtView(String text, JsonObject claims, boolean isExpired) {}
}
