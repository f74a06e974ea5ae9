package io.tidemark.meta.bootstrap;

import io.tidemark.raft.PeerId;
import io.tidemark.raft.recovery.Fence;
import io.tidemark.storage.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's id and cluster membership, stored in a small file of {@code key=value} lines. Every change is written to
 * a temporary file, synced and renamed, and then the directory is synced, so the change is durable when the method
 * returns. A member keeps a copy from which a corrupt file is restored. Only the meta thread changes it.
 */
public final class NodeIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(NodeIdentity.class);
    private static final String FILE = "node-identity";
    private static final String COPY = "node-identity.copy";

    /**
     * The last line distinguishes a complete file from a truncated one. Its value is a checksum; earlier builds left it
     * empty.
     */
    private static final String END = "end=";

    private final Path file;
    private final Fence fence;
    private volatile Content content;

    private NodeIdentity(Path file, Content content) {
        this.file = file;
        fence = Fence.open(file.toAbsolutePath().resolveSibling(""));
        this.content = content;
    }

    /**
     * Reads the directory's identity, or generates a new one.
     *
     * @param name used only if there is no identity yet: a store keeps the name it was created with, see {@link
     *     #peer()}
     * @throws IllegalStateException if the file or its copy exists, and neither can be parsed
     */
    public static NodeIdentity open(Path directory, String name, RandomGenerator random) {
        Path file = directory.resolve(FILE);
        try {
            if (Files.exists(file) || Files.exists(file.resolveSibling(COPY))) {
                return existing(file);
            }
            Files.createDirectories(directory);
            NodeIdentity identity = new NodeIdentity(file, new Content(draw(name, random), Stage.NONE, "", ""));
            identity.write(identity.content);
            return identity;
        } catch (IOException e) {
            throw new UncheckedIOException("node identity " + file, e);
        }
    }

    private static NodeIdentity existing(Path file) throws IOException {
        Optional<Content> own = read(file);
        Optional<Content> copy = read(file.resolveSibling(COPY));
        NodeIdentity identity = new NodeIdentity(
                file,
                own.or(() -> copy)
                        .orElseThrow(
                                () -> new IllegalStateException(
                                        "damaged node identity: " + file
                                                + ". Restore the directory from a backup, or in a cluster start this node on an empty one")));
        if (own.isEmpty()) {
            LOG.error("the node's identity is missing or damaged, and is taken from its copy file={}", file);
        }
        if (identity.stage() == Stage.MEMBER && !own.equals(copy)) {
            try {
                identity.write(identity.content);
            } catch (UncheckedIOException e) { // A node with a full disk must still start.
                LOG.warn(
                        "the node's identity file has no intact copy file={} cause={}",
                        file,
                        String.valueOf(e.getCause()));
            }
        }
        return identity;
    }

    /** The cluster id in a directory's identity; empty if there is none. Changes no file. */
    public static Optional<String> clusterIdIn(Path directory) throws IOException {
        Optional<Content> own = read(directory.resolve(FILE));
        return (own.isPresent() ? own : read(directory.resolve(COPY)))
                .map(Content::clusterId)
                .filter(id -> !id.isEmpty());
    }

    /** Generates a new peer id with a random incarnation. */
    public static PeerId draw(String name, RandomGenerator random) {
        return new PeerId(name, String.format("%08x", random.nextInt()));
    }

    /** The node's name and its storage's incarnation. */
    public PeerId peer() {
        return content.peer;
    }

    public Stage stage() {
        return content.stage;
    }

    /** The nodes of this cluster that were declared lost. */
    public Fence fence() {
        return fence;
    }

    /** The generation that this node announces. A joining node learns it from the meta group. */
    public long generation() {
        return stage() == Stage.MEMBER ? fence.state().generation() : Fence.ANY_GENERATION;
    }

    /** Empty until the node has bootstrapped or joined a cluster. */
    public String clusterId() {
        return content.clusterId;
    }

    /** The name of the node to which this one has granted the right to bootstrap; empty if it granted none. */
    public String grantedTo() {
        return content.grantedTo;
    }

    void grant(String node) {
        write(new Content(content.peer, Stage.NONE, "", node));
    }

    void enter(Stage stage, String clusterId) {
        write(new Content(content.peer, stage, clusterId, content.grantedTo));
    }

    /** Empty if the file is missing or corrupt. */
    private static Optional<Content> read(Path file) throws IOException {
        String text = Files.exists(file) ? new String(DurableFiles.read(file), StandardCharsets.UTF_8) : "";
        String lines = text.substring(0, Math.max(0, text.lastIndexOf(END)));
        if (!text.equals(sealed(lines)) && !text.equals(lines + END + "\n")) {
            return Optional.empty();
        }
        Map<String, String> values = new TreeMap<>();
        for (String line : lines.split("\n")) {
            int at = line.indexOf('=');
            if (at > 0) {
                values.put(line.substring(0, at), line.substring(at + 1));
            }
        }
        return Optional.of(new Content(
                PeerId.parse(values.getOrDefault("peer", "")),
                Stage.valueOf(values.getOrDefault("stage", "")),
                values.getOrDefault("cluster", ""),
                values.getOrDefault("granted", "")));
    }

    private static String sealed(String lines) {
        CRC32C checksum = new CRC32C();
        checksum.update(lines.getBytes(StandardCharsets.UTF_8));
        return lines + END + Long.toHexString(checksum.getValue()) + "\n";
    }

    private void write(Content next) {
        String text = sealed("peer=" + next.peer
                + "\nstage=" + next.stage
                + "\ncluster=" + next.clusterId
                + "\ngranted=" + next.grantedTo
                + "\n");
        try {
            Path copy = file.resolveSibling(COPY);
            if (next.stage != Stage.MEMBER || !next.equals(content)) {
                Files.deleteIfExists(copy); // The copy must never be stale.
            }
            DurableFiles.write(file, text);
            if (next.stage == Stage.MEMBER) {
                DurableFiles.write(copy, text);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("node identity " + file, e);
        }
        content = next;
    }

    /** The node's progress towards membership. */
    public enum Stage {
        /** The node is empty and belongs to no cluster. */
        NONE,
        /** The node is bootstrapping its cluster, in which nothing has been acknowledged yet. */
        FOUNDING,
        /** The node was accepted, and waits for the meta image to show it. */
        JOINING,
        /** The node is a member of its cluster. */
        MEMBER
    }

    private record Content(PeerId peer, Stage stage, String clusterId, String grantedTo) {}
}
