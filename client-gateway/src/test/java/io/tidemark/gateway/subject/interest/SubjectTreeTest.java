package io.tidemark.gateway.subject.interest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SubjectTreeTest {
    @Test
    void takesSubjectsOfAnyDepth() {
        String deep = "a.".repeat(30_000) + "b";
        SubjectTree<String> tree = new SubjectTree<>();
        tree.add(deep, "literal");
        tree.add("*.".repeat(30_000) + ">", "wildcards");
        List<String> found = new ArrayList<>();

        tree.match(deep, found::add);
        assertThat(found).containsExactlyInAnyOrder("literal", "wildcards");

        assertThat(tree.remove(deep, any -> true)).isEqualTo("literal");
        found.clear();
        tree.overlapping("a.>", found::add);
        tree.each((subject, value) -> found.add(value));
        assertThat(found).containsExactly("wildcards", "wildcards");
    }
}
