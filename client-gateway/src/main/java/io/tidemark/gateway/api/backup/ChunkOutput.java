package io.tidemark.gateway.api.backup;

import io.tidemark.gateway.backup.BlockOutput;
import io.tidemark.storage.Bytes;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Splits a backup into chunk messages for the client, and blocks while the window of unacked bytes is full. Written by
 * one thread; acks may arrive on any thread.
 */
final class ChunkOutput extends BlockOutput {
    private static final long ACK_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Sends one chunk; a chunk without a reply subject needs no ack. Returns false if there is no subscriber. */
    interface Sender {
        boolean send(String reply, Bytes chunk);
    }

    private final Sender sender;
    private final String ackPrefix;
    private final int windowSize;
    private final int chunkSize;
    private long index;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition acked = lock.newCondition();
    private long unacked;

    ChunkOutput(Sender sender, String ackPrefix, int chunkSize, int windowSize) {
        super(chunkSize);
        this.sender = sender;
        this.ackPrefix = ackPrefix;
        this.windowSize = windowSize;
        this.chunkSize = chunkSize;
    }

    @Override
    protected void writeBlock(byte[] block, int size) throws IOException {
        String reply = "";
        if (size == chunkSize) {
            awaitRoom();
            index++;
            reply = ackPrefix + size + "." + index;
        }
        if (!sender.send(reply, Bytes.wrap(Arrays.copyOf(block, size)))) {
            throw new SnapshotJob.Abandoned("No Interest");
        }
    }

    /** Sends the remaining bytes without requesting an ack. */
    @Override
    public void close() throws IOException {
        endBlock();
    }

    /** Records that the client has acked this many bytes. */
    void acked(long bytes) {
        lock.lock();
        try {
            unacked = Math.max(0, unacked - bytes);
            acked.signal();
        } finally {
            lock.unlock();
        }
    }

    private void awaitRoom() throws IOException {
        lock.lock();
        try {
            long before = unacked;
            long leftNanos = ACK_WAIT_NANOS;
            while (unacked > 0 && unacked + chunkSize > windowSize) {
                if (leftNanos <= 0) {
                    throw new SnapshotJob.Abandoned("No Flow Response");
                }
                leftNanos = acked.awaitNanos(leftNanos);
                if (unacked < before) {
                    before = unacked;
                    leftNanos = ACK_WAIT_NANOS;
                }
            }
            unacked += chunkSize;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            lock.unlock();
        }
    }
}
