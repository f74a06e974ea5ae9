package io.tidemark.gateway.subject.interest;

/**
 * A stream that captures the messages on a subject.
 *
 * @param allowsBatches whether publishers may send batches with flow control
 * @param isFromTemplate whether a template created the stream, and would create another one for the same subject
 */
public record StreamTarget(int number, String name, boolean noAck, boolean allowsBatches, boolean isFromTemplate)
        implements Interest {
    /** The number of a target that stands for a template, because the subject has no stream yet. No stream has it. */
    public static final int TEMPLATE = 0;

    public StreamTarget(int number, String name, boolean noAck) {
        this(number, name, noAck, false);
    }

    public StreamTarget(int number, String name, boolean noAck, boolean allowsBatches) {
        this(number, name, noAck, allowsBatches, false);
    }

    public boolean isTemplate() {
        return number == TEMPLATE;
    }
}
