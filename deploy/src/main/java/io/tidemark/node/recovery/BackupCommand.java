package io.tidemark.node.recovery;

import io.tidemark.node.backend.StoreDirectory;
import io.tidemark.node.config.CommandLine;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.recovery.StoppedNode.Found;
import io.tidemark.raft.ratis.recovery.StoppedReplica;
import io.tidemark.storage.NewerFormatException;
import io.tidemark.storage.StorageException;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.state.StoredStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code tidemark backup}: lists the streams of a stopped node, or writes them as {@code nats stream backup} does. */
public record BackupCommand(CommandLine commandLine, NodeConfig config, PrintStream out) {
    /** The exit status if something couldn't be read. The backups that were written can be restored. */
    private static final int INCOMPLETE = 2;

    /** Returns the exit status. Throws {@link CommandException}. */
    public int run() {
        List<String> words = commandLine.words();
        if (words.size() > 2) {
            throw new CommandException("backup takes one target directory; name a stream with --stream");
        }
        StoreDirectory directory = directory();
        try (StoppedNode node = new StoppedNode(directory)) {
            List<Found> all = node.streams();
            node.problems().forEach(problem -> out.println("INCOMPLETE: " + problem));
            List<Found> chosen = choose(all);
            boolean isComplete =
                    words.size() == 1 ? list(chosen) : write(node, chosen, target(directory, words.get(1)));
            return isComplete && node.problems().isEmpty() ? 0 : INCOMPLETE;
        } catch (FileAlreadyExistsException e) {
            throw new CommandException(e.getFile() + " exists already: choose another target directory", e);
        } catch (InvalidPathException e) {
            throw new CommandException("can't use " + e.getInput() + " as a directory name: set LC_ALL=C.UTF-8", e);
        } catch (IOException e) {
            throw new CommandException(e.toString(), e);
        } catch (StorageException | NewerFormatException e) {
            throw new CommandException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Accepts the configured {@code store_dir}, or the directory {@code jetstream} in it. */
    private StoreDirectory directory() {
        Path configured = config.jetStream().storeDirectory();
        return Stream.of(configured, configured.resolveSibling(""))
                .map(StoreDirectory::new)
                .filter(directory -> Files.isDirectory(directory.database()) || Files.isDirectory(directory.logs()))
                .findFirst()
                .orElseThrow(() -> new CommandException("there is no store in " + configured
                        + ": name the node's configuration with -c, or its directory with --store_dir"));
    }

    private static Path target(StoreDirectory directory, String name) {
        Path target = Path.of(name);
        if (target.toAbsolutePath()
                .normalize()
                .startsWith(directory.root().toAbsolutePath().normalize())) {
            throw new CommandException("the target must be outside of " + directory.root());
        }
        return target;
    }

    private List<Found> choose(List<Found> all) {
        String account = commandLine.text("account");
        String stream = commandLine.text("stream");
        List<Found> chosen = all.stream()
                .filter(found -> account == null || account.equals(account(found)))
                .filter(found -> stream == null || stream.equals(found.name()))
                .toList();
        if (chosen.isEmpty() && (account != null || stream != null)) {
            throw new CommandException(
                    "this node has no replica of such a stream; without --stream and --account, the command lists its streams");
        }
        if (stream != null && chosen.size() > 1 && commandLine.words().size() > 1) {
            throw new CommandException(
                    "several streams are called " + stream + ": choose one with --account, or omit --stream");
        }
        return chosen;
    }

    private boolean list(List<Found> streams) {
        TextTable table = new TextTable("ACCOUNT", "STREAM", "MESSAGES", "LAST SEQUENCE", "LAST MESSAGE");
        for (Found found : streams) {
            StreamState totals = found.totals();
            table.add(
                    account(found),
                    found.name(),
                    Long.toString(totals.messages()),
                    Long.toString(totals.lastSequence()),
                    TextTable.time(totals.lastTimeNanos()));
        }
        out.print(table);
        return true;
    }

    /** Returns whether everything could be read. */
    private boolean write(StoppedNode node, List<Found> streams, Path target) throws IOException {
        boolean isComplete = true;
        for (List<Found> group : streams.stream()
                .collect(Collectors.groupingBy(Found::group, LinkedHashMap::new, Collectors.toList()))
                .values()) {
            StoppedReplica replica = node.replay(group.get(0).group());
            for (Found found : group) {
                Path directory = commandLine.given("stream")
                        ? target
                        : target.resolve(account(found).replaceAll("^\\.|/", "_"))
                                .resolve(found.name());
                StreamBackup backup =
                        StreamBackup.write(new StoredStream(replica.content(), found.number()), directory);
                out.printf(
                        Locale.ROOT,
                        "%s > %s: %d messages and %d consumers written to %s%n",
                        account(found),
                        found.name(),
                        backup.messages(),
                        backup.consumers(),
                        directory);
                List<String> gaps = new ArrayList<>(backup.gaps());
                replica.damage()
                        .ifPresent(damage -> gaps.add("messages after sequence "
                                + found.totals().lastSequence() + " may be missing, because " + damage));
                gaps.forEach(gap -> out.println("  INCOMPLETE: " + gap));
                isComplete &= gaps.isEmpty();
            }
        }
        return isComplete;
    }

    private static String account(Found found) {
        return found.account().isEmpty() ? "unknown-" + found.number() : found.account();
    }
}
