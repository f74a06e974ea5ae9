package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.Interest;
import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.gateway.subject.interest.LeafInterest;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.gateway.subject.interest.Match;
import io.tidemark.gateway.subject.interest.Match.QueueGroup;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.MessageTrace;
import io.tidemark.gateway.subject.interest.Receiver;
import io.tidemark.gateway.subject.interest.RemoteInterest;
import io.tidemark.gateway.subject.interest.Subscription;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a message to the matched subscribers, local and remote: to every plain subscriber and to one member of each
 * queue group. Any thread.
 */
final class Deliveries {
    /** The maximum number of attempts to find a member of a queue group whose members are unsubscribing. */
    private static final int MAX_ATTEMPTS = 5;

    /** The maximum number of times a message is forwarded between nodes to find a member. */
    private static final int MAX_HOPS = 3;

    private final BiFunction<String, String, Match> lookUp;
    private final InterestTable interest;
    private final IntUnaryOperator random;
    private final Loss losses;

    /** Notified of a message that had known subscribers but wasn't delivered. */
    interface Loss {
        void add(String account, String subject, String cause);
    }

    /** {@code lookUp} computes a fresh match for an account and a subject. */
    Deliveries(BiFunction<String, String, Match> lookUp, InterestTable interest, IntUnaryOperator random, Loss losses) {
        this.losses = losses;
        this.lookUp = lookUp;
        this.interest = interest;
        this.random = random;
    }

    /**
     * A message to deliver.
     *
     * @param to the subject that was matched; the message may carry another one
     * @param queues the queue groups that receive the message; null for all
     * @param origin the publishing client; null if there is none
     * @param leaf the {@link Leaf#origin} that the message came from; empty for none
     * @param trace records where the message goes; null if it isn't traced
     * @param copyFrom the hub that sent this message, and a copy to each other connected node; null for none
     */
    record DeliveryRequest(
            String account,
            String to,
            Message message,
            @Nullable List<String> queues,
            @Nullable Receiver origin,
            String leaf,
            @Nullable MessageTrace trace,
            @Nullable SharedHub copyFrom) {
        DeliveryRequest(
                String account,
                String to,
                Message message,
                @Nullable List<String> queues,
                @Nullable Receiver origin,
                String leaf) {
            this(account, to, message, queues, origin, leaf, null, null);
        }

        private boolean isFor(QueueGroup queue) {
            return queues == null || queues.contains(queue.name);
        }
    }

    /**
     * Delivers to every plain subscriber and to one member of each selected queue group. Returns false if no subscriber
     * received the message.
     */
    boolean deliver(DeliveryRequest asked, Match match) {
        boolean delivered = false;
        for (Subscription subscription : match.plain) {
            delivered |= takes(subscription, asked);
        }
        // The queue groups to forward to, keyed by node name or leaf.
        Map<Object, List<String>> queues = match.queues.length == 0 ? Map.of() : new HashMap<>(0);
        for (QueueGroup queue : match.queues) {
            if (asked.isFor(queue) && !(match.hasPlainSubscribers() && forwardsReplies(queue, asked.to))) {
                Interest taker = asked.copyFrom == null
                        ? deliverToOne(asked, match, queue, List.of())
                        : deliverToQueue(asked, match, queue);
                delivered |= taker instanceof Subscription;
                if (taker instanceof RemoteInterest remote) {
                    add(queues, remote.node(), queue);
                } else if (taker instanceof LeafInterest behind) {
                    add(queues, behind.leaf(), queue);
                } else if (taker == null && isCutOff(queue)) {
                    noMember(asked, queue.name);
                }
            }
        }
        if (asked.queues != null
                && !asked.leaf.isEmpty()
                && !asked.queues.contains(ReplyForwarder.QUEUE)
                && !match.hasPlainSubscribers()) {
            offerToReplyForwarder(asked, match);
        }
        for (String node : match.plainNodes) {
            if (asked.copyFrom != null && !asked.copyFrom.forwardsTo(node)) {
                continue;
            }
            List<String> taken = taken(queues, node);
            if (send(node, asked, true, taken, 0)) {
                delivered = true;
            } else {
                losses.add(asked.account, asked.to, "the link to " + node + " is down or full");
                delivered |= offerElsewhere(asked, match, taken, node, 0);
            }
        }
        for (Leaf leaf : match.leafs) {
            delivered |= sendOrOffer(leaf, asked, match, taken(queues, leaf), 0);
        }
        return (!queues.isEmpty() && sendOrOffer(queues, asked, match, 0)) || delivered;
    }

    /** A hub that is a nats-server serves direct gets in a queue group of the same name. */
    private static boolean forwardsReplies(QueueGroup queue, String subject) {
        return queue.name.equals(ReplyForwarder.QUEUE) && !subject.startsWith("$JS.");
    }

    /** A copy that doesn't count dropped messages, for callers that retry. */
    Deliveries uncounted() {
        return new Deliveries(lookUp, interest, random, (account, subject, cause) -> {});
    }

    private boolean sendOrOffer(Map<Object, List<String>> byPlace, DeliveryRequest asked, Match match, int hops) {
        boolean delivered = false;
        for (Map.Entry<Object, List<String>> place : byPlace.entrySet()) {
            delivered |= sendOrOffer(place.getKey(), asked, match, place.getValue(), hops);
        }
        return delivered;
    }

    /** Sends the message to a node or leaf. If that fails, offers it to other members of the queue groups. */
    private boolean sendOrOffer(Object place, DeliveryRequest asked, Match match, List<String> queues, int hops) {
        return sendTo(place, asked, queues, hops) || offerElsewhere(asked, match, queues, place, hops);
    }

    private boolean sendTo(Object place, DeliveryRequest asked, List<String> queues, int hops) {
        return place instanceof Leaf leaf
                ? reaches(leaf, asked, queues)
                : hops <= MAX_HOPS && send((String) place, asked, false, queues, hops);
    }

    private boolean offerElsewhere(DeliveryRequest asked, Match match, List<String> queues, Object refusing, int hops) {
        boolean delivered = false;
        for (String name : queues) {
            QueueGroup queue = Objects.requireNonNull(match.queue(name));
            List<Object> refused = new ArrayList<>(List.of(refusing));
            Interest taker = deliverToOne(asked, match, queue, refused);
            while (taker != null
                    && !(taker instanceof Subscription)
                    && !sendTo(place(taker), asked, List.of(name), hops)) {
                refused.add(place(taker));
                taker = deliverToOne(asked, match, queue, refused);
            }
            if (taker == null) {
                noMember(asked, name);
            }
            delivered |= taker != null;
        }
        return delivered;
    }

    /** Whether the queue group has members on a node whose link is down. */
    private boolean isCutOff(QueueGroup queue) {
        return Arrays.stream(queue.members)
                .anyMatch(member -> member instanceof RemoteInterest remote
                        && !interest.links().isUp(remote.node()));
    }

    private void noMember(DeliveryRequest asked, String queue) {
        losses.add(asked.account, asked.to, "no member of queue group " + queue + " can be reached");
    }

    /** The destination of a member's messages: its node's name, its leaf, or the subscription itself. */
    private static Object place(Interest member) {
        return member instanceof RemoteInterest remote
                ? remote.node()
                : member instanceof LeafInterest behind ? behind.leaf() : member;
    }

    private static void add(Map<Object, List<String>> queues, Object place, QueueGroup queue) {
        queues.computeIfAbsent(place, missing -> new ArrayList<>(1)).add(queue.name);
    }

    private static List<String> taken(Map<Object, List<String>> queues, Object place) {
        List<String> taken = queues.isEmpty() ? null : queues.remove(place);
        return taken == null ? List.of() : taken;
    }

    private boolean send(String node, DeliveryRequest asked, boolean plain, List<String> taken, int hops) {
        Message message = asked.trace == null
                ? asked.message
                : asked.trace.onward(MessageTrace.Connection.ofNode(node), asked.message);
        SharedHub hub = plain && asked.copyFrom == null ? hub(asked.account, asked.leaf) : null;
        List<String> queues = hub != null && hub.isConnected(node)
                ? Stream.concat(taken.stream(), Stream.of(Delivery.ONLY_COPY)).toList()
                : taken;
        return interest.links()
                .send(node, new Delivery(asked.account, asked.to, plain, queues, hops, message, asked.leaf));
    }

    private @Nullable SharedHub hub(String account, String origin) {
        return origin.isEmpty() ? null : interest.account(account).hubs().get(origin);
    }

    private @Nullable Leaf ownConnection(String account, String origin) {
        SharedHub hub = hub(account, origin);
        return hub == null ? null : hub.own();
    }

    /** Sends a message of another node over this node's connection to a hub. */
    void relayToHub(Delivery delivery) {
        Leaf connection = ownConnection(delivery.account(), delivery.hub());
        if (connection == null) {
            losses.add(delivery.account(), delivery.to(), "the connection to the hub has closed");
        } else {
            connection.deliver(
                    delivery.to(),
                    delivery.message(),
                    delivery.queues().subList(1, delivery.queues().size()));
        }
    }

    /** For a message whose subscriber has left since the other server sent it. */
    private void offerToReplyForwarder(DeliveryRequest asked, Match match) {
        QueueGroup forwarders = match.queue(ReplyForwarder.QUEUE);
        if (forwarders != null && forwarders.here != null) {
            offer(asked, forwarders.here, List.of());
        }
    }

    /** Delivers a message from another node. {@code trace} is null if the message isn't traced. */
    void deliver(Delivery delivery, Match match, @Nullable MessageTrace trace, int senderLevel) {
        DeliveryRequest asked = new DeliveryRequest(
                delivery.account(),
                delivery.to(),
                delivery.message(),
                delivery.queues(),
                null,
                delivery.leaf(),
                trace,
                null);
        Map<Object, List<String>> onward = delivery.queues().isEmpty() ? Map.of() : new HashMap<>(0);
        for (String name : delivery.queues()) {
            if (name.equals(Delivery.ONLY_COPY)) {
                continue;
            }
            QueueGroup queue = match.queue(name);
            Interest taker = queue == null ? null : deliverToQueue(asked, match, queue);
            if (queue == null || taker == null) {
                noMember(asked, name);
            } else if (!(taker instanceof Subscription)) {
                add(onward, place(taker), queue);
            }
        }
        // The sender may not know yet that this node has connected to the hub, and gets its own copy.
        boolean isDuplicate = ownConnection(delivery.account(), delivery.leaf()) != null
                && !delivery.queues().contains(Delivery.ONLY_COPY);
        if (delivery.plain() && !isDuplicate) {
            if (match.plain.length == 0) {
                offerToReplyForwarder(asked, match);
            }
            for (Subscription subscription : match.plain) {
                takes(subscription, asked);
            }
            for (Leaf leaf : match.leafs) {
                // The sender has served the hubs, unless it is of an earlier release.
                if (!(leaf instanceof SharedHub hub) || senderLevel < Delivery.SHARED_HUB_LEVEL && hub.own() != null) {
                    sendOrOffer(leaf, asked, match, taken(onward, leaf), delivery.hops() + 1);
                }
            }
        }
        if (!onward.isEmpty()) {
            sendOrOffer(onward, asked, match, delivery.hops() + 1);
        }
    }

    /** Like {@link #deliverToOne}, but prefers local members, because the sending node chose this node for them. */
    private @Nullable Interest deliverToQueue(DeliveryRequest asked, Match match, QueueGroup queue) {
        Interest taker = queue.here == null ? null : offer(asked, queue.here, List.of());
        return taker == null ? deliverToOne(asked, match, queue, List.of()) : taker;
    }

    /**
     * Delivers the message to any member of the queue group that accepts it. Retries with a fresh match, because
     * members may unsubscribe concurrently.
     *
     * @param refused the nodes and leaf nodes whose members are skipped
     * @return the chosen member, or null if there is none; for a member on another node or a leaf node, the caller must
     *     still send the message
     */
    private @Nullable Interest deliverToOne(
            DeliveryRequest asked, Match match, QueueGroup queue, List<Object> refused) {
        QueueGroup group = queue;
        long generation = match.generation;
        for (int attempt = 0; group != null && attempt < MAX_ATTEMPTS; attempt++) {
            Interest taker = offer(asked, group, refused);
            if (taker != null) {
                return taker;
            }
            Match newer = lookUp.apply(asked.account, asked.to);
            group = newer.generation == generation ? null : newer.queue(queue.name);
            generation = newer.generation;
        }
        return null;
    }

    private @Nullable Interest offer(DeliveryRequest asked, QueueGroup queue, List<Object> refused) {
        int first = queue.members.length == 1 ? 0 : queue.memberAt(random.applyAsInt(queue.weight));
        for (int i = 0; i < queue.members.length; i++) {
            Interest member = queue.members[(first + i) % queue.members.length];
            if ((refused.isEmpty() || !refused.contains(place(member))) && takes(member, asked)) {
                return member;
            }
        }
        return queue.behindLeafs == null ? null : offer(asked, queue.behindLeafs, refused);
    }

    /** True if a local member accepted the message, or a remote member can be sent to. */
    private boolean takes(Interest member, DeliveryRequest asked) {
        if (member instanceof Subscription subscription) {
            return takes(subscription, asked);
        } else if (member instanceof RemoteInterest remote) {
            return interest.links().isUp(remote.node())
                    && (asked.leaf.isEmpty() || !Leaf.isSameCluster(asked.leaf, remote.leaf()));
        }
        return member instanceof LeafInterest behind
                && !Leaf.isSameCluster(behind.leaf().origin(), asked.leaf);
    }

    private static boolean reaches(Leaf leaf, DeliveryRequest asked, List<String> queues) {
        boolean isOtherNodesTurn =
                leaf instanceof SharedHub && asked.copyFrom != null && !asked.copyFrom.isPrimaryHere();
        if (isOtherNodesTurn || Leaf.isSameCluster(leaf.origin(), asked.leaf)) {
            return false;
        }
        Message message = asked.trace == null ? asked.message : asked.trace.onward(leaf.connection(), asked.message);
        return leaf.deliver(asked.to, message, queues);
    }

    private static boolean takes(Subscription subscription, DeliveryRequest asked) {
        Receiver receiver = subscription.receiver();
        if (receiver == asked.origin && !receiver.wantsEcho()) {
            return false;
        }
        // A consumer delivery carries the subject under which it was stored, so check both subjects.
        if (subscription.isFiltered()
                && !(receiver.maySee(subscription, asked.to)
                        && receiver.maySee(subscription, asked.message.subject()))) {
            return false;
        }
        if (asked.trace != null) {
            asked.trace.delivered(subscription);
            if (asked.trace.isOnly()) {
                return true;
            }
        }
        return receiver.deliver(subscription, asked.to, asked.message);
    }
}
