package io.tidemark.stream.leader.delivery;

import io.tidemark.storage.View;
import io.tidemark.stream.command.StreamRequest.GiveBack;
import io.tidemark.stream.command.StreamRequest.PullSpec;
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
 * A consumer that a follower serves for a moment, from one view of its own replica ({@code ConsumerLeases}). It does the plain case alone:
 * a pull that gets its messages at once. Whatever has to wait, to end with a status or to search is left to the leader. One thread
 * at a time; close it.
 */
public final class LeasedConsumer implements AutoCloseable {
    /** How long a loan is used, from when it was offered. Others' pulls, and questions about the consumer, wait that long. */
    public static final long SERVED_NANOS = 100_000_000L;

    /** The last messages come from the leader, who alone knows exactly how many are left. */
    public static final long LEFT_TO_LEADER = 1000;

    private static final int MIN_BATCH = 20;
    private static final int MAX_BATCH = 5000;

    /** Behind so many messages that don't pass the filter, the leader's index finds the next one sooner. */
    private static final int MAX_PASSED_OVER = 4096;

    /** The clock is read whenever so many bytes have been: reading may wait for the disk, and asking for each message costs. */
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

    /** @param isOver whether the loan's time has passed */
    public LeasedConsumer(int stream, Leased leased, Outbox outbox, BooleanSupplier isOver) {
        this.isOver = isOver;
        this.stream = stream;
        this.leased = leased;
        this.outbox = outbox;
        filter = SubjectFilter.of(leased.config().filterSubjects());
        client = new ClientMessages(outbox, leased.account(), leased.streamName(), leased.config());
    }

    /** Whether a pull is one of the plain ones. */
    public static boolean takes(PullSpec spec, ConsumerConfig config) {
        return spec.batch() >= MIN_BATCH
                && spec.batch() <= MAX_BATCH
                && spec.maxBytes() == 0
                && spec.expiresNanos() >= 0
                && WaitingPulls.refusal(spec, config).isEmpty();
    }

    /** Takes the view over. Nothing is served from a replica that holds messages which the leader has removed. */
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

    /** Gives the pull as many messages as it can. Where that isn't all, it must not be asked again. */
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

    /** Gives out the messages that are at hand behind the one that has just left. */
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
            if (message.sequence() > leased.last() || isLate(message)) {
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

    /** How many messages it has given out. */
    public long delivered() {
        return delivered;
    }

    /** What tells the leader where to go on. */
    public GiveBack giveBack() {
        return new GiveBack(stream, leased.config().name(), leased.lease(), delivered, last);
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
