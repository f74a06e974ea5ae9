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
 * Sends a client to another node without failing its calls. No moment is safe for closing: a client writes until it has read the
 * end of the connection, and waits for its answers across the reconnect. So only the direction towards the client is closed, what it
 * still sends is carried out, and a {@link ReplyForwarder} brings the answers to where it turns up. Owned by the session's event loop.
 */
final class ClientDrain {
    /** How long kept answers wait: longer than the two seconds that clients pause before they try an address again. */
    static final Duration LONGEST = Duration.ofSeconds(3);

    /** How long requests and answers may still be on their way. */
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

    /** {@code done} is called when the session is closed and no answer is kept any more. */
    void begin(SessionOutput output, Runnable done) {
        takeOver(ClientDrain::awaitsAnswers);
        output.endWhenWritten(() -> ListenerConfig.closeOutput(session.channel()));
        look(done);
    }

    /** Other inboxes may be those of push consumers, which had better pause. */
    private static boolean awaitsAnswers(Subscription subscription) {
        return subscription.hasPulled()
                || subscription.subject().startsWith(INBOXES)
                        && subscription.subject().endsWith(".*");
    }

    /** The client has subscribed before it noticed the end: a request may follow. */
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

    /** Takes a message that has just missed the client's own subscription; false where it is no answer. Any thread. */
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
