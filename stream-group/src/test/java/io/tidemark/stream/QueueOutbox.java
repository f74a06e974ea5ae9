package io.tidemark.stream;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.port.Outbox;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An outbox in which every subject has a subscriber, and which lets a test wait for sent messages. */
final class QueueOutbox implements Outbox {
    private static final long TIMEOUT_SECONDS = 60;

    private final BlockingQueue<String> sent = new LinkedBlockingQueue<>();
    volatile boolean hasRoomForLarge = true;

    /** How many haven't been taken by {@link #next}. */
    int count() {
        return sent.size();
    }

    String next() throws InterruptedException {
        return String.valueOf(sent.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    @Override
    public boolean deliver(
            String account,
            String to,
            @Nullable String queue,
            String subject,
            String reply,
            Bytes headers,
            Bytes payload) {
        sent.add(to + " " + subject + " " + reply + " " + headers.utf8());
        return true;
    }

    @Override
    public boolean hasInterest(String account, String subject, @Nullable String queue) {
        return true;
    }

    @Override
    public void publish(String account, String subject, Bytes headers, Bytes payload) {
        sent.add(subject);
    }

    @Override
    public AutoCloseable watch(String account, String subject, Runnable onChange) {
        return () -> {};
    }

    @Override
    public boolean hasRoomForLarge() {
        return hasRoomForLarge;
    }
}
