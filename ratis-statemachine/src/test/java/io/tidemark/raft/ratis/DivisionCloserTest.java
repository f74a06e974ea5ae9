package io.tidemark.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.util.DataBlockingQueue;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;

class DivisionCloserTest {
    /** Between a task's arrival and the thread's next step, the thread still appears to be waiting. */
    @Test
    void threadIsWokenOnlyWhenItsLogIsClosedAndWritten() {
        DataBlockingQueue<String> tasks =
                new DataBlockingQueue<>("tasks", SizeInBytes.valueOf("1KB"), 10, String::length);
        AtomicBoolean isOpen = new AtomicBoolean(true);
        WaitingThread writer = new WaitingThread();
        writer.start();
        Await.until(() -> writer.getState() == Thread.State.TIMED_WAITING, writer::getState);
        DivisionCloser.Worker worker = new DivisionCloser.Worker(isOpen::get, tasks::isEmpty, writer);

        worker.wakeIfDone();
        tasks.offer("write");
        isOpen.set(false);
        worker.wakeIfDone();
        assertThat(writer.interrupts).hasValue(0);

        tasks.poll();
        worker.wakeIfDone();
        assertThat(writer.interrupts).hasValue(1);
    }

    private static final class WaitingThread extends Thread {
        private final AtomicInteger interrupts = new AtomicInteger();

        @Override
        public void run() {
            while (!isInterrupted()) {
                LockSupport.parkNanos(Long.MAX_VALUE);
            }
        }

        @Override
        public void interrupt() {
            interrupts.incrementAndGet();
            super.interrupt();
        }
    }
}
