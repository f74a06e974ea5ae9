package io.tidemark.stream.leader.delivery;

import io.tidemark.raft.LargeBudget;
import io.tidemark.storage.View;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.command.StreamRequest.ReturnLease;
import io.tidemark.stream.command.StreamResponse.Leased;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.port.Outbox;
import io.tidemark.stream.state.GroupSplit;
import io.tidemark.stream.state.read.BlockSlice;
import io.tidemark.stream.state.read.MessageCursor;
import io.tidemark.stream.state.read.StreamReader;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A consumer that a follower serves during a short lease, from one view of its own replica (see {@code
 * ConsumerLeases}). It handles only the simple case of a pull that can be filled at once. Pulls that need waiting, a
 * status message or a search are left to the leader. One thread at a time; must be closed.
 */
public final class LeasedConsumer implements AutoCloseable {
    /**
     * How long a lease is used, counted from its offer. Other clients' pulls and consumer info requests wait that long.
     */
    public static final long SERVED_NANOS = 100_000_000L;

    /** The last messages come from the leader, because only the leader knows exactly how many are left. */
    public static final long LEFT_TO_LEADER = 1000;

    private static final int MIN_BATCH = 20;
    private static final int MAX_BATCH = 5000;

    /** After this many messages that don't match the filter, the leader's index finds the next match faster. */
    private static final int MAX_PASSED_OVER = 4096;

    /**
     * The clock is checked once per this many bytes read: reading may block on the disk, but checking for every message
     * is too costly.
     */
    private static final int BYTES_PER_LOOK = 16 << 10;

    private final int stream;
    private final Leased leased;
    private final Outbox outbox;
    private final BooleanSupplier isOver;
    private final SubjectFilter filter;
    private final ClientMessages client;

    private @Nullable View view;
    private @Nullable MessageCursor messages;
    private long delivered;
    private long last;
    private long bytesSinceLook;

    /** @param isOver whether the lease has expired */
    public LeasedConsumer(int stream, Leased leased, Outbox outbox, BooleanSupplier isOver) {
        this.isOver = isOver;
        this.stream = stream;
        this.leased = leased;
        this.outbox = outbox;
        filter = SubjectFilter.of(leased.config().filterSubjects());
        client = new ClientMessages(outbox, leased.account(), leased.streamName(), leased.config());
    }

    /** Whether a pull is simple enough for a leaseholder to serve. */
    public static boolean takes(PullSpec spec, ConsumerConfig config) {
        return spec.batch() >= MIN_BATCH
                && spec.batch() <= MAX_BATCH
                && spec.maxBytes() == 0
                && spec.expiresNanos() >= 0
                && WaitingPulls.refusal(spec, config).isEmpty();
    }

    /**
     * Takes ownership of the view. Nothing is served from a replica that still holds messages which the leader has
     * removed.
     */
    public void readFrom(View replica) {
        view = replica;
        StreamReader reader = new StreamReader(replica, stream);
        if (reader.gone() >= leased.gone()
                && !reader.awaitsRepair()
                && reader.pendingDeletes().isEmpty()
                && !GroupSplit.isDone(replica, stream)) {
            messages = reader.scan(SubjectFilter.ALL, leased.from());
        }
    }

    /**
     * Delivers as many of the pull's messages as possible. After a pull that wasn't filled completely, this must not be
     * called again.
     */
    public void serve(String reply, PullSpec spec) {
        MessageCursor cursor = messages;
        long goal = delivered + spec.batch();
        if (cursor == null
                || goal > leased.pending() - LEFT_TO_LEADER
                || !takes(spec, leased.config())
                || !outbox.staysHere(leased.account(), reply)) {
            return;
        }
        while (delivered < goal) {
            StoredMessage message = next(cursor);
            if (message == null || !deliver(reply, message)) {
                return;
            }
            delivered++;
            last = message.sequence();
            deliverRun(reply, cursor, goal - delivered);
        }
    }

    /** Delivers the messages in the current block that follow the one just sent. */
    private void deliverRun(String reply, MessageCursor cursor, long maxMessages) {
        BlockSlice following = filter.isAll() && client.takesRuns() ? cursor.following() : null;
        BlockSlice stretch = following == null ? null : following.atMost(Math.min(maxMessages, leased.last() - last));
        if (stretch == null) {
            return;
        }
        DeliveryRun run = client.deliver(
                reply, stretch, leased.consumerSequence() + delivered, leased.pending() - delivered, Long.MAX_VALUE);
        for (int i = 0; i < run.taken(); i++) {
            cursor.next();
        }
        delivered += run.taken();
        last += run.taken();
        bytesSinceLook += run.takenBytes();
    }

    private @Nullable StoredMessage next(MessageCursor cursor) {
        for (int passedOver = 0; passedOver < MAX_PASSED_OVER && cursor.next(); passedOver++) {
            StoredMessage message = cursor.message();
            // The leader delivers large messages, because they may have to wait for memory.
            if (message.sequence() > leased.last()
                    || message.payload().size() > LargeBudget.LARGE_BYTES
                    || isLate(message)) {
                return null;
            }
            if (filter.isAll() || filter.matches(message.subject())) {
                return message;
            }
        }
        return null;
    }

    private boolean isLate(StoredMessage read) {
        bytesSinceLook +=
                read.subject().length() + read.headers().size() + read.payload().size();
        if (bytesSinceLook < BYTES_PER_LOOK) {
            return false;
        }
        bytesSinceLook = 0;
        return isOver.getAsBoolean();
    }

    private boolean deliver(String reply, StoredMessage message) {
        long number = delivered + 1;
        return client.deliver(
                reply,
                message,
                client.ackReply(message, 1, leased.consumerSequence() + number, leased.pending() - number));
    }

    /** How many messages were delivered under this lease. */
    public long delivered() {
        return delivered;
    }

    /** The request that returns the lease and tells the leader where to resume. */
    public ReturnLease returnLease() {
        return new ReturnLease(stream, leased.config().name(), leased.lease(), delivered, last);
    }

    @Override
    public void close() {
        if (messages != null) {
            messages.close();
        }
        if (view != null) {
            view.close();
        }
    }
}
