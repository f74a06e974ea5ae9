package io.tidemark.raft.ratis.log;

import io.tidemark.raft.DamagedGroupException;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.storage.DurableFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that this node keeps for its groups outside the store.
 *
 * <pre>
 * groups/ID/current/     Ratis' log, raft-meta (term and vote) and raft-meta.conf
 * groups/ID/staged       present if the member joined a running group; notes/ID then lists no members
 * groups/ID/reached      an index that the log has contained: see {@link LogEndMarker}
 * groups/ID/distrusted   present after a log I/O failure: data that can be read from the log may not be on disk
 * groups/ID/damaged      present if the content is unreadable, with the reason; the member no longer starts
 * notes/ID               the group's initial members, or none for a member that joined; written once, and kept
 *                        until the member leaves or the group is destroyed
 * votes/ID               raft-meta of a member that has left; a later member starts from it
 * evidence/              diagnostic data of members that diverged from the others; written by the audit
 * scan/                  empty; the directory that Ratis scans for groups when its server is built
 * port                   the automatically chosen Raft port
 * </pre>
 *
 * <p>A file in {@code notes} without its group directory means that a log was lost. No member of that group then starts
 * here under the same peer id, whether as an initial or a joining member, until the group has removed the old member
 * and that member has left.
 */
public final class GroupFiles {
    private static final Logger LOG = LoggerFactory.getLogger(GroupFiles.class);
    private static final Pattern GROUP_NAME = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    private final Path groups;
    private final Path notes;
    private final Path votes;
    private final Path scan;
    private final Path port;
    private final Set<GroupId> distrusted = ConcurrentHashMap.newKeySet();

    private GroupFiles(Path groups, Path directory) {
        this.groups = groups;
        notes = directory.resolve("notes");
        votes = directory.resolve("votes");
        scan = directory.resolve("scan");
        port = directory.resolve("port");
    }

    /** Creates the missing directories. */
    public GroupFiles(Path directory) {
        this(directory.resolve("groups"), directory);
        try {
            for (Path part : List.of(groups, notes, votes, scan)) {
                Files.createDirectories(part);
            }
            // A killed process may have left directory entries that are visible but not durable, including the node's
            // identity file.
            for (Path part : List.of(groups, notes, votes, directory, directory.resolve(".."))) {
                DurableFiles.sync(part);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The files of a stopped node. Unlike the constructor, this method creates nothing. */
    public static GroupFiles readOnly(Path directory) {
        return new GroupFiles(directory.resolve("groups"), directory);
    }

    public Path groups() {
        return groups;
    }

    public Path scan() {
        return scan;
    }

    /** The directory of a group's Ratis files. */
    public Path log(GroupId id) {
        return groups.resolve(id.toString()).resolve("current");
    }

    public Path reached(GroupId id) {
        return groups.resolve(id.toString()).resolve("reached");
    }

    /**
     * Removes Ratis' lock file for a group that isn't open here; a division that failed to start never releases it. No
     * other process can hold the lock, because the store has its own.
     */
    public void unlock(GroupId id) throws IOException {
        Files.deleteIfExists(groups.resolve(id.toString()).resolve("in_use.lock"));
    }

    /** The automatically chosen port; 0 if none was recorded or its file is corrupt. */
    public int portDrawn() throws IOException {
        String noted = Files.exists(port) ? text(port).strip() : "";
        int number = noted.matches("[0-9]{4,5}") ? Integer.parseInt(noted) : 0;
        return number <= 0xffff ? number : 0;
    }

    public void notePort(int value) throws IOException {
        DurableFiles.write(port, Integer.toString(value));
    }

    public Set<GroupId> held() {
        Set<GroupId> held = new HashSet<>();
        held.addAll(ids(groups));
        held.addAll(ids(notes));
        return held;
    }

    public boolean holds(GroupId id) {
        return Files.exists(log(id).resolve(RaftMeta.NAME));
    }

    /**
     * Creates the group's directory if it doesn't exist.
     *
     * @param initialMembers empty for a joining member
     * @throws DamagedGroupException if the member existed here before and its log is gone, or if its content is marked
     *     as damaged
     */
    public void prepare(GroupId id, List<Peer> initialMembers) throws IOException {
        Path directory = groups.resolve(id.toString());
        Path note = notes.resolve(id.toString());
        if (!holds(id)) {
            make(id, initialMembers);
        }
        Path damage = directory.resolve("damaged");
        if (Files.exists(damage)) {
            throw new DamagedGroupException("group " + id + ": " + text(damage));
        }
        Path staged = directory.resolve("staged");
        if (!Files.exists(note)) {
            if (initialMembers.isEmpty() && !Files.exists(staged)) {
                // Power was lost after the directory was created but before the notes file was written, so the log was
                // never used.
                DurableFiles.write(staged, "");
            }
            List<Peer> noted = Files.exists(staged) ? List.of() : initialMembers;
            DurableFiles.write(note, InitialMembersFile.text(noted));
        }
    }

    /** Whether the member joined a running group rather than being one of its initial members. */
    public boolean hasJoined(GroupId id) {
        return Files.exists(groups.resolve(id.toString()).resolve("staged"));
    }

    /**
     * The group's initial members: an empty list for a member that joined, and an empty optional if the file is
     * corrupt.
     */
    public Optional<List<Peer>> initialMembers(GroupId id) throws IOException {
        return hasJoined(id) ? Optional.of(List.of()) : InitialMembersFile.parse(text(notes.resolve(id.toString())));
    }

    /** Reads a file that may be corrupt and no longer valid UTF-8. */
    static String text(Path file) throws IOException {
        return new String(DurableFiles.read(file), StandardCharsets.UTF_8);
    }

    public boolean isDamaged(GroupId id) {
        return Files.exists(groups.resolve(id.toString()).resolve("damaged"));
    }

    /** Durably marks the member as damaged. It can't start again until it has left the group. */
    public void noteDamage(GroupId id, String reason) throws IOException {
        DurableFiles.write(groups.resolve(id.toString()).resolve("damaged"), reason);
    }

    /**
     * Records that a write or fsync of the log has failed. After such a failure the kernel treats the pages as written,
     * and serves them to readers until it evicts them.
     *
     * @return false if the log was already distrusted
     */
    public boolean distrustLog(GroupId id) {
        return distrusted.add(id);
    }

    /** Persists the effect of {@link #distrustLog} for the next process. Blocks on disk I/O. */
    public void keepDistrust(GroupId id) {
        if (!distrusted.contains(id) || Files.exists(distrustNote(id))) {
            return;
        }
        try {
            DurableFiles.write(distrustNote(id), "");
        } catch (IOException e) {
            LOG.warn("only this process knows that a log has failed group={} cause={}", id, e.toString());
        }
    }

    public boolean isLogDistrusted(GroupId id) {
        return distrusted.contains(id) || Files.exists(distrustNote(id));
    }

    public void trustLog(GroupId id) throws IOException {
        Files.deleteIfExists(distrustNote(id));
        distrusted.remove(id);
    }

    private Path distrustNote(GroupId id) {
        return groups.resolve(id.toString()).resolve("distrusted");
    }

    /** Keeps the term and the vote, if they are readable, and deletes the group's other files. */
    public void leave(GroupId id) throws IOException {
        if (holds(id)) {
            keepVote(id);
        }
        deleteTree(groups.resolve(id.toString()));
        DurableFiles.sync(groups);
        Files.deleteIfExists(notes.resolve(id.toString()));
        DurableFiles.sync(notes);
    }

    private void keepVote(GroupId id) throws IOException {
        try {
            DurableFiles.write(
                    votes.resolve(id.toString()), RaftMeta.read(log(id)).text());
        } catch (DamagedGroupException e) {
            // The group removed this member before it leaves, so none of its votes counts any more.
            LOG.warn("a member leaves without its term and vote group={} cause={}", id, e.getMessage());
        }
    }

    /**
     * Deletes all of the group's files. The notes file is deleted last, so that an interrupted removal can be detected.
     */
    public void destroy(GroupId id) throws IOException {
        deleteTree(groups.resolve(id.toString()));
        DurableFiles.sync(groups);
        Files.deleteIfExists(votes.resolve(id.toString()));
        DurableFiles.sync(votes);
        Files.deleteIfExists(notes.resolve(id.toString()));
        DurableFiles.sync(notes);
    }

    private void make(GroupId id, List<Peer> initialMembers) throws IOException {
        Path directory = groups.resolve(id.toString());
        Path vote = votes.resolve(id.toString());
        if (Files.exists(directory)) {
            throw new DamagedGroupException("group " + id + ": its directory has no term and vote");
        }
        boolean formed = Files.exists(notes.resolve(id.toString()));
        if (formed || !initialMembers.isEmpty() && Files.exists(vote)) {
            throw new DamagedGroupException("group " + id + " was here before, and its log is gone");
        }
        makeDirectory(directory, vote, initialMembers.isEmpty());
    }

    private void makeDirectory(Path directory, Path vote, boolean staged) throws IOException {
        Path draft = groups.resolve(directory.getFileName() + ".new");
        deleteTree(draft);
        Path current = draft.resolve("current");
        Files.createDirectories(current);
        Files.createDirectories(draft.resolve("sm"));
        String meta = Files.exists(vote) ? text(vote) : RaftMeta.INITIAL.text();
        DurableFiles.write(current.resolve(RaftMeta.NAME), meta);
        if (staged) {
            DurableFiles.write(draft.resolve("staged"), "");
        }
        DurableFiles.sync(draft);
        Files.move(draft, directory, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.sync(groups);
        if (Files.deleteIfExists(vote)) {
            DurableFiles.sync(votes);
        }
    }

    /** Whether the name is the text form of a group id. */
    public static boolean isGroup(String name) {
        return GROUP_NAME.matcher(name).matches();
    }

    static Set<GroupId> ids(Path directory) {
        Set<GroupId> ids = new HashSet<>();
        if (Files.notExists(directory)) {
            return ids;
        }
        try (Stream<Path> children = Files.list(directory)) {
            children.map(child -> child.getFileName().toString())
                    .filter(GroupFiles::isGroup)
                    .forEach(name -> ids.add(GroupId.parse(name)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ids;
    }

    private static void deleteTree(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        List<Path> all;
        try (Stream<Path> walk = Files.walk(root)) {
            all = walk.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : all) {
            Files.deleteIfExists(path);
        }
    }

    /** Ratis' record of term and vote. */
    public record RaftMeta(long term, String votedFor) {
        public static final String NAME = "raft-meta";
        static final RaftMeta INITIAL = new RaftMeta(0, "");

        public static RaftMeta read(Path current) throws IOException {
            Properties properties = new Properties();
            try {
                properties.load(new ByteArrayInputStream(DurableFiles.read(current.resolve(NAME))));
            } catch (IllegalArgumentException e) {
                throw new DamagedGroupException(current + ": term and vote can't be read: " + e.getMessage());
            }
            String term = properties.getProperty("term");
            String vote = properties.getProperty("votedFor");
            if (term == null || vote == null) {
                throw new DamagedGroupException(current + ": term and vote can't be read");
            }
            try {
                return new RaftMeta(Long.parseLong(term), vote);
            } catch (NumberFormatException e) {
                throw new DamagedGroupException(current + ": not a term: " + term);
            }
        }

        void write(Path current) throws IOException {
            DurableFiles.write(current.resolve(NAME), text());
        }

        String text() {
            return "term=" + term + "\nvotedFor=" + votedFor + "\n";
        }
    }
}
