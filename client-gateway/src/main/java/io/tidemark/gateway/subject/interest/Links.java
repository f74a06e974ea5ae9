package io.tidemark.gateway.subject.interest;

import io.tidemark.raft.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The links to subscribers on other nodes, implemented by the {@code route} package. Announcements and messages from
 * one thread arrive in order.
 */
public interface Links {
    /** For a node without other nodes. */
    Links NONE = new Links() {
        @Override
        public void announce(LocalInterest changed) {}

        @Override
        public boolean send(String node, Delivery delivery) {
            return false;
        }

        @Override
        public boolean isUp(String node) {
            return false;
        }

        @Override
        public void streamsChanged(LocalInterest changed) {}
    };

    /**
     * Sends every node the current number of local subscriptions of this kind: {@code SubjectRouter#count}. For plain
     * subscriptions, only the first subscribe and the last unsubscribe are announced.
     */
    void announce(LocalInterest changed);

    /** Sends a message to the node's {@code SubjectRouter#deliver}. Returns false if the link can't accept it. */
    boolean send(String node, Delivery delivery);

    /** True if the link to the node is up. */
    boolean isUp(String node);

    /** This node's name. */
    default String node() {
        return "";
    }

    /** True if the link to any node is up. */
    default boolean isAnyUp() {
        return false;
    }

    /** False if so little is queued that every link has room. */
    default boolean isBusy() {
        return false;
    }

    /** False if consumers should pause deliveries to the node. */
    default boolean hasRoomForConsumers(String node) {
        return true;
    }

    /** Completes once the node has received everything sent to it so far; fails if the link closes first. */
    default CompletableFuture<?> heardBy(String node) {
        return CompletableFuture.failedFuture(
                new UnavailableException(UnavailableException.Reason.UNREACHABLE, "no link to " + node));
    }

    /**
     * Announces to nodes without a store whether streams currently capture this subject: {@code SubjectRouter#count}.
     */
    void streamsChanged(LocalInterest changed);

    /**
     * A message for another node's subscribers.
     *
     * @param to the subject that subscriptions must match; the message may carry another one
     * @param plain whether the node's plain subscriptions receive the message
     * @param queues the queue groups in which one member each receives the message
     * @param hops how often the message was forwarded because its intended queue members had unsubscribed
     * @param leaf the {@link Leaf#origin} that the message came from; empty for none
     */
    record Delivery(
            String account, String to, boolean plain, List<String> queues, int hops, Message message, String leaf) {
        /**
         * A pseudo queue group that addresses the node's streams. The space keeps clients from subscribing with this
         * name.
         */
        public static final String STREAMS = "its streams";

        /** A pseudo queue group that addresses the node's services. */
        private static final String SERVICES = "its services";

        /** A pseudo queue group that addresses the node's latency tracking. */
        private static final String LATENCY = "its latency tracking";

        /** With a hub's origin appended, a pseudo queue group that addresses the node's connection to that hub. */
        private static final String TO_HUB = "its connection to ";

        /** A pseudo queue group that marks a message from a hub of which the node gets no copy over its own connection. */
        public static final String ONLY_COPY = "its only copy";

        /** From this feature level on, each node connects to the hubs, and the two groups above are known. */
        public static final int SHARED_HUB_LEVEL = 8;

        public Delivery {
            queues = List.copyOf(queues);
        }

        /** A delivery of a message from one of the node's own clients. */
        public Delivery(String account, String to, boolean plain, List<String> queues, int hops, Message message) {
            this(account, to, plain, queues, hops, message, "");
        }

        /** A message for streams, relayed by a node without a store. */
        public static Delivery forStreams(String account, Message message) {
            return new Delivery(account, message.subject(), false, List.of(STREAMS), 0, message);
        }

        /** A request for a service, relayed by a node without a store. */
        public static Delivery forServices(String account, Message message) {
            return new Delivery(account, message.subject(), false, List.of(SERVICES), 0, message);
        }

        /** The measurement of a responder's node, for the node that sampled the request. */
        public static Delivery latencyReport(String account, Message report) {
            return new Delivery(account, report.subject(), false, List.of(LATENCY), 0, report);
        }

        /** A message for a hub and its queue groups, relayed by a node that isn't connected to it. */
        public static Delivery forHub(String origin, String account, String to, List<String> queues, Message message) {
            List<String> all = new ArrayList<>(queues);
            all.add(0, TO_HUB + origin);
            return new Delivery(account, to, false, all, 0, message);
        }

        /** The origin of the hub that the message is relayed to; empty for none. The hub's queue groups follow the first one. */
        public String hub() {
            return !queues.isEmpty() && queues.get(0).startsWith(TO_HUB)
                    ? queues.get(0).substring(TO_HUB.length())
                    : "";
        }

        public boolean isLatencyReport() {
            return !plain && queues.contains(LATENCY);
        }

        /** True for a consumer delivery, which carries the subject under which it was stored. */
        public boolean isOfConsumer() {
            return !message.subject().equals(to);
        }

        public boolean isForStreams() {
            return queues.contains(STREAMS);
        }

        /** True if the message is for streams or services instead of subscribers. */
        public boolean isForStore() {
            return isForStreams() || queues.contains(SERVICES);
        }
    }
}
