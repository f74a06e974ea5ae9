package io.tidemark.gateway.subject.interest;

import io.tidemark.raft.UnavailableException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The way to the other nodes' subscribers; the route implements it. What one thread announces and sends arrives in order. */
public interface Links {
    /** Where there are no other nodes. */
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
     * Tells every node how many subscriptions of this kind there are here now: {@code SubjectRouter#count}. Of plain ones
     * only the first and the last are announced.
     */
    void announce(LocalInterest changed);

    /** Sends a message to the node's {@code SubjectRouter#deliver}; false where the link can't take it. */
    boolean send(String node, Delivery delivery);

    /** True where the node can be sent to. */
    boolean isUp(String node);

    /** True where some node can be sent to. */
    default boolean isAnyUp() {
        return false;
    }

    /** False where so little waits in the links that all of them have room. */
    default boolean isBusy() {
        return false;
    }

    /** False where consumers should deliver nothing to the node for now. */
    default boolean hasRoomForConsumers(String node) {
        return true;
    }

    /** Completes once the node has taken all that was sent to it so far; fails where its link ends first. */
    default CompletableFuture<?> heardBy(String node) {
        return CompletableFuture.failedFuture(
                new UnavailableException(UnavailableException.Reason.UNREACHABLE, "no link to " + node));
    }

    /** Tells nodes without a store whether streams take this subject here now: {@code SubjectRouter#count}. */
    void streamsChanged(LocalInterest changed);

    /**
     * A message for another node's subscribers.
     *
     * @param to what the subscriptions must match; the message may show another subject
     * @param plain for its plain subscriptions
     * @param queues for one member each of these queue groups
     * @param hops how often a node passed it on, because the members that it was meant for had gone
     * @param leaf the {@link Leaf#origin} that it came from; empty for none
     */
    record Delivery(
            String account, String to, boolean plain, List<String> queues, int hops, Message message, String leaf) {
        /** In the place of a queue group, for the node's streams; nobody can subscribe with such a name. */
        public static final String STREAMS = "its streams";

        /** Likewise, for the node's services. */
        private static final String SERVICES = "its services";

        public Delivery {
            queues = List.copyOf(queues);
        }

        /** A delivery of a message from one of the node's own clients. */
        public Delivery(String account, String to, boolean plain, List<String> queues, int hops, Message message) {
            this(account, to, plain, queues, hops, message, "");
        }

        /** A message that a client of a node without a store has for streams. */
        public static Delivery forStreams(String account, Message message) {
            return new Delivery(account, message.subject(), false, List.of(STREAMS), 0, message);
        }

        /** A request that a client of a node without a store has for a service. */
        public static Delivery forServices(String account, Message message) {
            return new Delivery(account, message.subject(), false, List.of(SERVICES), 0, message);
        }

        /** A consumer's message shows the subject that it was stored under. */
        public boolean isOfConsumer() {
            return !message.subject().equals(to);
        }

        public boolean isForStreams() {
            return queues.contains(STREAMS);
        }

        /** True where no subscribers get it. */
        public boolean isForStore() {
            return isForStreams() || queues.contains(SERVICES);
        }
    }
}
