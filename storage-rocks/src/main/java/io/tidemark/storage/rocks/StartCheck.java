package io.tidemark.storage.rocks;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.NewerFormatException;
import io.tidemark.storage.StorageException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A read-only check of a store's directory before RocksDB may write to it. The check is needed because RocksDB deletes
 * every file that its MANIFEST doesn't list, treats a truncated MANIFEST as an interrupted write, and creates an empty
 * MANIFEST if CURRENT is missing.
 */
final class StartCheck {
    private static final Logger LOG = LoggerFactory.getLogger(StartCheck.class);
    private static final Pattern TABLE_FORMAT = Pattern.compile("(?m)^\\s*format_version=(\\d{1,9})$");

    private final Path directory;
    private final List<String> files;

    private StartCheck(Path directory) throws IOException {
        this.directory = directory;
        try (Stream<Path> listed = Files.list(directory)) {
            files = listed.map(file -> file.getFileName().toString()).toList();
        }
    }

    /**
     * Throws {@link CorruptException} if the MANIFEST doesn't account for the files, and {@link NewerFormatException} if a newer
     * RocksDB has written them.
     */
    static void run(Path directory) {
        if (Files.notExists(directory)) {
            return;
        }
        // Takes RocksDB's own lock: the files of a running process change, and would appear corrupt.
        try (FileChannel lock =
                FileChannel.open(directory.resolve("LOCK"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                throw new StorageException(directory + " is in use by another process", null);
            }
            new StartCheck(directory).check();
        } catch (IOException | OverlappingFileLockException e) {
            throw new StorageException("can't open " + directory + ": " + e, e);
        }
    }

    private void check() {
        long flushed = FlushMarker.noted(directory);
        boolean hasData = flushed > 0 || !named(".*\\.(sst|blob)").isEmpty();
        if (!files.contains("CURRENT") && (hasData || !named(".*\\.log").isEmpty())) {
            throw new CorruptException(directory.resolve("CURRENT") + " is missing. " + howToWriteCurrent());
        }
        named("OPTIONS-\\d+").forEach(this::checkTableFormat);
        if (hasData) {
            try {
                checkManifest(flushed);
            } catch (RocksDBException e) {
                throw explain(e);
            }
        }
    }

    private void checkTableFormat(String name) {
        Path file = directory.resolve(name);
        try {
            Matcher format =
                    TABLE_FORMAT.matcher(Bytes.wrap(Files.readAllBytes(file)).utf8());
            while (format.find()) {
                if (Integer.parseInt(format.group(1)) > Database.TABLE_FORMAT) {
                    throw Failures.newer(file + " names format_version " + format.group(1)
                            + ", and this build reads up to " + Database.TABLE_FORMAT);
                }
            }
        } catch (IOException e) { // RocksDB doesn't need the file.
            LOG.warn("RocksDB's options can't be read file={} cause={}", file, e.toString());
        }
    }

    private void checkManifest(long flushed) throws RocksDBException {
        Set<String> families = new LinkedHashSet<>(List.of(Database.DEFAULT_FAMILY, Database.RANGES.name()));
        families.addAll(Database.familiesOnDisk(directory));
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (DBOptions options = new DBOptions().setMaxOpenFiles(Database.OPEN_FILES_MAX);
                ColumnFamilyOptions plain = new ColumnFamilyOptions();
                RocksDB rocks = RocksDB.openReadOnly(
                        options,
                        directory.toString(),
                        families.stream()
                                .map(name -> new ColumnFamilyDescriptor(
                                        Bytes.utf8(name).toArray(), plain))
                                .toList(),
                        handles)) {
            long stored = FlushMarker.stored(rocks, handles.get(1));
            if (stored < flushed) {
                throw lostEnd("it reaches write " + stored + ", and " + flushed + " was flushed");
            }
            Set<String> live = new LinkedHashSet<>();
            rocks.getLiveFilesMetaData()
                    .forEach(file ->
                            live.add(Path.of(file.fileName()).getFileName().toString()));
            Set<String> present = Set.copyOf(named(".*\\.sst"));
            if (!present.containsAll(live) && !live.containsAll(present)) {
                throw lostEnd("it names table files that are gone, and lacks others that may have replaced them");
            }
        }
    }

    private RuntimeException explain(RocksDBException e) {
        String message = String.valueOf(e.getMessage());
        if (message.contains("Column family not found")) {
            return lostEnd("it describes an empty database");
        }
        boolean isCurrentWrong =
                message.contains("CURRENT") || (message.contains("MANIFEST") && Failures.isMissingFile(e));
        return isCurrentWrong && Failures.isDamage(e)
                ? new CorruptException(
                        directory.resolve("CURRENT") + " leads to no MANIFEST (" + message + "). "
                                + howToWriteCurrent(),
                        e)
                : Failures.ofRead("open " + directory, e);
    }

    private CorruptException lostEnd(String evidence) {
        return new CorruptException("The MANIFEST in " + directory + " is incomplete: " + evidence + ".");
    }

    private String howToWriteCurrent() {
        return named("MANIFEST-\\d+").stream()
                .max(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
                .map(name -> "If nothing else is lost, this command in that directory repairs it: echo " + name
                        + " > CURRENT")
                .orElse("The MANIFEST, which lists the store's files, is missing.");
    }

    private List<String> named(String pattern) {
        return files.stream()
                .filter(Pattern.compile(pattern).asMatchPredicate())
                .toList();
    }
}
