package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.InterestView.Watch;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectMapper;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The literal subscriptions of an account that imports a stream export, under their subjects in the exporting account.
 * A push consumer behind a leaf node needs them: it delivers only if a subscription has exactly its subject. Any thread.
 */
final class ImportedSubscriptions {
    /** Marks a token that stands for a wildcard. No subject contains a space. */
    private static final String WILDCARD = " ";

    private final AccountSubjects importer;
    private final SubjectMapper mapper;

    /** The tokens of the exported and of the imported subject, with the same placeholder for corresponding wildcards. */
    private final List<String> exported = new ArrayList<>();

    private final List<String> imported;
    private final boolean hasTail;

    ImportedSubscriptions(String exportedSubject, SubjectMapper mapper, AccountSubjects importer) {
        this.importer = importer;
        this.mapper = mapper;
        for (String token : exportedSubject.split("\\.")) {
            exported.add(token.equals("*") || token.equals(">") ? WILDCARD + exported.size() : token);
        }
        imported = List.of(toImported(String.join(".", exported)).split("\\."));
        hasTail = exportedSubject.equals(">") || exportedSubject.endsWith(".>");
    }

    /** Whether the importing account has a subscription for exactly this exported subject and queue group. */
    boolean exists(String subject, String queue) {
        return !Subject.hasWildcard(subject)
                && mapper.matches(subject)
                && importer.hasSubscription(toImported(subject), queue);
    }

    void each(BiConsumer<String, String> found) {
        importer.interest().each((subject, interest) -> asExported(subject, interest.queue(), found));
    }

    Watch watch(BiConsumer<String, String> changed) {
        return importer.watchAll((subject, queue) -> asExported(subject, queue, changed));
    }

    private String toImported(String subject) {
        return mapper.map(subject, bound -> 0);
    }

    private void asExported(String subject, String queue, BiConsumer<String, String> found) {
        String[] tokens = subject.split("\\.", hasTail ? imported.size() : -1);
        if (tokens.length != imported.size() || Subject.hasWildcard(subject)) {
            return;
        }
        List<String> result = new ArrayList<>(exported);
        for (int i = 0; i < tokens.length; i++) {
            if (imported.get(i).contains(WILDCARD)) {
                Collections.replaceAll(result, imported.get(i), tokens[i]);
            } else if (!imported.get(i).equals(tokens[i])) {
                return;
            }
        }
        String original = String.join(".", result);
        if (!original.contains(WILDCARD)) {
            found.accept(original, queue);
        }
    }
}
