package io.tidemark.stream.leader.context;

/** Receives the advisories of a stream's leader; the client front end encodes and publishes them. Thread-safe. */
public interface AdvisorySink {
    /** A message was delivered {@code max_deliver} times and not acked in time. */
    void maxDeliveries(Subject subject, long streamSequence, int deliveries);

    void nak(Subject subject, long streamSequence, long consumerSequence, int deliveries);

    /** {@code reason} is empty if none was given. */
    void terminated(Subject subject, long streamSequence, long consumerSequence, int deliveries, String reason);

    /** A sampled ack, {@code ackNanos} after the delivery. */
    void acked(Subject subject, long streamSequence, long consumerSequence, int deliveries, long ackNanos);

    /** An atomic batch was abandoned: {@code timeout}, {@code large}, {@code incomplete} or {@code unsupported}. */
    void batchAbandoned(String account, String stream, String batch, String reason);

    /** A client was pinned, and is now the only one to receive the priority group's messages. */
    void pinned(Subject subject, String group, String clientId);

    /** {@code reason} is {@code admin} or {@code timeout}. */
    void unpinned(Subject subject, String group, String reason);

    /** A pause that was set to last until {@code pauseUntilNanos} has expired. */
    void resumed(Subject subject, long pauseUntilNanos);

    /** The names of the account, stream and consumer that an advisory is about. */
    record Subject(String account, String stream, String consumer) {}
}
