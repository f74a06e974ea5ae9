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

/** Stores account JWTs in a directory, one file per account, named by its public key plus {@code .jwt}. Thread-safe. */
public final class DirectoryJwtResolver extends JwtStore {
    private static final String SUFFIX = ".jwt";

    private final Path directory;
    private final Bounds bounds;

    /** The accounts whose JWTs are never evicted, because only stored JWTs receive updates. Guarded by this. */
    private final Set<String> inUse = new HashSet<>();

    /**
     * The eviction limits of a cache resolver. JWTs that are in use are never evicted.
     *
     * @param limit the maximum total number of JWTs; 0 for unlimited
     * @param ttl how long a JWT is kept after it was stored or last in use; zero means forever
     */
    public record Bounds(long limit, Duration ttl) {
        public static final Bounds NONE = new Bounds(0, Duration.ZERO);
    }

    /** Creates the directory if it is missing. Throws {@link UncheckedIOException} if that fails. */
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

    /** Marks the account's JWT as in use. */
    public synchronized void keep(String account) {
        inUse.add(account);
    }

    /** Evicts the JWTs that exceed the bounds, oldest first. Throws {@link UncheckedIOException}. */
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

    /** Replaces the file atomically: a reader sees either the old or the new JWT. */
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

    /**
     * Renames the file instead of removing it, to remember which JWT was deleted. Returns false if there was no file.
     */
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

    /** True if this JWT, or a newer one for the same account, was deleted on this node. */
    boolean hasDeleted(Jwt jwt) {
        return read(deleted(jwt.subject())).flatMap(Jwt::read).stream()
                .anyMatch(former -> former.issuedAt() >= jwt.issuedAt());
    }

    /**
     * Wraps {@code others} to hide the JWTs that were deleted on this node. Other nodes don't respond for a deleted
     * account, so a failed lookup of one counts as not found.
     */
    public JwtResolver withoutDeleted(JwtResolver others) {
        return account -> others.find(account)
                .exceptionallyCompose(failure -> Files.exists(deleted(account))
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure))
                .thenApply(token -> token.filter(
                        text -> Jwt.read(text).filter(this::hasDeleted).isEmpty()));
    }

    /** The accounts whose JWTs are stored. */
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

    /** The caller must have validated {@code account} as an account key with {@code Nkeys}. */
    private Path file(String account) {
        return directory.resolve(account + SUFFIX);
    }

    private Path deleted(String account) {
        return directory.resolve(account + SUFFIX + ".deleted");
    }
}
