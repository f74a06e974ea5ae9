package io.tidemark.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.sun.management.ThreadMXBean;
import io.tidemark.node.config.syntax.ConfigException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A corrupted configuration file is either parsed or rejected with a {@code ConfigException}, quickly and without any
 * other exception.
 */
class ConfigFuzzTest {
    private static final int INPUTS = Integer.getInteger("fuzz.inputs", 500);
    private static final long MAX_BYTES = 16 << 20;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final List<String> PIECES = List.of(
            "{",
            "}",
            "[",
            "]",
            "\"",
            "'",
            "(",
            ")",
            "\n",
            "#",
            "//",
            ":",
            "=",
            ",",
            "$X",
            "$listen",
            "-1",
            "0",
            "9e9",
            "1GB",
            "99999999999999999999",
            "include ",
            "\ninclude t.conf\n",
            "true",
            "\\x",
            "\0",
            "\u00e9",
            "{".repeat(3000),
            "[".repeat(3000),
            "a: {".repeat(2000));
    private static final String FILE = """
        listen: "127.0.0.1:4222", server_name = a; max_payload: 1MB
        X: 5, ping_interval: "20s", ping_max: $X
        http: 127.0.0.1:8222
        authorization {
          users: [ { user: a, password: b, permissions: { publish: { allow: ["a.>"], deny: b }, subscribe: ["c q"] } } ]
          timeout: 1.5
        }
        accounts { A { users: [ { user: c, password: d } ], exports: [ { service: "s.*", accounts: [B] } ], jetstream: { max_mem: 1G } }
          B { users: [ { nkey: UBAAQWTW6CG2G6ANGNKB5U2B7HRWHSGMZEZX3AQSAJOQDAUGJD46LD2E } ], imports: [ { service: { account: A, subject: "s.1" }, to: "t" } ] } }
        jetstream { store_dir: "/tmp/none", max_file_store: 10GB, domain: hub }
        cluster { name: c, listen: 127.0.0.1:6222, routes: [ "nats://u:p@127.0.0.1:6223" ] }
        leafnodes { listen: 127.0.0.1:7422, remotes: [ { url: "nats://127.0.0.1:7423", account: A, deny_imports: "x" } ] }
        websocket { listen: 127.0.0.1:8080, no_tls: true, allowed_origins: [ "http://a" ] }
        mappings { "a.*": [ { destination: "b.{{wildcard(1)}}", weight: 50% } ] }
        /* a comment */
        """;

    @TempDir
    Path directory;

    private static String damaged(SplittableRandom random) {
        String text = FILE;
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            int from = random.nextInt(text.length() + 1);
            int to = Math.min(text.length(), from + random.nextInt(60));
            String piece = random.nextBoolean() ? PIECES.get(random.nextInt(PIECES.size())) : "";
            text = text.substring(0, from) + piece + text.substring(random.nextBoolean() ? from : to);
        }
        return text;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aDamagedFileIsReadOrRefused(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < INPUTS; i++) {
            String text = damaged(random);
            assertTimeoutPreemptively(
                    Duration.ofSeconds(60),
                    () -> readWithinBound(text),
                    () -> "seed " + seed + ", takes too long:\n" + text);
        }
    }

    /** Measures again if the first reading exceeds the bound, so that class loading doesn't count. */
    private void readWithinBound(String text) throws IOException {
        if (allocated(text) > MAX_BYTES) {
            assertThat(allocated(text)).as("bytes for %s", text).isLessThan(MAX_BYTES);
        }
    }

    private long allocated(String text) throws IOException {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        read(text);
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }

    private void read(String text) throws IOException {
        Path file = Files.write(directory.resolve("t.conf"), text.getBytes(StandardCharsets.UTF_8));
        try {
            NodeConfig.read(CommandLine.parse("-c", file.toString()), Map.of(), NodeConfig.Defaults.ORIGINAL);
        } catch (ConfigException refused) {
            // The expected way to reject a file.
        } catch (RuntimeException | StackOverflowError escaped) {
            throw new AssertionError("for " + text.substring(0, Math.min(text.length(), 3000)), escaped);
        }
    }
}
