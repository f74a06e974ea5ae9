package io.tidemark.node.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Creates the files that other programs read: the log, the pid file and the ports file. To protect the store, the
 * launcher sets a umask that makes new files private to their owner; these files get their permissions from the
 * original umask instead.
 */
public final class SharedFiles {
    private SharedFiles() {}

    /** Leaves an existing file unchanged. */
    public static void create(Path file) throws IOException {
        String umask = System.getProperty("tidemark.umask", "");
        if (umask.matches("[0-7]{1,4}") && Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
            int masked = Integer.parseInt(umask, 8);
            char[] mode = "rw-rw-rw-".toCharArray();
            for (int i = 0; i < mode.length; i++) {
                mode[i] = (masked & (0400 >> i)) == 0 ? mode[i] : '-';
            }
            Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString(new String(mode)));
        }
    }
}
