package io.tidemark.node.recovery;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Rows of text in aligned columns. */
final class TextTable {
    private final List<List<String>> rows = new ArrayList<>();

    TextTable(String... headings) {
        add(headings);
    }

    void add(String... cells) {
        rows.add(List.of(cells));
    }

    /** The time in UTC, or a dash for 0. */
    static String time(long epochNanos) {
        return epochNanos == 0
                ? "-"
                : Instant.EPOCH
                        .plusNanos(epochNanos)
                        .truncatedTo(ChronoUnit.MILLIS)
                        .toString();
    }

    @Override
    public String toString() {
        int[] widths = new int[rows.get(0).size()];
        rows.forEach(row -> Arrays.setAll(
                widths, column -> Math.max(widths[column], row.get(column).length())));
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            for (int column = 0; column < widths.length; column++) {
                String cell = row.get(column);
                text.append(cell)
                        .append(column == widths.length - 1 ? "\n" : " ".repeat(widths[column] - cell.length() + 2));
            }
        }
        return text.toString();
    }
}
