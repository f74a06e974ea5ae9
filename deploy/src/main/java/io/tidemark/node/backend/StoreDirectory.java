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
 * The directory with a node's database, Raft logs and scratch files. Also handles a database that is corrupt as a
 * whole: in a cluster it is moved aside, never deleted, and each replica is then repaired like any other damaged
 * replica.
 */
public record StoreDirectory(Path root) {
    private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);
    private static final String DECLARED_LOST = "declared-lost";

    public Path logs() {
        return root.resolve("raft");
    }

    public Path database() {
        return root.resolve("store");
    }

    /** Throws {@link StartException} if the cluster has told this node that it was declared lost. */
    void checkNotDeclaredLost() {
        if (Files.exists(root.resolve(DECLARED_LOST))) {
            throw new StartException(declaredLostMessage());
        }
    }

    /** Keeps this directory from being started again, even if no other node is reachable then. Returns the message for the operator. */
    String noteDeclaredLost() {
        try {
            DurableFiles.write(root.resolve(DECLARED_LOST), declaredLostMessage() + "\n");
        } catch (IOException e) {
            LOG.error("only this process knows that the node was declared lost: {}", e.toString());
        }
        return declaredLostMessage();
    }

    private String declaredLostMessage() {
        return "This node was declared lost, and its cluster has continued without it. Its data is kept in " + root
                + ", and 'tidemark backup' can read it. To rejoin the cluster, start the node with an empty store directory";
    }

    /** Throws {@link StartException} if the database is corrupt and there are no other nodes to rebuild it from. */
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

    /** Restricting access to the directory also protects everything below it. */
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
            // Don't rebuild a group from its log: the group may have started with content that is in no log entry.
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

    /**
     * The directory for backups that are being uploaded. Deletes the uploads left by the previous run, and no other
     * files.
     */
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

    public static List<Table> tables() {
        List<Table> tables = new ArrayList<>(StreamTables.MESSAGE_TABLES);
        tables.add(StreamTables.CONSUMERS);
        tables.add(MetaTables.META);
        tables.add(RaftTables.GROUP_STATE);
        return tables.stream().distinct().toList();
    }
}
