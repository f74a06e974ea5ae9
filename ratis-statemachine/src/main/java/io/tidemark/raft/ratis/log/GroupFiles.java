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
 * What this node keeps of its groups beside the store.
 *
 * <pre>
 * groups/ID/current/     Ratis' log, raft-meta (term and vote) and raft-meta.conf
 * groups/ID/staged       there where the member joined a running group: the note doesn't say who its members are
 * groups/ID/reached      an entry that the log has held: see {@link LogEndMarker}
 * groups/ID/distrusted   there after the log has failed: what can be read of it may not be on the disk
 * groups/ID/damaged      there where the content can't be read, with the reason: the member doesn't start any more
 * notes/ID               the members that the group was formed with, empty for a member that joined; written once, kept
 *                        until the member leaves or the group is destroyed
 * votes/ID               raft-meta of a member that has left: a later one begins from it
 * evidence/              what is kept of members that differed from the others; written by the audit
 * scan/                  empty: what Ratis scans for groups when it is built
 * port                   the port that was drawn
 * </pre>
 *
 * A note without its directory means that a log was lost: then no member starts here under that peer id, neither as a
 * founder nor to be staged, until it has left a group that others have taken it out of.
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

    public GroupFiles(Path directory) {
        groups = directory.resolve("groups");
        notes = directory.resolve("notes");
        votes = directory.resolve("votes");
        scan = directory.resolve("scan");
        port = directory.resolve("port");
        try {
            for (Path part : List.of(groups, notes, votes, scan)) {
                Files.createDirectories(part);
            }
            // A process that was killed may have left names that are seen, and aren't durable: the node's identity,
            // too.
            for (Path part : List.of(groups, notes, votes, directory, directory.resolve(".."))) {
                DurableFiles.sync(part);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Path groups() {
        return groups;
    }

    public Path scan() {
        return scan;
    }

    /** Ratis' files of a group. */
    public Path log(GroupId id) {
        return groups.resolve(id.toString()).resolve("current");
    }

    public Path reached(GroupId id) {
        return groups.resolve(id.toString()).resolve("reached");
    }

    /**
     * Removes Ratis' lock of a group that isn't open here: a division that failed to start never releases it. No other
     * process can hold it, since the store has a lock of its own.
     */
    public void unlock(GroupId id) throws IOException {
        Files.deleteIfExists(groups.resolve(id.toString()).resolve("in_use.lock"));
    }

    /** The port that was drawn; 0 where none was, or its file is damaged. */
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
     * Makes the group's directory where it isn't there.
     *
     * @param initialMembers empty for a member that joins
     * @throws DamagedGroupException where the member was here before and its log is gone, or its content is damaged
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
                // Power was cut between the directory and the note: nothing was ever in it.
                DurableFiles.write(staged, "");
            }
            List<Peer> noted = Files.exists(staged) ? List.of() : initialMembers;
            DurableFiles.write(note, InitialMembersFile.text(noted));
        }
    }

    /** Whether the member joined a running group, in contrast to founding it. */
    public boolean hasJoined(GroupId id) {
        return Files.exists(groups.resolve(id.toString()).resolve("staged"));
    }

    /** With whom the group was formed: nobody for a member that joined. Empty where the note is damaged. */
    public Optional<List<Peer>> initialMembers(GroupId id) throws IOException {
        return hasJoined(id) ? Optional.of(List.of()) : InitialMembersFile.parse(text(notes.resolve(id.toString())));
    }

    /** Reads a file whose bytes may be damaged, and no UTF-8 any more. */
    static String text(Path file) throws IOException {
        return new String(DurableFiles.read(file), StandardCharsets.UTF_8);
    }

    public boolean isDamaged(GroupId id) {
        return Files.exists(groups.resolve(id.toString()).resolve("damaged"));
    }

    /** The member can't start any more until it has left. */
    public void noteDamage(GroupId id, String reason) throws IOException {
        DurableFiles.write(groups.resolve(id.toString()).resolve("damaged"), reason);
    }

    /**
     * Notes that a write or a sync of the log has failed. The kernel then takes its pages for written, and shows them to
     * readers, until it drops them.
     *
     * @return false where that was known
     */
    public boolean distrustLog(GroupId id) {
        return distrusted.add(id);
    }

    /** Lets the next process know of {@link #distrustLog}. Waits for the disk. */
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

    /** Keeps the term and the vote, where they can be read, and removes the rest. */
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
            // The others took this member out before it leaves: no vote that it gave counts any more.
            LOG.warn("a member leaves without its term and vote group={} cause={}", id, e.getMessage());
        }
    }

    /** Removes everything; the note last, so that an interrupted removal stays visible. */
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

    /** Whether a name is a group's id in text. */
    public static boolean isGroup(String name) {
        return GROUP_NAME.matcher(name).matches();
    }

    static Set<GroupId> ids(Path directory) {
        Set<GroupId> ids = new HashSet<>();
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
