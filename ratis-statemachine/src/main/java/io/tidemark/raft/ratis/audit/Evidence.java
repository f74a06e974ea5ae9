package io.tidemark.raft.ratis.audit;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.proto.ContentReport;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.DurableFiles;
import io.tidemark.storage.Reads;
import io.tidemark.storage.Table;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Diagnostic files about a replica that diverged from the others. The server never reads or deletes them.
 *
 * <pre>
 * GROUP-INDEX/report   a summary of each replica's content at that index
 * GROUP-INDEX/rows     written before the replica is wiped; one line per row: table, key (hex), value (base64)
 * </pre>
 */
final class Evidence {
    private static final long ROWS_BYTES_MAX = 1L << 30;

    /** The rows may use at most the free disk space divided by this number. */
    private static final int FREE_SHARE = 8;

    private final Path directory;

    /** Tables with small values come first, in case not all rows fit. */
    private final List<Table> tables;

    Evidence(Path directory, List<Table> tables) {
        this.directory = directory;
        this.tables =
                tables.stream().sorted(Comparator.comparing(Table::values)).toList();
    }

    /** Writes a report and returns its directory. */
    Path report(GroupId group, long index, String text) throws IOException {
        Path place = directory.resolve(group + "-" + index);
        DurableFiles.createDirectories(place);
        DurableFiles.write(place.resolve("report"), text + "\n");
        return place;
    }

    /**
     * Writes a report for a replica that stopped without a comparison, unless an existing report is still waiting for
     * its rows.
     */
    void reportOnce(GroupId group, long index, String text) throws IOException {
        if (latest(group)
                .filter(place -> Files.notExists(place.resolve("rows")))
                .isEmpty()) {
            report(group, index, text);
        }
    }

    /** One line that says how the reports differ. */
    static String describe(Map<PeerId, ContentReport> reports) {
        TreeSet<String> tables = new TreeSet<>();
        reports.values().forEach(report -> tables.addAll(report.getDigestsMap().keySet()));
        tables.removeIf(table -> reports.values().stream()
                        .map(report ->
                                Optional.ofNullable(report.getDigestsMap().get(table)))
                        .distinct()
                        .count()
                == 1);
        StringBuilder text = new StringBuilder("tables " + tables + " differ");
        reports.forEach((peer, report) -> text.append("; %s has content %08x, %d messages, last sequences %s"
                .formatted(
                        peer,
                        report.getDigestsMap().hashCode(),
                        report.getStreamsMap().values().stream()
                                .mapToLong(ContentReport.Stream::getMessages)
                                .sum(),
                        new TreeMap<>(report.getStreamsMap())
                                .values().stream()
                                        .map(ContentReport.Stream::getLastSequence)
                                        .toList())));
        return text.toString();
    }

    /** Adds the rows to the group's latest report, if that report has none yet. */
    void keepRows(GroupId group, Reads content) throws IOException {
        Path place = latest(group).orElse(null);
        if (place == null || Files.exists(place.resolve("rows"))) {
            return;
        }
        long roomBytes = Math.min(ROWS_BYTES_MAX, Files.getFileStore(place).getUsableSpace() / FREE_SHARE);
        Path draft = place.resolve("rows.new");
        try (Writer out = Files.newBufferedWriter(draft)) {
            for (Table table : tables) {
                roomBytes -= write(content, table, roomBytes, out);
            }
        }
        DurableFiles.sync(draft);
        Files.move(draft, place.resolve("rows"), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.sync(place);
    }

    /** Writes the newest messages first. Returns the number of bytes written. */
    private static long write(Reads content, Table table, long roomBytes, Writer out) throws IOException {
        long bytes = 0;
        try (Cursor rows = content.scanBackward(table, Bytes.EMPTY, null)) {
            while (rows.next()) {
                if (bytes >= roomBytes) {
                    out.write("# no room for the rest of " + table.name() + "\n");
                    break;
                }
                String line = table.name() + " "
                        + HexFormat.of().formatHex(rows.key().toArray()) + " "
                        + Base64.getEncoder().encodeToString(rows.value().toArray()) + "\n";
                out.write(line);
                bytes += line.length();
            }
        } catch (CorruptException e) {
            out.write("# the rest of " + table.name() + " can't be read: " + e.getMessage() + "\n");
        }
        return bytes;
    }

    private Optional<Path> latest(GroupId group) throws IOException {
        if (Files.notExists(directory)) {
            return Optional.empty();
        }
        try (Stream<Path> places = Files.list(directory)) {
            return places.filter(place -> place.getFileName().toString().matches(group + "-\\d+"))
                    .max(Comparator.comparingInt(
                                    (Path place) -> place.toString().length())
                            .thenComparing(Comparator.naturalOrder()));
        }
    }
}
