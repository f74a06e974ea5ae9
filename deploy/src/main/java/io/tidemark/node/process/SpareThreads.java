package io.tidemark.node.process;

import java.util.concurrent.Semaphore;

/**
 * Idle threads that reserve slots in the operating system's thread limit, to be released when other threads need them.
 */
final class SpareThreads {
    private final Semaphore leave = new Semaphore(0);
    private final Semaphore left = new Semaphore(0);
    private int count;

    /** Returns false if the system grants fewer threads. */
    boolean take(int wanted) {
        try {
            for (; count < wanted; count++) {
                // Not from DaemonThreads: failing to start is an expected result here, and corrupts no state.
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
