package io.tidemark.node.process;

import java.util.concurrent.Semaphore;

/** Threads that do nothing but keep their places within the system's limit for others. */
final class SpareThreads {
    private final Semaphore leave = new Semaphore(0);
    private final Semaphore left = new Semaphore(0);
    private int count;

    /** False where the system grants fewer. */
    boolean take(int wanted) {
        try {
            for (; count < wanted; count++) {
                // Not of DaemonThreads: a refusal is an answer here, and tears nothing.
                Thread spare = new Thread(this::stay, "spare");
                spare.setDaemon(true);
                spare.start();
            }
            return true;
        } catch (OutOfMemoryError refused) {
            return false;
        }
    }

    private void stay() {
        leave.acquireUninterruptibly();
        left.release();
    }

    void release() {
        leave.release(count);
        left.acquireUninterruptibly(count);
        count = 0;
    }
}
