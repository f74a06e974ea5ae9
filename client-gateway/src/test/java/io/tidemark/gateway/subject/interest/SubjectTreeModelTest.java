package io.tidemark.gateway.subject.interest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.model.subject.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubjectTreeModelTest {
    private static final String[] TOKENS = {"a", "b", "foo*", "*", ">"};

    private record Entry(String subject, int id) {}

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void matchingAgreesWithANaiveMatcher(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        SubjectTree<Entry> tree = new SubjectTree<>();
        List<Entry> model = new ArrayList<>();
        for (int step = 0; step < 3000; step++) {
            if (model.isEmpty() || random.nextInt(5) < 3) {
                Entry entry = new Entry(pattern(random), step);
                tree.add(entry.subject, entry);
                model.add(entry);
            } else {
                Entry gone = model.remove(random.nextInt(model.size()));
                assertThat(tree.remove(gone.subject, gone::equals)).isEqualTo(gone);
            }
            if (model.size() > 60) {
                model.forEach(entry -> tree.remove(entry.subject, entry::equals));
                model.clear();
            }
            String literal = literal(random);
            List<Entry> found = new ArrayList<>();
            tree.match(literal, found::add);
            assertThat(found)
                    .as("step %s subject %s", step, literal)
                    .containsExactlyInAnyOrderElementsOf(model.stream()
                            .filter(entry -> new Subject(entry.subject).matches(literal))
                            .toList());
            assertThat(tree.size()).isEqualTo(model.size());
            String pattern = pattern(random);
            assertThat(tree.holds(pattern)).isEqualTo(model.stream().anyMatch(entry -> entry.subject.equals(pattern)));
            String[] tokens = literal.split("\\.");
            int kept = random.nextInt(tokens.length);
            int from = String.join(".", List.of(tokens).subList(0, kept)).length() + (kept > 0 ? 1 : 0);
            if (tree.ignoresTokensFrom(from, literal)) {
                for (int i = kept; i < tokens.length; i++) {
                    tokens[i] = TOKENS[random.nextInt(3)];
                }
                List<Entry> ofSibling = new ArrayList<>();
                tree.match(String.join(".", tokens), ofSibling::add);
                assertThat(ofSibling).containsExactlyInAnyOrderElementsOf(found);
            }
        }
    }

    @Test
    void wildcardsOfAPublishedSubjectAreLiteral() {
        SubjectTree<String> tree = new SubjectTree<>();
        List.of("x.*", "x.y", ">", "x.>").forEach(subject -> tree.add(subject, subject));

        List<String> found = new ArrayList<>();
        tree.match("x.*", found::add);

        assertThat(found).containsExactlyInAnyOrder("x.*", ">", "x.>");
    }

    @Test
    void anEmptyTokenMatchesNothing() {
        SubjectTree<String> tree = new SubjectTree<>();
        tree.add(">", ">");

        List<String> found = new ArrayList<>();
        List.of("", ".a", "a.", "a..b").forEach(subject -> tree.match(subject, found::add));

        assertThat(found).isEmpty();
    }

    @Test
    void aRemovedSubjectLeavesNothingAndRaisesTheGeneration() {
        SubjectTree<String> tree = new SubjectTree<>();
        tree.add("a.b.c", "v");
        long before = tree.generation();

        assertThat(tree.remove("a.b.c", "w"::equals)).isNull();
        assertThat(tree.generation()).isEqualTo(before);
        assertThat(tree.remove("a.b.c", "v"::equals)).isEqualTo("v");
        assertThat(tree.generation()).isGreaterThan(before);
    }

    private static String pattern(SplittableRandom random) {
        int tokens = 1 + random.nextInt(3);
        StringBuilder subject = new StringBuilder();
        for (int i = 0; i < tokens; i++) {
            String token = TOKENS[random.nextInt(i + 1 == tokens ? 5 : 4)];
            subject.append(i == 0 ? "" : ".").append(token);
        }
        return subject.toString();
    }

    private static String literal(SplittableRandom random) {
        int tokens = 1 + random.nextInt(4);
        StringBuilder subject = new StringBuilder();
        for (int i = 0; i < tokens; i++) {
            subject.append(i == 0 ? "" : ".").append(TOKENS[random.nextInt(3)]);
        }
        return subject.toString();
    }

    @Test
    void aPatternFindsTheSubjectsThatItOverlaps() {
        List<String> subjects =
                List.of("a", "b", "*", ">", "a.a", "a.b", "a.*", "*.b", "a.>", "*.>", "a.b.c", "*.*.c", "b.*.>");
        SubjectTree<String> all = new SubjectTree<>();
        subjects.forEach(subject -> all.add(subject, subject));

        for (String pattern : subjects) {
            List<String> found = new ArrayList<>();
            all.overlapping(pattern, found::add);

            assertThat(found)
                    .as(pattern)
                    .containsExactlyInAnyOrderElementsOf(subjects.stream()
                            .filter(subject -> new Subject(pattern).overlaps(new Subject(subject)))
                            .toList());
        }
    }

    /** Copying all entries on each change would take minutes. */
    @Test
    @Timeout(30)
    void veryManyEntriesAreAddedAndRemovedUnderOneSubject() {
        SubjectTree<Integer> tree = new SubjectTree<>();
        int count = 500_000;
        IntStream.range(0, count).forEach(value -> tree.addMember("a.*", value));
        assertThat(IntStream.range(0, count - 2).allMatch(value -> tree.removeMember("a.*", value)))
                .isTrue();

        List<Integer> found = new ArrayList<>();
        tree.match("a.b", found::add);
        assertThat(found).containsExactlyInAnyOrder(count - 2, count - 1);
        assertThat(tree.holds("a.*")).isTrue();
        assertThat(tree.anyAt("a.*", value -> value == count - 1)).isTrue();
        assertThat(tree.removeMember("a.*", 0)).isFalse();

        found.forEach(value -> tree.removeMember("a.*", value));
        assertThat(tree.holds("a.*")).isFalse();
        assertThat(tree.size()).isZero();
    }
}
