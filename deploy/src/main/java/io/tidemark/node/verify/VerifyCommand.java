package io.tidemark.node.verify;

import io.tidemark.gateway.access.key.HubCredentials;
import io.tidemark.gateway.backup.BackupReader;
import io.tidemark.gateway.backup.RestoreMemory;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.listener.HubTls;
import io.tidemark.gateway.listener.TlsException;
import io.tidemark.node.config.CommandLine;
import io.tidemark.node.recovery.CommandException;
import io.tidemark.stream.model.AssetName;
import io.tidemark.stream.model.config.ChainRules;
import io.tidemark.stream.model.message.ChainHead;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code tidemark verify}: computes all hashes of a stream or of a backup again. It trusts no server. */
public record VerifyCommand(CommandLine commandLine, PrintStream out) {
    private static final int BROKEN = 2;
    private static final int NOT_COMPARED = 3;

    /** Returns the exit status. Throws {@link CommandException}. */
    public int run() {
        List<String> words = commandLine.words();
        String stream = commandLine.text("stream");
        if (words.size() != (stream == null ? 2 : 1)) {
            throw new CommandException("verify takes either --stream NAME or the directory of a backup");
        }
        ChainCheck check = new ChainCheck(notedHeads());
        try {
            ChainHead head = stream == null ? checkBackup(Path.of(words.get(1)), check) : checkStream(stream, check);
            out.println(check.messages() + " messages match their hashes; the head is " + head);
            check.unreachable()
                    .forEach(noted -> out.println("NOT COMPARED: the messages after the noted sequence "
                            + noted.sequence() + " were removed from the front"));
            return check.unreachable().isEmpty() ? 0 : NOT_COMPARED;
        } catch (ChainCheck.BrokenException broken) {
            out.println(broken.getMessage());
            return BROKEN;
        } catch (NoSuchFileException missing) {
            throw new CommandException(missing.getFile() + " doesn't exist", missing);
        } catch (IOException | IllegalArgumentException | TlsException failed) {
            throw new CommandException(
                    "can't verify " + (stream == null ? words.get(1) : stream) + ": " + failed.getMessage(), failed);
        }
    }

    private List<ChainHead> notedHeads() {
        String heads = commandLine.text("head");
        return heads == null
                ? List.of()
                : Stream.of(heads.split(",", -1))
                        .map(text -> ChainHead.parse(text.strip())
                                .orElseThrow(
                                        () -> new CommandException("--head takes SEQUENCE:HASH, not \"" + text + "\"")))
                        .toList();
    }

    private static ChainHead checkBackup(Path directory, ChainCheck check) throws IOException {
        JsonObject description = JsonObject.read(Files.readAllBytes(directory.resolve("backup.json")))
                .orElseThrow(() -> new IOException("backup.json isn't JSON"));
        ChainHead claimed = claimedHead(description);
        try (BackupReader reader = BackupReader.open(
                archive(directory),
                description.object("config").text("name"),
                description.object("state").number("first_seq", 0),
                new RestoreMemory(Runtime.getRuntime().maxMemory()))) {
            reader.check();
            reader.messages(check::next);
        }
        return check.end(claimed);
    }

    /** The file's name depends on the version of the program that wrote the backup. */
    private static Path archive(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches("stream\\..*\\.s2"))
                    .findFirst()
                    .orElse(directory.resolve("stream.tar.s2"));
        }
    }

    private ChainHead checkStream(String name, ChainCheck check) throws IOException {
        if (!AssetName.isValid(name)) {
            throw new IOException("that isn't a stream's name");
        }
        String server = Objects.requireNonNullElse(
                commandLine.text("server"), System.getenv().getOrDefault("NATS_URL", "127.0.0.1"));
        String first = server.split(",", -1)[0];
        URI url = URI.create(first.contains("://") ? first : "nats://" + first);
        if (url.getHost() == null) {
            throw new IOException("the server's URL has no valid host");
        }
        Path credentials = path("creds");
        String domain = commandLine.text("domain");
        try (NatsConnection connection = new NatsConnection()) {
            connection.open(
                    url,
                    credentials == null ? new HubCredentials("", "", "", null) : HubCredentials.ofFile(credentials),
                    HubTls.of(path("tlscacert"), path("tlscert"), path("tlskey")));
            RemoteStream stream =
                    new RemoteStream(connection, domain == null ? "$JS.API." : "$JS." + domain + ".API.", name);
            JsonObject info = stream.info();
            ChainHead claimed = claimedHead(info);

            try {
                stream.read(info, check::next);
                return check.end(claimed);
            } catch (ChainCheck.BrokenException broken) {
                long firstSequence = stream.info().object("state").number("first_seq", 0);
                if (broken.isGapBefore(firstSequence)) {
                    throw new IOException(
                            "its limits or a purge removed messages before they were read: try again", broken);
                }
                throw broken;
            }
        }
    }

    private @Nullable Path path(String flag) {
        String text = commandLine.text(flag);
        return text == null ? null : Path.of(text);
    }

    /** Null for a mirror, which holds its origin's hashes but shows no head. */
    private static @Nullable ChainHead claimedHead(JsonObject info) throws IOException {
        JsonObject config = info.object("config");
        Optional<ChainHead> head = ChainHead.parse(config.object("metadata").text(ChainRules.HEAD_KEY));
        if (head.isEmpty() && !config.hasObject("mirror")) {
            throw new IOException(
                    "it isn't tamper-evident: it wasn't created with the metadata " + ChainRules.KEY + "=sha256");
        }
        return head.orElse(null);
    }
}
