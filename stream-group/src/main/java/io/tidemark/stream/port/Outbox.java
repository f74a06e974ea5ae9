package io.tidemark.stream.port;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.MessageRun;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** How a stream's leader reaches clients, wherever they are connected. The gateway implements it. Any thread. */
public interface Outbox {
    /**
     * Sends a message to whoever subscribes to {@code to}: the client sees {@code subject} as the message's subject.
     *
     * @param queue deliver to one member of this queue group (plain subscribers get it too); null for everybody
     * @param reply empty for none
     * @return false where nobody listens: nothing was sent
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
     * Sends the first messages of the run to the subscribers of {@code to}: as many as need no look at each, perhaps none. The
     * caller delivers the others one by one.
     */
    default void deliver(String account, String to, MessageRun run) {
        while (hasInterest(account, to, null) && run.next()) {
            deliver(account, to, null, run.subject().utf8(), run.reply().utf8(), run.headers(), run.payload());
        }
    }

    /** Runs what may deliver many messages: those to one place leave together. */
    default void together(Runnable deliveries) {
        deliveries.run();
    }

    /** True where somebody listens, on any node. {@code queue} null asks for anybody, plain or queue. */
    boolean hasInterest(String account, String subject, @Nullable String queue);

    /** False while the way to somebody who listens to the subject is full: consumers wait with their next message. */
    default boolean hasRoom(String account, String subject) {
        return true;
    }

    /** False where somebody on another node listens to the subject. */
    default boolean staysHere(String account, String subject) {
        return true;
    }

    /** Completes once all that was delivered so far has reached the clients' outputs on that node. */
    default CompletableFuture<?> heardBy(String node) {
        return CompletableFuture.completedFuture(null);
    }

    /** Publishes an ordinary message: streams may take it too. */
    void publish(String account, String subject, Bytes headers, Bytes payload);

    /** Publishes an ordinary message without headers: advisories, metrics. */
    default void publish(String account, String subject, Bytes payload) {
        publish(account, subject, Bytes.EMPTY, payload);
    }

    /** Calls {@code onChange} (any thread) whenever interest in the literal subject comes or goes; close to end it. */
    AutoCloseable watch(String account, String subject, Runnable onChange);
}
