package io.tidemark.stream.model.subject;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FilterTreeTest {
    private static final List<String> TOKENS = List.of("a", "b", "c", "*");

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void findsTheEntriesWhoseFilterMatches(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        FilterTree<Integer> tree = new FilterTree<>();
        Map<Integer, SubjectFilter> naive = new HashMap<>();
        for (int step = 0; step < 2000; step++) {
            int owner = random.nextInt(20);
            SubjectFilter before = naive.remove(owner);
            if (before != null) {
                tree.remove(before, owner);
            } else {
                SubjectFilter filter = filter(random);
                naive.put(owner, filter);
                tree.add(filter, owner);
            }
            String subject = subject(random, 3);

            TreeSet<Integer> expected = new TreeSet<>();
            naive.forEach((each, filter) -> {
                if (filter.matches(subject)) {
                    expected.add(each);
                }
            });
            TreeSet<Integer> found = new TreeSet<>(tree.all());
            found.addAll(tree.filtered(subject));
            assertThat(found).as(subject).isEqualTo(expected);

            Subject desired = filter(random).subjects().stream().findFirst().orElse(new Subject(">"));
            int except = random.nextInt(20);
            boolean overlaps = naive.entrySet().stream()
                    .anyMatch(each -> each.getKey() != except && overlaps(each.getValue(), desired));
            assertThat(tree.overlaps(desired, each -> each != except))
                    .as(desired + " " + naive)
                    .isEqualTo(overlaps);
            boolean covers = naive.values().stream().anyMatch(filter -> filter.covers(desired));
            assertThat(tree.covers(desired, any -> true))
                    .as(desired + " " + naive)
                    .isEqualTo(covers);
        }
    }

    @Test
    void takesSubjectsOfAnyDepth() {
        String deep = "a.".repeat(30_000) + "b";
        FilterTree<Integer> tree = new FilterTree<>();
        tree.add(SubjectFilter.of(deep), 1);

        assertThat(tree.filtered(deep)).containsExactly(1);
        assertThat(tree.overlaps(new Subject("a.>"), any -> true)).isTrue();
        tree.remove(SubjectFilter.of(deep), 1);
        assertThat(tree.filtered(deep)).isEmpty();
    }

    private static boolean overlaps(SubjectFilter filter, Subject desired) {
        return filter.isAll() || filter.subjects().stream().anyMatch(desired::overlaps);
    }

    private static SubjectFilter filter(SplittableRandom random) {
        List<String> subjects = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            String subject = subject(random, 4);
            subjects.add(random.nextInt(4) == 0 ? subject + ".>" : subject);
        }
        return random.nextInt(6) == 0 ? SubjectFilter.ALL : SubjectFilter.of(subjects);
    }

    private static String subject(SplittableRandom random, int tokens) {
        StringBuilder subject = new StringBuilder(TOKENS.get(random.nextInt(tokens)));
        for (int i = random.nextInt(3); i > 0; i--) {
            subject.append('.').append(TOKENS.get(random.nextInt(tokens)));
        }
        return subject.toString();
    }
}
