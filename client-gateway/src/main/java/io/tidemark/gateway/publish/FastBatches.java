package io.tidemark.gateway.publish;

import io.tidemark.gateway.subject.FastBatchReply;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Fast batch publishing with flow control. Publishers number their messages in the reply subject and receive only
 * periodic acks, which report the progress and the number of messages until the next ack. Messages are stored
 * individually, like any others. A batch belongs to one connection, so its state is owned by that connection's event
 * loop.
 *
 * <p>The reply subject: {@code <inbox>.<batch id>.<flow>.<ok|fail>.<sequence>.<operation>.$FI}.
 */
final class FastBatches {

    private static final int MAX_ID_LENGTH = 64;
    private static final int MAX_BATCHES = 1000;
    private static final long MAX_INTERVAL = 500;
    private static final long DEFAULT_INTERVAL = 10;
    private static final long IDLE_NANOS = 10_000_000_000L;

    private final PubAcks acks;
    private final Map<Key, Batch> open = new HashMap<>();

    FastBatches(PubAcks acks) {
        this.acks = acks;
    }

    private record Key(int stream, String id) {}

    private enum Operation {
        START,
        APPEND,
        COMMIT,
        /** Commits the batch without storing this message. */
        END,
        PING
    }

    /** A parsed reply subject. */
    private record Step(String id, long flow, boolean failsOnGap, long sequence, Operation operation) {}

    /** The state of one publisher's batch. */
    private static final class Batch {
        private final FrameChains.Chain chain = new FrameChains.Chain();
        /** The batch sequence of the message whose rejection failed the batch. */
        private long failedAt = Long.MAX_VALUE;

        private final long maxInterval;
        private long interval;
        private long expected = 1;
        private long acknowledged;
        private long inFlight;
        private long lastStored;
        private long usedAtNanos;
        /** The subject for the final ack; null while the batch is open. */
        private @Nullable String endReply;

        private long count;

        private Batch(long maxInterval, long interval) {
            this.maxInterval = maxInterval;
            this.interval = interval;
        }

        /** Cuts the batch off before this message, regardless of later messages. */
        private void fail(String reply, long sequence) {
            failedAt = sequence;
            endReply = reply;
            count = sequence - 1;
        }

        private void end(String reply, long messages) {
            if (endReply == null) {
                endReply = reply;
                count = messages;
            }
        }
    }

    /** Whether the reply subject belongs to a fast batch. */
    static boolean isOne(String reply) {
        return FastBatchReply.isOne(reply);
    }

    /** Registers a published message. Returns false if it must not be stored. */
    boolean take(StreamTarget stream, RouteCache account, String reply, long nowNanos) {
        Step step = parse(reply);
        if (!stream.allowsBatches()) {
            return refuse(stream, account, reply, JetStreamApiError.FAST_BATCH_DISABLED);
        }
        if (step == null) {
            return refuse(stream, account, reply, JetStreamApiError.FAST_BATCH_PATTERN_INVALID);
        }
        if (step.id.length() > MAX_ID_LENGTH) {
            return refuse(stream, account, reply, JetStreamApiError.FAST_BATCH_ID_INVALID);
        }
        Key key = new Key(stream.number(), step.id);
        Batch batch = open.get(key);
        if (batch == null && begins(step)) {
            open.values().removeIf(each -> each.inFlight == 0 && nowNanos - each.usedAtNanos > IDLE_NANOS);
            if (open.size() >= MAX_BATCHES) {
                return refuse(stream, account, reply, JetStreamApiError.FAST_BATCHES_IN_FLIGHT);
            }
            batch = begin(key, step);
        }
        if (batch == null || batch.endReply != null) {
            return refuse(stream, account, reply, JetStreamApiError.FAST_BATCH_UNKNOWN);
        }
        batch.usedAtNanos = nowNanos;
        return go(stream, account, key, batch, step, reply);
    }

    private boolean refuse(StreamTarget stream, RouteCache account, String reply, JetStreamApiError error) {
        acks.refused(account, reply, stream.name(), error.rejected());
        return false;
    }

    private static boolean begins(Step step) {
        return step.sequence == 1 && (step.operation == Operation.START || step.operation == Operation.COMMIT);
    }

    private Batch begin(Key key, Step step) {
        long flow = step.flow < 1 ? DEFAULT_INTERVAL : Math.min(step.flow, MAX_INTERVAL);
        boolean isAlone = open.keySet().stream().noneMatch(other -> other.stream == key.stream);
        Batch batch = new Batch(flow, isAlone ? flow : 1);
        open.put(key, batch);
        return batch;
    }

    private boolean go(StreamTarget stream, RouteCache account, Key key, Batch batch, Step step, String reply) {
        if (step.operation == Operation.PING) {
            ping(stream, account, key, batch, step, reply);

            return false;
        }
        if (step.sequence != batch.expected) {
            acks.gap(account, reply, batch.expected, step.sequence);
            if (step.failsOnGap || step.sequence < batch.expected) {
                batch.end(reply, batch.expected - 1);
                finish(stream.name(), account, key, batch);
                return false;
            }
        }
        batch.expected = step.sequence + 1;
        if (step.operation == Operation.END) {
            batch.end(reply, step.sequence - 1);
            finish(stream.name(), account, key, batch);
            return false;
        }
        if (step.operation == Operation.COMMIT) {
            batch.end(reply, step.sequence);
        }
        batch.inFlight++;
        return true;
    }

    /** A ping carries the sequence of the last message that was sent, so it reveals a gap at the end. */
    private void ping(StreamTarget stream, RouteCache account, Key key, Batch batch, Step step, String reply) {
        if (step.sequence >= batch.expected) {
            acks.gap(account, reply, batch.expected, step.sequence + 1);
            if (step.failsOnGap) {
                batch.end(reply, batch.expected - 1);
                finish(stream.name(), account, key, batch);
                return;
            }
            batch.expected = step.sequence + 1;
        }
        acks.flow(account, reply, batch.acknowledged, batch.interval);
    }

    /** The chain of a registered message; null if its batch continues after a rejection. */
    FrameChains.@Nullable Chain chain(StreamTarget stream, String reply) {
        Step step = parse(reply);
        Batch batch = step == null || !step.failsOnGap ? null : open.get(new Key(stream.number(), step.id));
        return batch == null ? null : batch.chain;
    }

    /** Forgets the batch, because it is unknown whether this message was stored. */
    void abandon(StreamTarget stream, String reply) {
        Step step = parse(reply);
        if (step != null) {
            open.remove(new Key(stream.number(), step.id));
        }
    }

    /**
     * Handles a message's outcome: {@code sequence} is its stream sequence, or {@code refusal} is why it wasn't stored.
     */
    void answered(RouteCache account, String reply, StreamTarget stream, long sequence, @Nullable Rejected refusal) {
        Step step = parse(reply);
        Key key = new Key(stream.number(), step == null ? "" : step.id);
        Batch batch = open.get(key);
        if (step == null || batch == null) {
            return;
        }
        batch.inFlight--;
        if (refusal != null && refusal.error() == JetStreamApiError.MESSAGE_TOO_LARGE && step.sequence == 1) {
            acks.refused(account, reply, stream.name(), refusal);
            open.remove(key);
            return;
        }
        if (step.operation == Operation.START) {
            acks.flow(account, reply, 0, batch.interval);
        }
        if (refusal == null) {
            batch.lastStored = Math.max(batch.lastStored, sequence);
        } else if (step.failsOnGap && step.sequence == 1) {
            acks.refused(account, reply, stream.name(), refusal);
            open.remove(key);
            return;
        } else if (step.sequence < batch.failedAt) {
            acks.failed(account, reply, step.sequence, refusal);
            if (step.failsOnGap || step.operation == Operation.COMMIT) {
                batch.fail(reply, step.sequence);
            }
        }
        long behind = step.sequence - batch.acknowledged;
        if (behind >= batch.interval && refusal == null && step.operation != Operation.COMMIT) {
            batch.acknowledged += behind / batch.interval * batch.interval;
            batch.interval = Math.min(batch.maxInterval, batch.interval * 2);
            acks.flow(account, reply, batch.acknowledged, batch.interval);
        }
        finish(stream.name(), account, key, batch);
    }

    /** Sends the final ack once the batch is complete and no message is in flight. */
    private void finish(String stream, RouteCache account, Key key, Batch batch) {
        String reply = batch.endReply;
        if (reply != null && batch.inFlight == 0) {
            open.remove(key);
            acks.committed(account, reply, stream, batch.lastStored, key.id, (int) batch.count);
        }
    }

    /** Null if the subject is malformed. */
    private static @Nullable Step parse(String reply) {
        String[] tokens = reply.split("\\.", -1);
        int last = tokens.length - 1;
        if (last < 6) {
            return null;
        }
        int operation = (int) number(tokens[last - 1], -1);
        long sequence = number(tokens[last - 2], 0);
        String gap = tokens[last - 3];
        boolean isKnown = (gap.equals("ok") || gap.equals("fail"))
                && operation >= 0
                && operation < Operation.values().length
                && sequence > 0;
        if (!isKnown) {
            return null;
        }
        Operation of = Operation.values()[operation];
        boolean isFirst = sequence == 1;
        boolean fits = switch (of) {
            case START -> isFirst;
            case APPEND, END -> !isFirst;
            case COMMIT, PING -> true;
        };
        return fits
                ? new Step(
                        tokens[last - 5], number(tokens[last - 4], DEFAULT_INTERVAL), gap.equals("fail"), sequence, of)
                : null;
    }

    private static long number(String text, long otherwise) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }
}
