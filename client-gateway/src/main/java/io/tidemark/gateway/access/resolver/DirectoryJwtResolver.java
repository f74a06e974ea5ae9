package io.tidemark.gateway.access.resolver;

import io.tidemark.gateway.access.jwt.Jwt;
import io.tidemark.gateway.access.jwt.JwtResolver;
import io.tidemark.storage.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A directory with a file for each account: its public key and {@code .jwt}. Any thread. */
public final class DirectoryJwtResolver extends JwtStore {
    private static final String SUFFIX = ".jwt";

    private final Path directory;
    private final Bounds bounds;

    /** The accounts whose tokens stay whatever the bounds are: only stored tokens are renewed. Guarded by this. */
    private final Set<String> inUse = new HashSet<>();

    /**
     * What a cache keeps beside the tokens that are in use.
     *
     * @param limit how many tokens there may be in all; 0 for any number
     * @param ttl how long a token stays after it was stored or in use; zero for ever
     */
    public record Bounds(long limit, Duration ttl) {
        public static final Bounds NONE = new Bounds(0, Duration.ZERO);
    }

    /** Makes the directory where there is none; throws {@link UncheckedIOException} where that fails. */
    public DirectoryJwtResolver(Path directory, Bounds bounds) {
        this.bounds = bounds;
        this.directory = directory;
        try {
            Files.createDirectories(directory);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public CompletableFuture<Optional<String>> find(String account) {
        try {
            return CompletableFuture.completedFuture(use(account));
        } catch (UncheckedIOException failed) {
            return CompletableFuture.failedFuture(failed);
        }
    }

    private synchronized Optional<String> use(String account) {
        Optional<String> token = read(account);
        token.ifPresent(found -> keep(account));
        return token;
    }

    /** Marks the account's token as in use. */
    public synchronized void keep(String account) {
        inUse.add(account);
    }

    /** Removes the tokens beyond the bounds, oldest first. Throws {@link UncheckedIOException}. */
    public synchronized void trim(Instant now) {
        if (bounds.equals(Bounds.NONE)) {
            return;
        }
        List<String> all = accounts();
        long surplus = bounds.limit > 0 ? all.size() - bounds.limit : 0;
        try {
            List<Map.Entry<Path, Instant>> unused = new ArrayList<>();
            for (String account : all) {
                Path file = file(account);
                if (inUse.contains(account)) {
                    Files.setLastModifiedTime(file, FileTime.from(now));
                } else {
                    unused.add(Map.entry(file, Files.getLastModifiedTime(file).toInstant()));
                }
            }
            unused.sort(Map.Entry.comparingByValue());
            for (int i = 0; i < unused.size(); i++) {
                boolean isOld = !bounds.ttl.isZero()
                        && unused.get(i).getValue().plus(bounds.ttl).isBefore(now);
                if (i < surplus || isOld) {
                    Files.delete(unused.get(i).getKey());
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    Optional<String> read(String account) {
        return read(file(account));
    }

    private static Optional<String> read(Path file) {
        try {
            return Files.exists(file) ? Optional.of(Files.readString(file).strip()) : Optional.empty();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** A reader sees the old or the new one whole. */
    @Override
    public synchronized Stored store(Jwt jwt, String token) {
        Stored stored = compare(jwt, token, read(jwt.subject()));
        try {
            if (stored == Stored.NEW) {
                DurableFiles.write(file(jwt.subject()), token);
            }
            return stored;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Keeps the file under another name, so that it is known what was deleted. False where there was none. */
    public synchronized boolean delete(String account) {
        Path file = file(account);
        if (!Files.exists(file)) {
            return false;
        }
        try {
            Files.move(file, deleted(account), StandardCopyOption.REPLACE_EXISTING);
            DurableFiles.sync(directory);
            return true;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** True where this token, or a newer one of the account, was deleted here. */
    boolean hasDeleted(Jwt jwt) {
        return read(deleted(jwt.subject())).flatMap(Jwt::read).stream()
                .anyMatch(former -> former.issuedAt() >= jwt.issuedAt());
    }

    /** The same tokens, without those that were deleted here. Other nodes don't answer for a deleted account: that is no failure. */
    public JwtResolver withoutDeleted(JwtResolver others) {
        return account -> others.find(account)
                .exceptionallyCompose(failure -> Files.exists(deleted(account))
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure))
                .thenApply(token -> token.filter(
                        text -> Jwt.read(text).filter(this::hasDeleted).isEmpty()));
    }

    /** The accounts whose tokens are here. */
    List<String> accounts() {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(SUFFIX))
                    .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                    .sorted()
                    .toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Only for what {@code Nkeys} takes for an account's key. */
    private Path file(String account) {
        return directory.resolve(account + SUFFIX);
    }

    private Path deleted(String account) {
        return directory.resolve(account + SUFFIX + ".deleted");
    }
}
