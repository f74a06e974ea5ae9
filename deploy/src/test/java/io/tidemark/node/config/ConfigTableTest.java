package io.tidemark.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.config.ConfigSection.Row;
import io.tidemark.node.config.ConfigSection.Support;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Checks that the tables in docs/configuration.md match the code. {@code -Dconfiguration.rewrite=true} regenerates
 * them.
 */
class ConfigTableTest {
    private static final Path PAGE = Path.of("..", "docs", "configuration.md");
    private static final String BEGIN = "<!-- keys: begin -->\n";
    private static final String END = "<!-- keys: end -->";

    @Test
    void theDocumentedTablesMatchTheCode() throws IOException {
        String page = Files.readString(PAGE);
        int begin = page.indexOf(BEGIN) + BEGIN.length();
        int end = page.indexOf(END);
        if (Boolean.getBoolean("configuration.rewrite")) {
            Files.writeString(PAGE, page.substring(0, begin) + tables() + page.substring(end));
            return;
        }

        assertThat(page.substring(begin, end)).isEqualTo(tables());
    }

    private static String tables() {
        return NodeConfigReader.blocks().stream().map(ConfigTableTest::section).collect(Collectors.joining());
    }

    private static String section(ConfigSection<?> block) {
        StringBuilder section =
                new StringBuilder(block.name().isEmpty() ? "## Top level\n" : "## `" + block.name() + "`\n");
        section.append("\n| key | default | what |\n|---|---|---|\n");
        for (Row<?> row : block.rows()) {
            if (row.support() == Support.USED) {
                String names = row.names().stream().map(ConfigTableTest::code).collect(Collectors.joining(", "));
                section.append("| " + names + " | " + row.defaultText() + " | " + row.description() + " |\n");
            }
        }
        return section + list(block, Support.IGNORED, "Accepted without effect, with a warning: ")
                + list(block, Support.REFUSED, "Refused by name, because not supported yet: ") + "\n";
    }

    private static String list(ConfigSection<?> block, Support support, String introduction) {
        List<String> names = block.rows().stream()
                .filter(row -> row.support() == support)
                .map(row -> code(row.names().get(0)))
                .toList();
        return names.isEmpty() ? "" : "\n" + introduction + String.join(", ", names) + ".\n";
    }

    private static String code(String name) {
        return "`" + name + "`";
    }
}
