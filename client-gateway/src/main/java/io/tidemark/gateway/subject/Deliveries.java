package io.tidemark.gateway.subject;

import io.tidemark.gateway.subject.interest.Interest;
import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.gateway.subject.interest.LeafInterest;
import io.tidemark.gateway.subject.interest.Links;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Brings a message to the subscribers that were found, here and on other nodes: to one member of each queue group. Any thread. */
final class Deliveries {
    /** How often a message looks for a member of a queue group whose members leave. */
    private static final int MAX_ATTEMPTS = 5;

    /** How often it goes from node to node for that. */
    private static final int MAX_HOPS = 3;

    private final BiFunction<String, String, Match> lookUp;
    private final Supplier<Links> links;
    private final IntUnaryOperator random;
    private final Loss losses;

    /** Hears of a message that subscribers were known for and didn't get. */
    interface Loss {
        void add(String account, String subject, String cause);
    }

    /** {@code lookUp} finds anew who takes an account's subject. */
    Deliveries(BiFunction<String, String, Match> lookUp, Supplier<Links> links, IntUnaryOperator random, Loss losses) {
        this.losses = losses;
        this.lookUp = lookUp;
        this.links = links;
        this.random = random;
    }

    /**
     * A message that somebody should take.
     *
     * @param to the subject that was matched; the message may show another one
     * @param queues the queue groups that get it; null for all
     * @param origin whose message it is, null for nobody's
     * @param leaf the {@link Leaf#origin} that it came from; empty for none
     * @param trace hears where it goes; null where nobody asks
     */
    record Asked(
            String account,
            String to,
            Message message,
            @Nullable List<String> queues,
            @Nullable Receiver origin,
            String leaf,
            @Nullable MessageTrace trace) {
        Asked(
                String account,
                String to,
                Message message,
                @Nullable List<String> queues,
                @Nullable Receiver origin,
                String leaf) {
            this(account, to, message, queues, origin, leaf, null);
        }

        private boolean isFor(QueueGroup queue) {
            return queues == null || queues.contains(queue.name);
        }
    }

    /** Delivers to every plain subscriber and to one member of each queue group that is meant. False where nobody got it. */
    boolean deliver(Asked asked, Match match) {
        boolean delivered = false;
        for (Subscription subscription : match.plain) {
            delivered |= takes(subscription, asked);
        }
        // By the node's name, or the leaf.
        Map<Object, List<String>> queues = match.queues.length == 0 ? Map.of() : new HashMap<>(0);
        for (QueueGroup queue : match.queues) {
            if (asked.isFor(queue) && !(match.hasPlainSubscribers() && queue.name.equals(ReplyForwarder.QUEUE))) {
                Interest taker = deliverToOne(asked, match, queue, List.of());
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
        for (String node : match.plainNodes) {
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

    /** The same, for those who try again. */
    Deliveries uncounted() {
        return new Deliveries(lookUp, links, random, (account, subject, cause) -> {});
    }

    private boolean sendOrOffer(Map<Object, List<String>> byPlace, Asked asked, Match match, int hops) {
        boolean delivered = false;
        for (Map.Entry<Object, List<String>> place : byPlace.entrySet()) {
            delivered |= sendOrOffer(place.getKey(), asked, match, place.getValue(), hops);
        }
        return delivered;
    }

    /** Sends the message to a node or leaf; where that refuses, to other members of the queue groups. */
    private boolean sendOrOffer(Object place, Asked asked, Match match, List<String> queues, int hops) {
        return sendTo(place, asked, queues, hops) || offerElsewhere(asked, match, queues, place, hops);
    }

    private boolean sendTo(Object place, Asked asked, List<String> queues, int hops) {
        return place instanceof Leaf leaf
                ? reaches(leaf, asked, queues)
                : hops <= MAX_HOPS && send((String) place, asked, false, queues, hops);
    }

    private boolean offerElsewhere(Asked asked, Match match, List<String> queues, Object refusing, int hops) {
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

    /** Whether the queue group has members on a node that no link is up to. */
    private boolean isCutOff(QueueGroup queue) {
        return Arrays.stream(queue.members)
                .anyMatch(member ->
                        member instanceof RemoteInterest remote && !links.get().isUp(remote.node()));
    }

    private void noMember(Asked asked, String queue) {
        losses.add(asked.account, asked.to, "no member of queue group " + queue + " can be reached");
    }

    /** Where a member is sent its messages: the name of its node, its leaf, or the subscription itself. */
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

    private boolean send(String node, Asked asked, boolean plain, List<String> taken, int hops) {
        Message message = asked.trace == null
                ? asked.message
                : asked.trace.onward(MessageTrace.Connection.ofNode(node), asked.message);
        return links.get().send(node, new Delivery(asked.account, asked.to, plain, taken, hops, message, asked.leaf));
    }

    /** Delivers what another node sent; {@code trace} is null where nobody asks where it goes. */
    void deliver(Delivery delivery, Match match, @Nullable MessageTrace trace) {
        Asked asked = new Asked(
                delivery.account(), delivery.to(), delivery.message(), delivery.queues(), null, delivery.leaf(), trace);
        Map<Object, List<String>> onward = delivery.queues().isEmpty() ? Map.of() : new HashMap<>(0);
        for (String name : delivery.queues()) {
            QueueGroup queue = match.queue(name);
            Interest taker = queue == null ? null : deliverToQueue(asked, match, queue);
            if (queue == null || taker == null) {
                noMember(asked, name);
            } else if (!(taker instanceof Subscription)) {
                add(onward, place(taker), queue);
            }
        }
        if (delivery.plain()) {
            QueueGroup standIns = match.plain.length == 0 ? match.queue(ReplyForwarder.QUEUE) : null;
            if (standIns != null && standIns.here != null) {
                // The subscriber has left since the other node sent the message.
                offer(asked, standIns.here, List.of());
            }
            for (Subscription subscription : match.plain) {
                takes(subscription, asked);
            }
            for (Leaf leaf : match.leafs) {
                sendOrOffer(leaf, asked, match, taken(onward, leaf), delivery.hops() + 1);
            }
        }
        if (!onward.isEmpty()) {
            sendOrOffer(onward, asked, match, delivery.hops() + 1);
        }
    }

    /** As {@link #deliverToOne}, but members here come first: another node has chosen this one for them. */
    private @Nullable Interest deliverToQueue(Asked asked, Match match, QueueGroup queue) {
        Interest taker = queue.here == null ? null : offer(asked, queue.here, List.of());
        return taker == null ? deliverToOne(asked, match, queue, List.of()) : taker;
    }

    /**
     * Gives the message to one member of the queue group, any that takes it: members may go while it is on its way to them.
     *
     * @param refused the nodes and leafs whose members are passed over
     * @return who took it; another node's members, and those behind a leaf, still have to be sent it; null where there is nobody
     */
    private @Nullable Interest deliverToOne(Asked asked, Match match, QueueGroup queue, List<Object> refused) {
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

    private @Nullable Interest offer(Asked asked, QueueGroup queue, List<Object> refused) {
        int first = queue.members.length == 1 ? 0 : queue.memberAt(random.applyAsInt(queue.weight));
        for (int i = 0; i < queue.members.length; i++) {
            Interest member = queue.members[(first + i) % queue.members.length];
            if ((refused.isEmpty() || !refused.contains(place(member))) && takes(member, asked)) {
                return member;
            }
        }
        return queue.behindLeafs == null ? null : offer(asked, queue.behindLeafs, refused);
    }

    /** True where a member took it, or where it can be sent to one. */
    private boolean takes(Interest member, Asked asked) {
        if (member instanceof Subscription subscription) {
            return takes(subscription, asked);
        } else if (member instanceof RemoteInterest remote) {
            return links.get().isUp(remote.node()) && (asked.leaf.isEmpty() || !asked.leaf.equals(remote.leaf()));
        }
        return member instanceof LeafInterest behind && !behind.leaf().origin().equals(asked.leaf);
    }

    private static boolean reaches(Leaf leaf, Asked asked, List<String> queues) {
        if (leaf.origin().equals(asked.leaf)) {
            return false;
        }
        Message message = asked.trace == null ? asked.message : asked.trace.onward(leaf.connection(), asked.message);
        return leaf.deliver(asked.to, message, queues);
    }

    private static boolean takes(Subscription subscription, Asked asked) {
        Receiver receiver = subscription.receiver();
        if (receiver == asked.origin && !receiver.wantsEcho()) {
            return false;
        }
        // A consumer's message shows the subject that it was stored under.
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
