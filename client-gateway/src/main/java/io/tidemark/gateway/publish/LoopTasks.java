package io.tidemark.gateway.publish;

/** The event loop operations that publish batching needs. */
public interface LoopTasks {
    /** Runs the task on the loop, soon. Any thread. */
    void execute(Runnable task);

    void schedule(Runnable task, long delayNanos);

    /** A monotonic clock. */
    long nanoTime();

    /** The wall clock, in nanoseconds since the epoch. */
    long wallNanos();
}
