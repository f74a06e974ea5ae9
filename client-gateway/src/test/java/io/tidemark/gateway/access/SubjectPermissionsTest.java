package io.tidemark.gateway.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.model.subject.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares permission checks with nats-server's results, which {@code permissions.txt} records. */
class SubjectPermissionsTest {
    private static final Path TABLE = Path.of("src", "test", "resources", "permissions.txt");

    @Test
    void theResultsMatchNatsServers() throws IOException {
        List<String> lines = Files.readAllLines(TABLE);
        List<String> subjects =
                Arrays.asList(lines.get(1).replace("# subjects: ", "").split(" "));
        for (String line : lines.subList(2, lines.size())) {
            String[] columns = line.split(" \\|", -1);
            SubjectPermissions rules = new SubjectPermissions(entries(columns[0]), entriesOrNone(columns[1]));
            List<String> permitted = Arrays.asList(columns[3].strip().split(" "));
            String queue = columns[2].strip().replaceFirst("(sub|pub) ?", "");
            for (String subject : subjects) {
                if (columns[2].strip().equals("pub")) {
                    if (!Subject.hasWildcard(subject)) {
                        assertThat(rules.permitsPublish(subject))
                                .as(line + ": " + subject)
                                .isEqualTo(permitted.contains(subject));
                    }
                } else if (!isWiderThere(rules, subject)) {
                    assertThat(rules.permitsSubscription(subject, queue))
                            .as(line + ": " + subject)
                            .isEqualTo(permitted.contains(subject));
                }
            }
        }
    }

    /**
     * nats-server treats a subscription's {@code >} as a token that {@code *} matches: a user allowed {@code a.*} may
     * subscribe to {@code a.>} there, and receives {@code a.b.c}.
     */
    private static boolean isWiderThere(SubjectPermissions rules, String subject) {
        List<String> allow = rules.allow();
        List<String> all = allow == null ? rules.deny() : allow;
        return subject.endsWith(">")
                && all.stream()
                        .anyMatch(entry ->
                                new Subject(entry.split(" ")[0]).covers(new Subject(subject.replace('>', 'x'))))
                && all.stream().noneMatch(entry -> new Subject(entry.split(" ")[0]).covers(new Subject(subject)));
    }

    @Test
    void aWildcardCoversNoMoreThanItsTokens() {
        SubjectPermissions rules = new SubjectPermissions(List.of("a.*"), List.of());

        assertThat(rules.permitsSubscription("a.>", "")).isFalse();
        assertThat(rules.permitsSubscription("a.*", "")).isTrue();
    }

    @Test
    void aWildcardInAQueueCoversNoMoreThanItsTokens() {
        SubjectPermissions rules = new SubjectPermissions(List.of("a dev.*"), List.of());

        assertThat(rules.permitsSubscription("a", "dev.>")).isFalse();
        assertThat(rules.permitsSubscription("a", "dev.one")).isTrue();
    }

    private static @Nullable List<String> entries(String column) {
        return column.isBlank() ? null : entriesOrNone(column);
    }

    private static List<String> entriesOrNone(String column) {
        return column.isBlank() ? List.of() : Arrays.asList(column.strip().split(", "));
    }
}
