package io.tidemark.raft.recovery;

import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The nodes that were declared lost. This node exchanges nothing with them, because they may form a majority of a
 * group's former members. The fence only grows, and is durable. Thread-safe.
 *
 * <p>A recovered meta group may not know all lost nodes. Each such recovery therefore starts a new generation, and
 * nodes of an earlier generation are fenced unless they took part in the recovery.
 */
public final class Fence {
    /** The generation of a node that hasn't joined its cluster yet. */
    public static final long ANY_GENERATION = Long.MAX_VALUE;

    private static final String FILE = "fence";
    private static final String CHECKSUM = "crc32c ";

    private final Path file;
    private volatile State state;

    /**
     * @param generation the number of the meta group's last recovery; 0 if it has had none
     * @param survivors the nodes that took part in that recovery; they may not have stored its number yet
     */
    public record State(long generation, Set<PeerId> survivors, Set<PeerId> lost) {
        public static final State NONE = new State(0, Set.of(), Set.of());

        public State {
            survivors = Set.copyOf(survivors);
            lost = Set.copyOf(lost);
        }

        /** @param isNode whether a peer id is that of the node in question */
        public boolean excludes(Predicate<PeerId> isNode, long itsGeneration) {
            return lost.stream().anyMatch(isNode)
                    || itsGeneration < generation && survivors.stream().noneMatch(isNode);
        }

        private State and(State more) {
            Set<PeerId> all = new HashSet<>(lost);
            all.addAll(more.lost);
            State newer = more.generation > generation ? more : this;
            return new State(newer.generation, newer.survivors, all);
        }
    }

    private Fence(Path file, State state) {
        this.file = file;
        this.state = state;
    }

    /** @throws IllegalStateException if the fence's file in the directory is damaged */
    public static Fence open(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            return new Fence(
                    file,
                    Files.exists(file)
                            ? parse(file, Bytes.wrap(DurableFiles.read(file)).utf8())
                            : State.NONE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The same instance until the fence grows. */
    public State state() {
        return state;
    }

    /** Adds to the fence. Blocks on disk I/O if anything is new. */
    public synchronized void extend(State more) {
        State next = state.and(more);
        if (next.equals(state)) {
            return;
        }
        try {
            DurableFiles.write(file, text(next));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        state = next;
    }

    private static String text(State state) {
        StringBuilder lines = new StringBuilder("generation " + state.generation() + "\n");
        new TreeSet<>(state.survivors())
                .forEach(peer -> lines.append("survivor ").append(peer).append('\n'));
        new TreeSet<>(state.lost())
                .forEach(peer -> lines.append("lost ").append(peer).append('\n'));
        return withChecksum(lines.toString());
    }

    private static String withChecksum(String lines) {
        CRC32C checksum = new CRC32C();
        checksum.update(lines.getBytes(StandardCharsets.UTF_8));
        return lines + CHECKSUM + Long.toHexString(checksum.getValue()) + "\n";
    }

    private static State parse(Path file, String text) {
        String lines = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
        if (!text.equals(withChecksum(lines))) {
            throw new IllegalStateException(
                    file + " is damaged. Replace it with the same file of another node of this cluster");
        }
        return new State(
                Long.parseLong(values(lines, "generation ").findFirst().orElseThrow()),
                values(lines, "survivor ").map(PeerId::parse).collect(Collectors.toSet()),
                values(lines, "lost ").map(PeerId::parse).collect(Collectors.toSet()));
    }

    private static Stream<String> values(String lines, String key) {
        return lines.lines().filter(line -> line.startsWith(key)).map(line -> line.substring(key.length()));
    }
}
