package io.tidemark.stream.model.subject;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Which subjects pass: any of some subjects that may hold wildcards; none given means all. Immutable, any thread. */
public final class SubjectFilter {
    public static final SubjectFilter ALL = new SubjectFilter(List.of());

    private static final int FEW_WILDCARDS = 16;

    private final List<Subject> subjects;
    private final Set<String> literals;
    private final List<Subject> wildcards;

    /** The same wildcards, if they are too many to try one by one. */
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

    /** Each subject is the owner of its own filter. */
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

    /** False where it names its subjects one by one, and where all pass. */
    public boolean hasWildcard() {
        return !wildcards.isEmpty();
    }

    /** Empty where all pass. */
    public List<Subject> subjects() {
        return subjects;
    }

    /** True for a literal subject that passes. */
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

    /** True if one of its subjects takes all that this one, which may hold wildcards, takes. */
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
