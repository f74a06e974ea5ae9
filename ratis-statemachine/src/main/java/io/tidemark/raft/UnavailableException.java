package io.tidemark.raft;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A temporary failure: the caller that owns the deadline may retry. */
public final class UnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The cause, which also determines whether the command may still take effect. */
    public enum Reason {
        /** Certainly not proposed: this member isn't the leader. */
        NOT_LEADER,
        /** Certainly not proposed: too much is in flight. */
        OVERLOADED,
        /** Certainly not proposed: the disk is full. */
        DISK_FULL,
        /** Certainly not proposed: the group isn't here, or not running. */
        NOT_HOSTED,
        /** Certainly not proposed: the leader can't be reached. */
        UNREACHABLE,
        /** The command may have been committed, may be committed later, or may be lost. */
        UNKNOWN_OUTCOME,
        /** No response within the deadline; the command may or may not be committed. */
        DEADLINE
    }

    private final Reason reason;
    private final transient @Nullable PeerId leader;

    public UnavailableException(Reason reason, String message) {
        this(reason, message, null);
    }

    /** Includes the current leader, if the rejecting member knows it. */
    public UnavailableException(Reason reason, String message, @Nullable PeerId leader) {
        super(message, null, false, false); // No stack trace: this is an expected result, not a fault.
        this.reason = reason;
        this.leader = leader;
    }

    /** Unwraps a future's failure from the {@code CompletionException}s that dependent stages add. */
    public static Throwable causeOf(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    public Reason reason() {
        return reason;
    }

    public @Nullable PeerId leader() {
        return leader;
    }

    /** Whether the command was certainly not proposed and can safely be retried elsewhere. */
    public boolean certainlyNotProposed() {
        return reason != Reason.UNKNOWN_OUTCOME && reason != Reason.DEADLINE;
    }
}
