package io.tidemark.stream.port;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.MessageRun;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends messages from a stream's leader to clients on any node. Implemented by the client front end. Thread-safe. */
public interface Outbox {
    /**
     * Sends a message to the subscribers of {@code to}; the client sees {@code subject} as the message's subject.
     *
     * @param queue deliver to one member of this queue group (plain subscribers get it too); null for all subscribers
     * @param reply empty for none
     * @return false if there is no subscriber, so that nothing was sent
     */
    boolean deliver(
            String account,
            String to,
            @Nullable String queue,
            String subject,
            String reply,
            Bytes headers,
            Bytes payload);

    /**
     * Sends a prefix of the run to the subscribers of {@code to}: as many messages as need no individual checks,
     * possibly none. The caller delivers the rest one by one.
     */
    default void deliver(String account, String to, MessageRun run) {
        while (hasInterest(account, to, null) && run.next()) {
            deliver(account, to, null, run.subject().utf8(), run.reply().utf8(), run.headers(), run.payload());
        }
    }

    /** Runs a task that may deliver many messages, and batches those with the same destination. */
    default void together(Runnable deliveries) {
        deliveries.run();
    }

    /** True if there is a subscriber on any node. If {@code queue} is null, any plain or queue subscriber counts. */
    boolean hasInterest(String account, String subject, @Nullable String queue);

    /**
     * True if a subscription on any node has exactly this subject and queue group, as a push consumer's client must.
     * The default suits an implementation that has no wildcards.
     */
    default boolean hasExactInterest(String account, String subject, @Nullable String queue) {
        return hasInterest(account, subject, queue);
    }

    /**
     * False while the path to a subscriber of the subject is congested; consumers then hold back their next message.
     */
    default boolean hasRoom(String account, String subject) {
        return true;
    }

    /** False while this node has no memory for sending another large message. */
    default boolean hasRoomForLarge() {
        return true;
    }

    /** False if the subject has a subscriber on another node. */
    default boolean staysHere(String account, String subject) {
        return true;
    }

    /** Completes once everything delivered so far has reached the clients' output buffers on that node. */
    default CompletableFuture<?> heardBy(String node) {
        return CompletableFuture.completedFuture(null);
    }

    /** Publishes an ordinary message, which streams may also capture. */
    void publish(String account, String subject, Bytes headers, Bytes payload);

    /** Publishes an ordinary message without headers: advisories, metrics. */
    default void publish(String account, String subject, Bytes payload) {
        publish(account, subject, Bytes.EMPTY, payload);
    }

    /**
     * Calls {@code onChange}, on any thread, whenever the literal subject gains or loses interest. Close the result to
     * stop watching.
     */
    AutoCloseable watch(String account, String subject, Runnable onChange);
}
