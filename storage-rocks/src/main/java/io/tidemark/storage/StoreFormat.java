package io.tidemark.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/**
 * The format of everything that a node keeps in its store directory. Each build reads all formats up to its own; what it
 * writes may be beyond older builds, so the directory says in a file which ones may still open it.
 *
 * <pre>
 * 1   no file says so
 * 2   members transfer their content by the tables' names; deleted ranges leave no files behind
 * 3   members transfer what differs; changes to a range may be half made, and the next start finishes them
 *     groups hold several streams, which come and go
 * 4   subjects with one or two messages have no rows for their blocks
 * 5   moves of streams keep where they came from, and can be diverted
 * 6  entries of streams name the rules by which they are applied; the subjects' index may name blocks that were cut off
 *    blocks may be compressed; a group's members are a row; notes have a checksum; nodes name their capacity
 *    tables have versions; each entry names its feature level
 * 7   the meta group records which groups were seeded; entries have more header fields and carry time zone rules
 *     replicas keep a running checksum, and the scrub its progress
 * </pre>
 */
public final class StoreFormat {
    /** What this build writes. */
    public static final int CURRENT = 7;

    /** The oldest format whose builds understand what this build writes. */
    private static final int LOWEST_READER = 7;

    private static final String FILE = "format";

    private StoreFormat() {}

    /**
     * Checks the directory's format, and raises it to this build's. Comes before anything else is read or written there.
     *
     * @throws IllegalStateException where only newer builds may open the directory, or the file can't be understood
     */
    public static void enter(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            if (Files.exists(file)) {
                Properties found = new Properties();
                try (var in = Files.newBufferedReader(file)) {
                    found.load(in);
                }
                int format = number(file, found, "format");
                int lowestReader = number(file, found, "lowest_reader");
                if (lowestReader > CURRENT) {
                    throw new IllegalStateException(directory + " has format " + format + ", which builds of format "
                            + lowestReader + " and later can read; this build has format " + CURRENT);
                }
                if (format >= CURRENT) {
                    return;
                }
            }
            DurableFiles.createDirectories(directory);
            DurableFiles.write(file, "format=" + CURRENT + "\nlowest_reader=" + LOWEST_READER + "\n");
        } catch (IOException e) {
            throw new StorageException("can't read or write " + file + ": " + e, e);
        }
    }

    private static int number(Path file, Properties found, String key) {
        try {
            return Integer.parseInt(found.getProperty(key, ""));
        } catch (NumberFormatException e) {
            throw new IllegalStateException(file + " can't be understood: no number for " + key, e);
        }
    }
}
