package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.SubjectImport;
import java.util.List;
import java.util.Map;

/**
 * What connects accounts, and what renames subjects within them. Immutable.
 *
 * @param mappings by account
 */
public record AccountImports(List<Way> imports, Map<String, SubjectMappings> mappings) {
    public static final AccountImports NONE = new AccountImports(List.of(), Map.of());

    public AccountImports {
        imports = List.copyOf(imports);
        mappings = Map.copyOf(mappings);
    }

    /** What is published in the account to these subjects crosses. */
    public record Way(String account, String subject, SubjectImport subjectImport) {}
}
