package io.tidemark.node;

import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the program as users do: through the launcher, on a distribution of this build's classes. Stops the processes
 * that it started when closed.
 */
public final class Program implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Path bin;
    private final Path lib;
    private final List<Process> started = new ArrayList<>();

    /** A command's exit status and its combined standard output and error. */
    record Ended(int status, String output) {}

    Program(Path home) throws IOException {
        bin = Files.createDirectories(home.resolve("bin"));
        lib = Files.createDirectories(home.resolve("lib"));
        try (var scripts = Files.list(Path.of("src/main/dist/bin"))) {
            for (Path script : scripts.toList()) {
                Path copy = Files.copy(script, bin.resolve(script.getFileName().toString()));
                if (!copy.toFile().setExecutable(true)) {
                    throw new IOException("can't be made executable: " + copy);
                }
            }
        }
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.MAIN_CLASS, Main.class.getName());
        attributes.put(
                Attributes.Name.CLASS_PATH,
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .map(entry -> Path.of(entry).toUri().toString())
                        .collect(Collectors.joining(" ")));
        attributes.putValue("Add-Opens", "java.base/java.nio java.base/jdk.internal.misc");
        new JarOutputStream(Files.newOutputStream(lib.resolve("tidemark.jar")), manifest).close();
        Files.copy(
                Path.of("src/main/dist/etc/jvm.options"),
                Files.createDirectories(home.resolve("etc")).resolve("jvm.options"));
        Files.writeString(lib.resolve("RELEASE"), "1.2.3 (abc)");
    }

    /** The file that the launcher reads its JVM options from. */
    Path jvmOptions() {
        return bin.resolveSibling("etc/jvm.options");
    }

    /** A unique name for the launcher, so that signals sent without a pid reach only processes started here. */
    String alias(String name) throws IOException {
        String unique = name + "-" + ProcessHandle.current().pid() + "-" + started.size();
        Files.createSymbolicLink(bin.resolve(unique), Path.of("tidemark"));
        return unique;
    }

    /** Starts a server; its output goes to {@code log}. */
    Process start(Path log, String name, String... arguments) throws IOException {
        return start(log, List.of(bin.resolve(name).toString()), arguments);
    }

    /**
     * Starts a server as a script's background job under {@code nohup}, so that it inherits SIGINT and SIGHUP as
     * ignored.
     */
    Process startInBackground(Path log, String name, String... arguments) throws IOException {
        String path = bin.resolve(name).toString();
        return start(log, List.of("sh", "-c", "trap '' INT HUP; exec \"$0\" \"$@\"", path), arguments);
    }

    private Process start(Path log, List<String> command, String... arguments) throws IOException {
        List<String> all = new ArrayList<>(command);
        all.addAll(List.of(arguments));
        Process process = new ProcessBuilder(all)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        started.add(process);
        return process;
    }

    /** Runs a command that exits on its own. */
    Ended run(String name, String... arguments) throws IOException, InterruptedException {
        Path output = Files.createTempFile("program", ".out");
        try {
            Process process = start(output, name, arguments);
            return new Ended(end(process), Files.readString(output));
        } finally {
            Files.delete(output);
        }
    }

    /** Waits for the process to exit, and returns its exit status. */
    static int end(Process process) throws InterruptedException {
        if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError("still running: " + process.info());
        }
        return process.exitValue();
    }

    /** Sends a signal, named without {@code SIG}, to a process that was started here. */
    static void signal(Process process, String name) throws IOException, InterruptedException {
        int status = new ProcessBuilder("kill", "-s", name, Long.toString(process.pid()))
                .inheritIO()
                .start()
                .waitFor();
        if (status != 0) {
            throw new AssertionError("kill ended with " + status);
        }
    }

    /** Waits until the file contains this text; returns the whole file. */
    static String awaitText(Path file, String text) {
        return await().atMost(TIMEOUT).until(() -> read(file), content -> content.contains(text));
    }

    private static String read(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file, StandardCharsets.UTF_8) : "";
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        started.forEach(process -> process.destroyForcibly().onExit().join());
        try (var links = Files.list(lib)) {
            for (Path link : links.toList()) {
                Files.delete(link);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
