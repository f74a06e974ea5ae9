package io.tidemark.node.backend;

import io.tidemark.meta.state.MetaTables;
import io.tidemark.node.process.Distribution;
import io.tidemark.node.process.StartException;
import io.tidemark.raft.RaftTables;
import io.tidemark.raft.ratis.RatisHost;
import io.tidemark.storage.CorruptException;
import io.tidemark.storage.DurableFiles;
import io.tidemark.storage.NewerFormatException;
import io.tidemark.storage.Table;
import io.tidemark.storage.rocks.RocksStore;
import io.tidemark.stream.state.table.StreamTables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where a node keeps its database, its Raft logs and its scratch files, and what becomes of a database that is damaged as a
 * whole: in a cluster it is set aside, never deleted, and each replica is then repaired as any damaged one is.
 */
record StoreDirectory(Path root) {
    private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);

    Path logs() {
        return root.resolve("raft");
    }

    private Path database() {
        return root.resolve("store");
    }

    /** Throws {@link StartException} where the database is damaged and there are no other nodes to fill a new one. */
    RocksStore open(boolean isClustered) {
        keepToOwner();
        try {
            return openOrMake(isClustered);
        } catch (NewerFormatException tooNew) {
            throw new StartException(String.valueOf(tooNew.getMessage()), tooNew);
        } catch (CorruptException damage) {
            if (!isClustered) {
                throw new StartException(
                        "The store is damaged, and no file was deleted. Repair it, or restore " + root
                                + " from a backup: " + damage.getMessage(),
                        damage);
            }
            setAside(String.valueOf(damage.getMessage()));
            return openOrMake(isClustered);
        }
    }

    /** Closing the directory closes all that is below it. */
    private void keepToOwner() {
        try {
            DurableFiles.createDirectories(root);
            if (root.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwx------"));
            }
        } catch (IOException e) {
            LOG.warn("other users of this machine may be able to read the store {}: {}", root, e.toString());
        }
    }

    private RocksStore openOrMake(boolean isClustered) {
        if (Files.isSymbolicLink(database()) && Files.notExists(database())) {
            throw new StartException(database() + " is a link to nothing: is its disk mounted?");
        }
        if (isClustered && Files.notExists(database().resolve("CURRENT"))) {
            // No log is trusted to rebuild its group: that may have begun with content which no entry tells of.
            try {
                RatisHost.condemnAll(logs(), "the node's store was lost");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return RocksStore.open(
                database(),
                tables(),
                Distribution.rocksOptions().onDiskOf(root.toFile().getTotalSpace()));
    }

    /** Called while the database is closed. */
    void setAside(String cause) {
        Path aside = root.resolve("store.damaged-" + System.currentTimeMillis());
        try {
            Files.move(database(), aside, StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.sync(root);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        LOG.error("The store is damaged, and other nodes fill a new one. The old one is kept in {}: {}", aside, cause);
    }

    /** The directory for backups that are being received. Those of the last run are deleted, and nothing else in it. */
    Path scratch() {
        try {
            Path directory = Files.createDirectories(root.resolve("restore"));
            try (DirectoryStream<Path> left = Files.newDirectoryStream(directory, StoreDirectory::isUpload)) {
                for (Path file : left) {
                    Files.delete(file);
                }
            }
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isUpload(Path file) {
        return file.getFileName().toString().matches("restore-[0-9]+\\.s2");
    }

    static List<Table> tables() {
        List<Table> tables = new ArrayList<>(StreamTables.MESSAGE_TABLES);
        tables.add(StreamTables.CONSUMERS);
        tables.add(MetaTables.META);
        tables.add(RaftTables.GROUP_STATE);
        return tables.stream().distinct().toList();
    }
}
