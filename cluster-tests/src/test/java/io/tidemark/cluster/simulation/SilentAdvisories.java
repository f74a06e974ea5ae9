package io.tidemark.cluster.simulation;

import io.tidemark.stream.leader.context.AdvisorySink;

/** Discards all advisories. */
final class SilentAdvisories implements AdvisorySink {
    @Override
    public void maxDeliveries(Subject subject, long streamSequence, int deliveries) {}

    @Override
    public void nak(Subject subject, long streamSequence, long consumerSequence, int deliveries) {}

    @Override
    public void terminated(
            Subject subject, long streamSequence, long consumerSequence, int deliveries, String reason) {}

    @Override
    public void acked(Subject subject, long streamSequence, long consumerSequence, int deliveries, long ackNanos) {}

    @Override
    public void batchAbandoned(String account, String stream, String batch, String reason) {}

    @Override
    public void pinned(Subject subject, String group, String clientId) {}

    @Override
    public void unpinned(Subject subject, String group, String reason) {}

    @Override
    public void resumed(Subject subject, long pauseUntilNanos) {}
}
