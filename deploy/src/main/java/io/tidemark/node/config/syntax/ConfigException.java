package io.tidemark.node.config.syntax;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;

/**
 * The configuration is invalid. The message is shown to the user, and has several lines if there are several errors.
 */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ConfigException(String message) {
        super(message);
    }

    /**
     * The error for a file that can't be opened, worded as in nats-server.
     *
     * @param beginning the start of the message, before {@code open PATH: why}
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
