package io.tidemark.stream.model.subject;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A filter that matches any of a list of subjects, which may contain wildcards. An empty list matches all subjects.
 * Immutable and thread-safe.
 */
public final class SubjectFilter {
    public static final SubjectFilter ALL = new SubjectFilter(List.of());

    private static final int FEW_WILDCARDS = 16;

    private final List<Subject> subjects;
    private final Set<String> literals;
    private final List<Subject> wildcards;

    /** The same wildcards as a trie, if there are too many to test one by one. */
    private final @Nullable FilterTree<Subject> tree;

    private SubjectFilter(List<Subject> subjects) {
        this.subjects = subjects;
        literals = subjects.stream()
                .map(Subject::text)
                .filter(subject -> !Subject.hasWildcard(subject))
                .collect(Collectors.toUnmodifiableSet());
        wildcards = subjects.stream()
                .filter(subject -> Subject.hasWildcard(subject.text()))
                .toList();
        tree = wildcards.size() > FEW_WILDCARDS ? tree(wildcards) : null;
    }

    /** Builds a trie in which each subject is the owner of its own filter. */
    public static FilterTree<Subject> tree(List<Subject> subjects) {
        FilterTree<Subject> tree = new FilterTree<>();
        subjects.forEach(subject -> tree.add(of(subject.text()), subject));
        return tree;
    }

    public static SubjectFilter of(List<String> subjects) {
        return subjects.isEmpty() || subjects.contains(">")
                ? ALL
                : new SubjectFilter(subjects.stream().map(Subject::parse).toList());
    }

    public static SubjectFilter of(String subject) {
        return subject.isEmpty() ? ALL : of(List.of(subject));
    }

    public boolean isAll() {
        return subjects.isEmpty();
    }

    /** False if the filter has only literal subjects, or matches all subjects. */
    public boolean hasWildcard() {
        return !wildcards.isEmpty();
    }

    /** Empty if the filter matches all subjects. */
    public List<Subject> subjects() {
        return subjects;
    }

    /** Whether the filter matches a literal subject. */
    public boolean matches(String subject) {
        if (subjects.isEmpty() || literals.contains(subject)) {
            return true;
        }
        if (tree != null) {
            return !subject.contains("..")
                    && !subject.startsWith(".")
                    && !subject.endsWith(".")
                    && !subject.isEmpty()
                    && !tree.filtered(subject).isEmpty();
        }
        for (Subject candidate : wildcards) {
            if (candidate.matches(subject)) {
                return true;
            }
        }
        return false;
    }

    /** Whether one of the filter's subjects entirely covers this subject, which may contain wildcards. */
    public boolean covers(Subject subject) {
        return isAll()
                || literals.contains(subject.text())
                || (tree == null
                        ? wildcards.stream().anyMatch(own -> own.covers(subject))
                        : tree.covers(subject, any -> true));
    }

    @Override
    public String toString() {
        return subjects.isEmpty() ? ">" : subjects.toString();
    }
}
