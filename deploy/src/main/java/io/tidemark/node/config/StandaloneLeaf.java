package io.tidemark.node.config;

import io.tidemark.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Recognizes a leaf node whose {@code cluster} block has only a name. Such a node opens no route port. Releases opened
 * the default port, so an existing store may belong to a cluster: it keeps the port unless it has a marker file.
 */
public final class StandaloneLeaf {
    private static final String MARKER = "standalone-leaf";

    private StandaloneLeaf() {}

    static boolean isConfigured(ConfigDraft draft, NodeConfig.JetStream jetStream, Problems problems) {
        if (draft.cluster == null || !draft.cluster.hasOnlyName() || !draft.leafNodes.remotesGiven) {
            return false;
        }
        Path store = jetStream.storeDirectory();
        if (jetStream.enabled() && Files.exists(store.resolve("raft")) && Files.notExists(store.resolve(MARKER))) {
            problems.warn("The cluster block has only a name, but the default route port is opened because the store"
                    + " may belong to a cluster. If it does, set cluster.port; if not, create the file "
                    + store.resolve(MARKER));
            return false;
        }
        return true;
    }

    /** Records in the store directory how this node runs. Call before the store is opened. */
    public static void mark(NodeConfig config) throws IOException {
        Path marker = config.jetStream().storeDirectory().resolve(MARKER);
        if (config.cluster() != null) {
            Files.deleteIfExists(marker);
        } else if (!config.clusterName().isEmpty() && Files.notExists(marker)) {
            DurableFiles.write(marker, "This store belongs to no cluster.\n");
        }
    }
}
