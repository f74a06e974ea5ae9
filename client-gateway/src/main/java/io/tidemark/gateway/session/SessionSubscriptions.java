package io.tidemark.gateway.session;

import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.subject.ReplyForwarder;
import io.tidemark.gateway.subject.interest.Receiver;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.gateway.wire.ClientOp;
import io.tidemark.stream.model.subject.Subject;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** One client's subscriptions; handles SUB and UNSUB. Owned by the session's event loop, except for {@link #all}. */
final class SessionSubscriptions {

    private final Map<String, Subscription> bySid = new ConcurrentHashMap<>(2);
    private final Receiver receiver;
    private final ClientState client;
    private final ProtocolWriter writer;
    private final SessionSetup setup;
    private final GatewayLoop loop;
    /** The lock that guards each subscription's delivery count and closed state. */
    private final Object deliveries;

    SessionSubscriptions(
            Receiver receiver,
            ClientState client,
            ProtocolWriter writer,
            SessionSetup setup,
            GatewayLoop loop,
            Object deliveries) {
        this.receiver = receiver;
        this.client = client;
        this.writer = writer;
        this.setup = setup;
        this.loop = loop;
        this.deliveries = deliveries;
    }

    /** A live view of the subscriptions. Any thread. */
    Collection<Subscription> all() {
        return bySid.values();
    }

    void subscribe(ClientOp.Subscribe wanted) {
        String subject = wanted.subject();
        String queue = wanted.queue();
        SubjectPermissions rules = client.subscribing();
        if (queue.equals(ReplyForwarder.QUEUE) || !rules.permitsSubscription(subject, queue)) {
            writer.error(
                    violation(subject, queue),
                    "Subscription Violation - Subject " + ProtocolWriter.quoted(subject)
                            + (queue.isEmpty() ? "" : ", Queue: " + ProtocolWriter.quoted(queue)) + ", SID "
                            + wanted.sid());
            return;
        }
        int maxTokens = setup.limits().maxSubjectTokens();
        if (maxTokens > 0 && subject.chars().filter(c -> c == '.').count() >= maxTokens) {
            writer.error(
                    violation(subject, "") + ", too many tokens",
                    "Subscription Violation Too Many Tokens - Subject " + ProtocolWriter.quoted(subject) + ", SID "
                            + wanted.sid());
            return;
        }
        if (!client.maySubscribeMore(bySid.size())) {
            writer.error("maximum subscriptions exceeded");
            return;
        }
        Subscription former = bySid.get(wanted.sid());
        if (former != null && former.isOver()) {
            forget(former);
            former = null;
        }
        if (former == null) {
            if (!Subject.isValid(subject)) {
                writer.error("Invalid Subject");
                return;
            }
            boolean filtered = rules.mustFilter(subject, queue);
            Subscription subscription = new Subscription(receiver, subject, queue, wanted.sid(), filtered);
            bySid.put(wanted.sid(), subscription);

            setup.router().subscribe(client.routes().account(), subscription);
        }
        writer.ok();
    }

    private static String violation(String subject, String queue) {
        return "Permissions Violation for Subscription to " + ProtocolWriter.quoted(subject)
                + (queue.isEmpty() ? "" : " using queue " + ProtocolWriter.quoted(queue));
    }

    void unsubscribe(ClientOp.Unsubscribe wanted) {
        Subscription subscription = bySid.get(wanted.sid());
        if (subscription != null) {
            boolean over;
            synchronized (deliveries) {
                over = subscription.endAfter(wanted.max());
            }
            if (over) {
                forget(subscription);
            }
        }
        writer.ok();
    }

    /** Removes a closed subscription from the account's interest. */
    void forget(Subscription subscription) {
        if (bySid.remove(subscription.sidText(), subscription)) {

            setup.router().unsubscribe(client.routes().account(), subscription);
        }
    }

    /** Stops further deliveries. Messages already in the output still reach the client. */
    private void end(Subscription subscription) {
        synchronized (deliveries) {
            subscription.end();
        }
    }

    /** Checks all subscriptions against changed permissions and removes those that are no longer allowed. */
    void checkAll() {
        SubjectPermissions rules = client.subscribing();
        for (Subscription subscription : List.copyOf(bySid.values())) {
            String queue = subscription.queue();
            if (rules.permitsSubscription(subscription.subject(), queue)) {
                subscription.filtered(rules.mustFilter(subscription.subject(), queue));
            } else {
                end(subscription);
                forget(subscription);
                writer.error(violation(subscription.subject(), queue) + " (sid "
                        + ProtocolWriter.quoted(subscription.sidText()) + ")");
            }
        }
    }

    /** Closes all subscriptions and queues their removal from the account's interest. */
    void drop() {
        if (!bySid.isEmpty()) {
            List<Subscription> gone = List.copyOf(bySid.values());
            gone.forEach(this::end);
            loop.subscriptionCleanup().add(client.routes().account(), gone);

            bySid.clear();
        }
    }
}
