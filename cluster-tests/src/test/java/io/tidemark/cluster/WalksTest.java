package io.tidemark.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the classes named in the documentation exist, and that each step of the architecture's walkthroughs names
 * a class.
 */
class WalksTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern CLASS = Pattern.compile("(?<=`)[A-Z][a-zA-Z]*[a-z]{2}[a-zA-Z]*(?=`)");

    /** The simulation's invariants aren't classes; their names are string literals in its sources. */
    private static final Pattern INVARIANT = Pattern.compile("\"([A-Z][A-Za-z]+)[\":]");

    @Test
    void theClassesThatThePagesNameExist() throws IOException {
        Set<String> existing = existing();

        try (Stream<Path> pages = Files.list(ROOT.resolve("docs"))) {
            for (Path page : pages.toList()) {
                assertThat(named(Files.readString(page))).as(page.toString()).allMatch(existing::contains);
            }
        }
    }

    @Test
    void eachStepOfAWalkNamesAClass() throws IOException {
        String page = Files.readString(ROOT.resolve("docs/architecture.md"));
        String walks = page.substring(page.indexOf("## Five walks"), page.indexOf("## Threads"));
        List<String> steps = Arrays.stream(walks.split("\n"))
                .filter(line -> line.matches("[0-9]\\. .*"))
                .toList();

        assertThat(steps).hasSizeGreaterThan(10).allMatch(step -> !named(step).isEmpty());
    }

    private static List<String> named(String text) {
        return CLASS.matcher(text).results().map(MatchResult::group).toList();
    }

    private static Set<String> existing() throws IOException {
        Set<String> names = new HashSet<>();
        try (Stream<Path> files = Files.walk(ROOT)) {
            for (Path file :
                    files.filter(file -> file.toString().endsWith(".java")).toList()) {
                names.add(file.getFileName().toString().replace(".java", ""));
                if (file.toString().contains("simulation")) {
                    INVARIANT.matcher(Files.readString(file)).results().forEach(match -> names.add(match.group(1)));
                }
            }
        }
        return names;
    }
}
