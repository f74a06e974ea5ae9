package io.tidemark.gateway.api.advisory;

import io.tidemark.gateway.api.request.ApiReplies;
import io.tidemark.gateway.api.request.ApiRequest;
import io.tidemark.gateway.api.request.ServerIdentity;
import io.tidemark.gateway.json.api.AdvisoryJson;
import io.tidemark.gateway.json.api.AdvisoryJson.Action;
import io.tidemark.gateway.json.api.AdvisoryJson.DeliveryGroup;
import io.tidemark.gateway.json.api.AdvisoryJson.DeliveryView;
import io.tidemark.gateway.json.api.AdvisoryJson.Event;
import io.tidemark.gateway.wire.RandomName;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.StreamState;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Publishes advisories about streams and consumers on {@code $JS.EVENT.} subjects, if a subscriber or a stream would
 * receive them. Thread-safe.
 */
public final class Advisories implements io.tidemark.stream.leader.context.AdvisorySink {
    private static final String ADVISORY = "$JS.EVENT.ADVISORY.";
    private static final String ACK_METRIC = "$JS.EVENT.METRIC.CONSUMER.ACK.";
    static final int ID_LENGTH = 22;

    private final ApiReplies replies;
    private final ServerIdentity server;
    private final LongSupplier nowNanos;

    /** {@code nowNanos} is the time since the epoch. */
    public Advisories(ApiReplies replies, ServerIdentity server, LongSupplier nowNanos) {
        this.replies = replies;
        this.server = server;
        this.nowNanos = nowNanos;
    }

    /** Publishes the audit advisory for an answered request. */
    public void apiAudit(ApiRequest request, Bytes response) {
        publish(
                request.account(),
                ADVISORY + "API",
                event -> AdvisoryJson.apiAudit(
                        event,
                        server.name(),
                        request.client().view(),
                        request.subject(),
                        request.payload().utf8(),
                        response.utf8()));
    }

    public void serverRemoved(String systemAccount, String node) {
        publish(
                systemAccount,
                ADVISORY + "SERVER.REMOVED",
                event -> AdvisoryJson.serverRemoved(event, node, server.clusterName()));
    }

    public void metaRescued(String systemAccount, int previousQuorum, int quorum) {
        publish(
                systemAccount,
                ADVISORY + "SERVER.META_RESCUE",
                event -> AdvisoryJson.metaRescue(
                        event, server.name(), server.id(), server.clusterName(), previousQuorum, quorum));
    }

    void outOfStorage(String systemAccount) {
        publish(
                systemAccount,
                ADVISORY + "SERVER.OUT_OF_STORAGE",
                event -> AdvisoryJson.outOfStorage(event, server.name(), server.id(), server.clusterName()));
    }

    void apiLimitReached(String systemAccount, long dropped) {
        publish(
                systemAccount,
                ADVISORY + "API.LIMIT_REACHED",
                event -> AdvisoryJson.apiLimitReached(event, server.name(), dropped));
    }

    public void streamCreated(String account, String stream) {
        streamAction(account, "CREATED", stream, Action.CREATE);
    }

    public void streamUpdated(String account, String stream) {
        streamAction(account, "UPDATED", stream, Action.UPDATE);
    }

    public void streamDeleted(String account, String stream) {
        streamAction(account, "DELETED", stream, Action.DELETE);
    }

    public void snapshotCreated(ApiRequest request, String stream, StreamState state) {
        publish(
                request.account(),
                ADVISORY + "STREAM.SNAPSHOT_CREATE." + stream,
                event -> AdvisoryJson.snapshotCreated(
                        event, stream, state, request.client().view()));
    }

    /** {@code error} is empty if the backup succeeded. */
    public void snapshotCompleted(ApiRequest request, String stream, long startNanos, String error) {
        publish(
                request.account(),
                ADVISORY + "STREAM.SNAPSHOT_COMPLETE." + stream,
                event -> AdvisoryJson.snapshotCompleted(
                        event,
                        stream,
                        startNanos,
                        event.timeNanos(),
                        request.client().view(),
                        error));
    }

    public void restoreCreated(ApiRequest request, String stream) {
        publish(
                request.account(),
                ADVISORY + "STREAM.RESTORE_CREATE." + stream,
                event -> AdvisoryJson.restoreCreated(
                        event, stream, request.client().view()));
    }

    public void restoreCompleted(ApiRequest request, String stream, long startNanos, long bytes) {
        publish(
                request.account(),
                ADVISORY + "STREAM.RESTORE_COMPLETE." + stream,
                event -> AdvisoryJson.restoreCompleted(
                        event,
                        stream,
                        startNanos,
                        event.timeNanos(),
                        bytes,
                        request.client().view()));
    }

    public void consumerCreated(String account, String stream, String consumer) {
        consumerAction(account, "CREATED", stream, consumer, Action.CREATE);
    }

    /** A consumer was deleted, by request or for inactivity. */
    public void consumerDeleted(String account, String stream, String consumer) {
        consumerAction(account, "DELETED", stream, consumer, Action.DELETE);
    }

    @Override
    public void maxDeliveries(Subject subject, long streamSequence, int deliveries) {
        DeliveryView delivery = delivery(subject, streamSequence, 0, deliveries);
        consumer(subject, "MAX_DELIVERIES", event -> AdvisoryJson.maxDeliver(event, delivery));
    }

    @Override
    public void nak(Subject subject, long streamSequence, long consumerSequence, int deliveries) {
        DeliveryView delivery = delivery(subject, streamSequence, consumerSequence, deliveries);
        consumer(subject, "MSG_NAKED", event -> AdvisoryJson.nak(event, delivery));
    }

    @Override
    public void terminated(Subject subject, long streamSequence, long consumerSequence, int deliveries, String reason) {
        DeliveryView delivery = delivery(subject, streamSequence, consumerSequence, deliveries);
        consumer(subject, "MSG_TERMINATED", event -> AdvisoryJson.terminated(event, delivery, reason));
    }

    @Override
    public void acked(Subject subject, long streamSequence, long consumerSequence, int deliveries, long ackNanos) {
        DeliveryView delivery = delivery(subject, streamSequence, consumerSequence, deliveries);
        String to = ACK_METRIC + subject.stream() + "." + subject.consumer();
        publish(subject.account(), to, event -> AdvisoryJson.consumerAck(event, delivery, ackNanos));
    }

    @Override
    public void batchAbandoned(String account, String stream, String batch, String reason) {
        publish(
                account,
                ADVISORY + "STREAM.BATCH_ABANDONED." + stream,
                event -> AdvisoryJson.batchAbandoned(event, stream, batch, reason));
    }

    @Override
    public void pinned(Subject subject, String group, String clientId) {
        DeliveryGroup of = new DeliveryGroup(subject.stream(), subject.consumer(), group);
        consumer(subject, "PINNED", event -> AdvisoryJson.pinned(event, subject.account(), of, clientId));
    }

    @Override
    public void unpinned(Subject subject, String group, String reason) {
        DeliveryGroup of = new DeliveryGroup(subject.stream(), subject.consumer(), group);
        consumer(subject, "UNPINNED", event -> AdvisoryJson.unpinned(event, subject.account(), of, reason));
    }

    @Override
    public void resumed(Subject subject, long pauseUntilNanos) {
        paused(subject, false, pauseUntilNanos);
    }

    /** A consumer was paused or resumed. {@code untilNanos} is 0 if a request cancelled the pause. */
    public void paused(Subject subject, boolean isPaused, long untilNanos) {
        consumer(
                subject,
                "PAUSE",
                event -> AdvisoryJson.paused(event, subject.stream(), subject.consumer(), isPaused, untilNanos));
    }

    private static DeliveryView delivery(Subject subject, long streamSequence, long consumerSequence, int deliveries) {
        return new DeliveryView(subject.stream(), subject.consumer(), consumerSequence, streamSequence, deliveries);
    }

    private void streamAction(String account, String what, String stream, Action action) {
        String to = ADVISORY + "STREAM." + what + "." + stream;
        publish(account, to, event -> AdvisoryJson.streamAction(event, stream, action));
    }

    private void consumerAction(String account, String what, String stream, String consumer, Action action) {
        consumer(
                new Subject(account, stream, consumer),
                what,
                event -> AdvisoryJson.consumerAction(event, stream, consumer, action));
    }

    private void consumer(Subject subject, String what, Function<Event, Bytes> json) {
        String to = ADVISORY + "CONSUMER." + what + "." + subject.stream() + "." + subject.consumer();
        publish(subject.account(), to, json);
    }

    private void publish(String account, String to, Function<Event, Bytes> json) {
        if (replies.isTaken(account, to)) {
            Event event = new Event(RandomName.of(ID_LENGTH), nowNanos.getAsLong(), server.domain());
            replies.publish(account, to, json.apply(event));
        }
    }
}
