package io.tidemark.gateway.backup;

import java.io.IOException;

/** Thrown if a backup can't be restored. The message gives the reason. */
final class BackupException extends IOException {
    private static final long serialVersionUID = 1;

    BackupException(String message) {
        super(message);
    }

    BackupException(String message, Throwable cause) {
        super(message, cause);
    }
}
