package io.tidemark.stream.leader;

import io.tidemark.stream.leader.context.AdvisorySink;
import java.util.List;

/** Records advisories as lines of text. */
public record RecordingAdvisories(List<String> lines) implements AdvisorySink {
    @Override
    public void maxDeliveries(Subject subject, long streamSequence, int deliveries) {
        lines.add("max_deliver " + streamSequence + " x" + deliveries);
    }

    @Override
    public void nak(Subject subject, long streamSequence, long consumerSequence, int deliveries) {
        lines.add("nak " + streamSequence);
    }

    @Override
    public void terminated(Subject subject, long streamSequence, long consumerSequence, int deliveries, String reason) {
        lines.add("terminated " + streamSequence + (reason.isEmpty() ? "" : " " + reason));
    }

    @Override
    public void acked(Subject subject, long streamSequence, long consumerSequence, int deliveries, long ackNanos) {
        lines.add("acked " + streamSequence + " after " + ackNanos);
    }

    @Override
    public void batchAbandoned(String account, String stream, String batch, String reason) {
        lines.add("batch abandoned " + batch + " " + reason);
    }

    @Override
    public void pinned(Subject subject, String group, String clientId) {
        lines.add("pinned " + group);
    }

    @Override
    public void unpinned(Subject subject, String group, String reason) {
        lines.add("unpinned " + group + " " + reason);
    }

    @Override
    public void resumed(Subject subject, long pauseUntilNanos) {
        lines.add("resumed");
    }
}
