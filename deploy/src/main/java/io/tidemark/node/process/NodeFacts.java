package io.tidemark.node.process;

import io.tidemark.gateway.access.key.ExchangeKey;
import io.tidemark.gateway.access.key.SigningKey;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.stream.model.config.StoreLimits;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The properties of a node that are generated or computed at startup.
 *
 * @param id generated at every start; its public key is the server id
 * @param exchange generated at every start; decrypts messages that are sealed for this server
 * @param nodeHash eight characters that identify the node within a cluster
 * @param maxMemory the limit for memory streams, in bytes
 * @param maxStorage the limit for file streams, in bytes
 */
public record NodeFacts(
        String serverName,
        SigningKey id,
        ExchangeKey exchange,
        String nodeHash,
        Instant startedAt,
        long maxMemory,
        long maxStorage,
        boolean hasPlainPasswords) {
    private static final String BASE_62 = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final long UNKNOWN_DISK = 1_000_000_000_000L;

    public static NodeFacts of(NodeConfig config) {
        SigningKey id = SigningKey.ofServer();
        String name = config.serverName().isEmpty() ? id.publicKey() : config.serverName();
        return new NodeFacts(
                name,
                id,
                ExchangeKey.create(),
                hash(name),
                Instant.now(),
                config.jetStream().maxMemory() >= 0 ? config.jetStream().maxMemory() : threeQuarters(memory()),
                config.jetStream().maxFile() >= 0
                        ? config.jetStream().maxFile()
                        : threeQuarters(freeDisk(config.jetStream().storeDirectory())
                                + occupied(config.jetStream().storeDirectory())),
                config.authorization().users().stream()
                        .anyMatch(user ->
                                !user.password().isEmpty() && !user.password().matches("^\\$2[abxy]\\$\\d{2}\\$.*")));
    }

    /** The node's storage limits: the currently configured ones, or else those computed at startup. */
    public StoreLimits storeLimits(NodeConfig.JetStream now) {
        return new StoreLimits(
                now.maxMemory() < 0 ? maxMemory : now.maxMemory(), now.maxFile() < 0 ? maxStorage : now.maxFile());
    }

    public String serverId() {
        return id.publicKey();
    }

    /** Formats a byte count for humans, in powers of 1024. */
    public static String size(long bytes) {
        if (bytes < 1024) {
            return bytes + " B";
        }
        int exponent = (63 - Long.numberOfLeadingZeros(bytes)) / 10;
        return String.format(Locale.ROOT, "%.2f %cB", bytes / Math.pow(1024, exponent), " KMGTPE".charAt(exponent));
    }

    /** Eight characters of the hash of a name, as nats-server names peers. */
    public static String hash(String name) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
            StringBuilder hash = new StringBuilder();
            for (int i = 0; i < 8; i++) {
                hash.append(BASE_62.charAt((digest[i] & 0xff) % 62));
            }
            return hash.toString();
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has SHA-256", impossible);
        }
    }

    private static long threeQuarters(long bytes) {
        return bytes / 4 * 3;
    }

    private static long memory() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean machine
                ? machine.getTotalMemorySize()
                : Runtime.getRuntime().maxMemory();
    }

    /**
     * The disk space that the node already uses. It counts as available, so that the default limit is the same after a
     * restart.
     */
    private static long occupied(Path directory) {
        if (!Files.isDirectory(directory)) {
            return 0;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(Path::toFile)
                    .filter(File::isFile)
                    .mapToLong(File::length)
                    .sum();
        } catch (IOException | UncheckedIOException unreadable) {
            return 0;
        }
    }

    private static long freeDisk(Path directory) {
        File place = directory.toAbsolutePath().toFile();
        while (place != null && !place.exists()) {
            place = place.getParentFile();
        }
        long free = place == null ? 0 : place.getUsableSpace();
        return free == 0 ? UNKNOWN_DISK : free;
    }
}
