package io.tidemark.storage.runtime;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/** Daemon thread factories for all modules. {@code docs/architecture.md} lists the thread names. */
public final class DaemonThreads {
    private DaemonThreads() {}

    /** Threads that all have this name. */
    public static ThreadFactory named(String name) {
        return work -> {
            Thread thread = new Thread(work, name) {
                @Override
                public synchronized void start() {
                    try {
                        super.start();
                    } catch (OutOfMemoryError noThread) {
                        MemoryErrors.report(noThread);
                        throw noThread;
                    }
                }
            };
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Threads named {@code name-1}, {@code name-2} and so on. */
    public static ThreadFactory numbered(String name) {
        AtomicInteger count = new AtomicInteger();
        return work -> named(name + "-" + count.incrementAndGet()).newThread(work);
    }
}
