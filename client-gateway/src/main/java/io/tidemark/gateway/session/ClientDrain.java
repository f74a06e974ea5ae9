package io.tidemark.gateway.session;

import io.tidemark.gateway.listener.ListenerConfig;
import io.tidemark.gateway.session.info.CloseReason;
import io.tidemark.gateway.session.loop.GatewayLoop;
import io.tidemark.gateway.session.loop.SessionOutput;
import io.tidemark.gateway.subject.ReplyForwarder;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.Subscription;
import java.time.Duration;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a client to another node without failing its requests. No moment is safe for a full close: a client keeps
 * writing until it reads EOF, and waits for its replies across the reconnect. So only the output is closed, the
 * client's remaining operations are still executed, and a {@link ReplyForwarder} forwards the replies to the node at
 * which the client reconnects. Owned by the session's event loop.
 */
final class ClientDrain {
    /**
     * How long buffered replies are kept: longer than the two seconds that clients wait before they retry an address.
     */
    static final Duration LONGEST = Duration.ofSeconds(3);

    /** How long requests and replies may still be in flight. */
    private static final Duration SHORTEST = Duration.ofSeconds(1);

    private static final Duration LOOK_EVERY = Duration.ofMillis(20);
    private static final String INBOXES = "_INBOX";
    private static final Logger LOG = LoggerFactory.getLogger(ClientSession.class);

    private final ClientSession session;
    private final GatewayLoop loop;
    private final ReplyForwarder replyForwarder;
    private final long beganAtNanos;

    ClientDrain(ClientSession session, GatewayLoop loop, ReplyForwarder replyForwarder) {
        this.session = session;
        this.loop = loop;
        this.replyForwarder = replyForwarder;
        beganAtNanos = loop.nanoTime();
    }

    /** Starts the drain. {@code done} is called when the session is closed and no reply is buffered any more. */
    void begin(SessionOutput output, Runnable done) {
        takeOver(ClientDrain::awaitsAnswers);
        output.endWhenWritten(() -> ListenerConfig.closeOutput(session.channel()));
        look(done);
    }

    /** True for pull and request inboxes. Other inboxes may belong to push consumers, which should pause instead. */
    private static boolean awaitsAnswers(Subscription subscription) {
        return subscription.hasPulled()
                || subscription.subject().startsWith(INBOXES)
                        && subscription.subject().endsWith(".*");
    }

    /** Takes over an inbox that the client subscribed to before it noticed the close, since a request may follow. */
    void subscribed() {
        takeOver(subscription -> subscription.subject().startsWith(INBOXES));
    }

    private void takeOver(Predicate<Subscription> isInbox) {
        for (Subscription subscription : session.subscriptions().all()) {
            if (subscription.queue().isEmpty() && isInbox.test(subscription)) {
                replyForwarder.listen(subscription.subject());
            }
        }
        session.subscriptions().drop();
    }

    /**
     * Takes a message that arrived just after the client's own subscription was removed. Returns false if the message
     * is not a reply. Any thread.
     */
    boolean keep(Subscription subscription, String to, Message message) {
        return replyForwarder.deliver(subscription, to, message);
    }

    private void look(Runnable done) {
        Duration timeout = replyForwarder.forward() ? SHORTEST : LONGEST;
        boolean mayComeMore = replyForwarder.isListening() || !session.isClosed();
        if (mayComeMore && loop.nanoTime() - beganAtNanos < timeout.toNanos()) {
            loop.schedule(() -> look(done), LOOK_EVERY.toNanos());
            return;
        }
        session.close(CloseReason.SERVER_SHUTDOWN);
        int lost = replyForwarder.close();
        if (lost > 0) {
            LOG.warn("{} - Client hasn't come to another node in time dropped_answers={}", session, lost);
        }
        done.run();
    }
}
