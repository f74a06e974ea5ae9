package io.tidemark.meta.bootstrap;

import io.tidemark.raft.PeerId;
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
 * Who this node is and which cluster it belongs to, in a small file of {@code key=value} lines. Every change is written
 * aside, synced, renamed and the directory synced: it is durable when the method returns. A member keeps a copy, from
 * which a damaged file is made again. Changed by the meta thread alone.
 */
public final class NodeIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(NodeIdentity.class);
    private static final String FILE = "node-identity";
    private static final String COPY = "node-identity.copy";

    /** The last line tells a whole file from a part of one. Its value is a checksum; earlier builds left it empty. */
    private static final String END = "end=";

    private final Path file;
    private volatile Content content;

    private NodeIdentity(Path file, Content content) {
        this.file = file;
        this.content = content;
    }

    /**
     * Reads the directory's identity, or draws one.
     *
     * @param name used where there is none yet: a storage keeps the name it was made with, see {@link #peer()}
     * @throws IllegalStateException if the file or its copy is there, and neither can be understood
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
            } catch (UncheckedIOException e) { // A node with a full disk has to start all the same.
                LOG.warn(
                        "the node's identity file has no intact copy file={} cause={}",
                        file,
                        String.valueOf(e.getCause()));
            }
        }
        return identity;
    }

    /** A node that nobody has seen before. */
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

    /** Empty before the node founded or joined one. */
    public String clusterId() {
        return content.clusterId;
    }

    /** Name of the node that may found as far as this one is concerned; empty where it granted none. */
    public String grantedTo() {
        return content.grantedTo;
    }

    void grant(String node) {
        write(new Content(content.peer, Stage.NONE, "", node));
    }

    void enter(Stage stage, String clusterId) {
        write(new Content(content.peer, stage, clusterId, content.grantedTo));
    }

    /** Empty where the file is missing or damaged. */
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
                Files.deleteIfExists(copy); // It never says anything that no longer holds.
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

    /** How far the node has come. */
    public enum Stage {
        /** Empty: belongs to no cluster. */
        NONE,
        /** Founds its cluster; nothing was acknowledged in it yet. */
        FOUNDING,
        /** Was taken in, and waits for the meta group to show it. */
        JOINING,
        /** Belongs to its cluster. */
        MEMBER
    }

    private record Content(PeerId peer, Stage stage, String clusterId, String grantedTo) {}
}
