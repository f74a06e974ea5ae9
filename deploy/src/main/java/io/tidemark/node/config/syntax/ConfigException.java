package io.tidemark.node.config.syntax;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;

/** The configuration can't be used. The message is what a user reads, several lines where several things are wrong. */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ConfigException(String message) {
        super(message);
    }

    /**
     * A file can't be opened, in nats-server's words.
     *
     * @param beginning of the message, before {@code open PATH: why}
     */
    public static ConfigException opening(String beginning, Path path, IOException failed) {
        return new ConfigException(beginning + "open " + path + ": " + reason(failed));
    }

    private static String reason(IOException failed) {
        if (failed instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (failed instanceof AccessDeniedException) {
            return "permission denied";
        }
        String reason = failed instanceof FileSystemException known ? known.getReason() : failed.getMessage();
        return String.valueOf(reason).toLowerCase(Locale.ROOT);
    }
}
