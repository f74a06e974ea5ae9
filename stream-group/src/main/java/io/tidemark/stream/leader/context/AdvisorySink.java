package io.tidemark.stream.leader.context;

/** What a consumer's leader tells the world; the gateway writes and publishes it. Any thread. */
public interface AdvisorySink {
    /** A message was delivered {@code max_deliver} times and not acked in time. */
    void maxDeliveries(Subject subject, long streamSequence, int deliveries);

    void nak(Subject subject, long streamSequence, long consumerSequence, int deliveries);

    /** {@code reason} is empty where none was given. */
    void terminated(Subject subject, long streamSequence, long consumerSequence, int deliveries, String reason);

    /** A sampled ack, {@code ackNanos} after the delivery. */
    void acked(Subject subject, long streamSequence, long consumerSequence, int deliveries, long ackNanos);

    /** An atomic batch was given up: {@code timeout}, {@code large}, {@code incomplete} or {@code unsupported}. */
    void batchAbandoned(String account, String stream, String batch, String reason);

    /** A client has the messages of a group to itself from now on. */
    void pinned(Subject subject, String group, String clientId);

    /** {@code reason} is {@code admin} or {@code timeout}. */
    void unpinned(Subject subject, String group, String reason);

    /** A pause is over, which was to last until then. */
    void resumed(Subject subject, long pauseUntilNanos);

    /** What an advisory is about, by names. */
    record Subject(String account, String stream, String consumer) {}
}
