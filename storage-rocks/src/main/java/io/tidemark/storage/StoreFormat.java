package io.tidemark.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/**
 * The format version of a node's store directory. Each build reads all formats up to its own. Older builds may be
 * unable to read its output, so a file in the directory records the oldest format whose builds may open it.
 *
 * <pre>
 * 1  there is no format file
 * 2  snapshot transfers identify tables by name; deleted ranges leave no files behind
 * 3  snapshot transfers send only differences; staged changes may be partly applied, and the next start completes them
 *    a group holds several streams, which can be added and removed
 * 4  subjects with one or two messages have no rows for their blocks
 * 5  stream moves record their origin and can be redirected
 * 6  stream entries carry their apply version; the subject index may refer to truncated blocks
 *    blocks may be compressed; a group's members are stored in a row; marker files have a checksum
 *    nodes report their capacity; tables have versions; each entry carries its feature level
 * 7  the meta group records which groups were seeded; entries have more header fields and carry time zone rules
 *    replicas store a running checksum, and the scrub stores its progress
 *    the meta group records lost nodes and recoveries; a directory may hold a fence
 * 8  a large command is split over several entries, whose fragments are rows until the last one is applied
 *    the meta group stores stream templates; a stream may have a hash chain, a TTL scan, or be closed
 * </pre>
 */
public final class StoreFormat {
    /** The format that this build writes. */
    public static final int CURRENT = 8;

    /** The oldest format whose builds can read this build's output. */
    private static final int LOWEST_READER = 8;

    private static final String FILE = "format";

    private StoreFormat() {}

    /**
     * Checks the directory's format and upgrades it to this build's. Must be called before any other access to the
     * directory.
     *
     * @throws IllegalStateException if only newer builds may open the directory, or the format file can't be parsed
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
