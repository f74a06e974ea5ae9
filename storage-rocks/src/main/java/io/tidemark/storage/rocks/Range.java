package io.tidemark.storage.rocks;

import org.jspecify.annotations.Nullable;

/**
 * A range's number and its count of open views. The range's files may be deleted once it is dropped and no view is
 * open. Thread-safe; guarded by its own monitor.
 */
final class Range {
    private final int number;
    private int viewCount;
    private @Nullable Runnable whenUnused;

    Range(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }

    synchronized void viewOpened() {
        viewCount++;
    }

    void viewClosed() {
        Runnable due;
        synchronized (this) {
            viewCount--;
            due = viewCount == 0 ? whenUnused : null;
        }
        if (due != null) {
            due.run();
        }
    }

    /**
     * Runs the cleanup when the last view is closed, or immediately if none is open. No view is opened after this call.
     */
    void dropped(Runnable cleanUp) {
        synchronized (this) {
            if (viewCount > 0) {
                whenUnused = cleanUp;
                return;
            }
        }
        cleanUp.run();
    }
}
