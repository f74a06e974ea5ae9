package io.tidemark.bench.server;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One server process, which can be stopped and restarted on its data. */
public final class Node {
    private static final long STOP_SECONDS = 30;

    private final ServerChoice choice;
    private final String name;
    private final int port;
    private final int monitorPort;
    private final Path directory;
    private @Nullable Process process;

    Node(ServerChoice choice, String name, int port, int monitorPort, Path directory, String config)
            throws IOException {
        this.choice = choice;
        this.name = name;
        this.port = port;
        this.monitorPort = monitorPort;
        this.directory = Files.createDirectory(directory);
        Files.writeString(directory.resolve("conf"), config);
    }

    public void start() throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                choice.program().toString(), "-c", directory.resolve("conf").toString());
        File log = directory.resolve("log").toFile();
        builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log));
        choice.javaHome().ifPresent(home -> builder.environment().put("JAVA_HOME", home.toString()));
        process = builder.start();
    }

    public String name() {
        return name;
    }

    /** The directory with the node's log, configuration and data. */
    public Path directory() {
        return directory;
    }

    /** The port for clients. */
    public int port() {
        return port;
    }

    /** Fetches a monitoring endpoint; {@code path} has no leading slash. Fails unless the status is 200. */
    public String page(String path, Duration timeout) throws IOException {
        URLConnection connection = URI.create("http://127.0.0.1:" + monitorPort + "/" + path)
                .toURL()
                .openConnection();
        connection.setConnectTimeout((int) timeout.toMillis());
        connection.setReadTimeout((int) timeout.toMillis());
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    public long pid() {
        return running().pid();
    }

    public boolean alive() {
        return process != null && process.isAlive();
    }

    private Process running() {
        if (process == null) {
            throw new IllegalStateException(name + " wasn't started");
        }
        return process;
    }

    /** Requests a graceful shutdown (SIGTERM). */
    void terminate() {
        running().destroy();
    }

    /** Waits until the process has exited; kills it after a timeout. */
    void awaitEnd() {
        if (!ended()) {
            kill();
        }
    }

    /** Kills the process with SIGKILL. */
    public void kill() {
        running().destroyForcibly();
        ended();
    }

    private boolean ended() {
        try {
            return running().waitFor(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** The tail of the node's log. */
    String logTail() {
        try {
            String log = Files.readString(directory.resolve("log"));
            return log.substring(Math.max(0, log.length() - 1000));
        } catch (IOException unread) {
            return unread.toString();
        }
    }
}
