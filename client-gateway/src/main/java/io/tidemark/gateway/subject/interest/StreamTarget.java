package io.tidemark.gateway.subject.interest;

/**
 * A stream that captures the messages on a subject.
 *
 * @param allowsBatches whether publishers may send batches with flow control
 */
public record StreamTarget(int number, String name, boolean noAck, boolean allowsBatches) implements Interest {
    public StreamTarget(int number, String name, boolean noAck) {
        this(number, name, noAck, false);
    }
}
