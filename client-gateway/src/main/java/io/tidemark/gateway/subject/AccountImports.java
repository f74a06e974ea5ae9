package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.SubjectImport;
import java.util.List;
import java.util.Map;

/**
 * The imports between accounts and the subject mappings within them. Immutable.
 *
 * @param mappings by account
 */
public record AccountImports(List<ImportRoute> imports, Map<String, SubjectMappings> mappings) {
    public static final AccountImports NONE = new AccountImports(List.of(), Map.of());

    public AccountImports {
        imports = List.copyOf(imports);
        mappings = Map.copyOf(mappings);
    }

    /** Messages published to {@code subject} in {@code account} are forwarded through the import. */
    public record ImportRoute(String account, String subject, SubjectImport subjectImport) {}
}
