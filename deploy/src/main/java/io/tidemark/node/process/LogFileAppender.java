package io.tidemark.node.process;

import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.config.syntax.ConfigException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Property;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;

/**
 * Writes the log to a file, and rotates the file at its size limit. Backups have nats-server's names, which end in the
 * time of the rotation. Any thread.
 */
final class LogFileAppender extends AbstractAppender {
    private static final DateTimeFormatter SUFFIX =
            DateTimeFormatter.ofPattern(".uuuu.MM.dd.HH.mm.ss.SSSSSSSSS", Locale.ROOT);

    private final Path file;
    private final NodeConfig.Rotation rotation;
    private final LogLayout layout;
    private OutputStream out;
    private long writtenBytes;

    /** Throws {@link ConfigException} if the file can't be written. */
    LogFileAppender(Path file, NodeConfig.Rotation rotation, LogLayout layout) {
        super("out", null, layout, true, Property.EMPTY_ARRAY);
        this.file = file;
        this.rotation = rotation;
        this.layout = layout;
        try {
            out = open(file);
        } catch (IOException failed) {
            throw ConfigException.opening("error opening file: ", file, failed);
        }
        writtenBytes = file.toFile().length();
    }

    /** The first open gives exact errors. Its stream isn't kept, because an interrupted thread could close it. */
    private static OutputStream open(Path file) throws IOException {
        SharedFiles.create(file);
        Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)
                .close();
        return new FileOutputStream(file.toFile(), true);
    }

    @Override
    public void append(LogEvent event) {
        byte[] line = layout.toByteArray(event);
        try {
            synchronized (this) {
                if (isStopped()) {
                    // The line was on its way while the log was reopened.
                    try (OutputStream late = open(file)) {
                        late.write(line);
                    }
                    return;
                }
                write(line);
                if (rotation.sizeLimitBytes() > 0 && writtenBytes > rotation.sizeLimitBytes()) {
                    rotate();
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void write(byte[] line) throws IOException {
        out.write(line);
        writtenBytes += line.length;
    }

    /** After a failure, the log goes on in the open file, and the next attempt follows one size limit later. */
    private void rotate() throws IOException {
        writtenBytes = 0;
        try {
            Path backup = Path.of(file + SUFFIX.format(LocalDateTime.now(ZoneId.systemDefault())));
            // A device or a link, such as /dev/stdout, must keep its name.
            if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                Files.move(file, backup);
                reopen();
                note(Level.INFO, "Rotated log, backup saved as \"" + backup + "\"");
                deleteOldBackups();
            } else if (Files.notExists(file)) {
                reopen();
            }
        } catch (IOException | UncheckedIOException failed) {
            note(Level.ERROR, "Log rotation failed: " + failed);
        }
    }

    private void reopen() throws IOException {
        OutputStream former = out;
        out = open(file);
        former.close();
    }

    private void deleteOldBackups() throws IOException {
        if (rotation.maxFiles() <= 0) {
            return;
        }
        Pattern backup =
                Pattern.compile(Pattern.quote(file.toAbsolutePath().toString()) + "\\.\\d{4}(\\.\\d\\d){5}\\.\\d{9}");
        try (Stream<Path> siblings = Files.list(file.toAbsolutePath().getParent())) {
            List<Path> surplus = siblings.filter(
                            each -> backup.matcher(each.toString()).matches())
                    .sorted(Comparator.reverseOrder())
                    .skip(rotation.maxFiles() - 1)
                    .toList();
            for (Path old : surplus) {
                Files.deleteIfExists(old);
            }
        }
    }

    private void note(Level level, String text) throws IOException {
        write(layout.toByteArray(Log4jLogEvent.newBuilder()
                .setLevel(level)
                .setMessage(new SimpleMessage(text))
                .build()));
    }

    @Override
    public synchronized boolean stop(long timeout, TimeUnit unit) {
        try {
            out.close();
        } catch (IOException failed) {
            error("The log file can't be closed", failed);
        }
        return super.stop(timeout, unit);
    }
}
