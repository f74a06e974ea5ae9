package io.tidemark.stream.leader.delivery;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamRequest.PriorityFields;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.model.GoDuration;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfig.Priority;
import io.tidemark.stream.model.config.ConsumerConfig.PriorityPolicy;
import io.tidemark.stream.port.Outbox;
import java.util.ArrayDeque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The waiting pull requests of one consumer, served round-robin. This class sends their status messages, and never
 * ahead of the messages that are reserved for the same request.
 */
public final class WaitingPulls {
    private final Outbox outbox;
    private final String account;
    private final ArrayDeque<PullRequest> waiting = new ArrayDeque<>();
    /** Requests that are filled or timed out, but still have reserved messages to be sent. */
    private final ArrayDeque<PullRequest> ending = new ArrayDeque<>();

    /** Only under the policy {@code PINNED_CLIENT}. */
    public final PinnedClient pinned = new PinnedClient();

    private ConsumerConfig config;
    private long nextDeadlineNanos = Long.MAX_VALUE;

    public WaitingPulls(Outbox outbox, String account, ConsumerConfig config) {
        this.outbox = outbox;
        this.account = account;
        this.config = config;
    }

    public void configure(ConsumerConfig newConfig) {
        config = newConfig;
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    /**
     * Queues a request, or rejects it at once with a status. Returns true if it was queued.
     *
     * @param available messages that could be delivered
     * @param ackPending messages that wait for an ack
     */
    public boolean add(String reply, PullSpec spec, long available, long ackPending, long nowNanos) {
        String refusal = refusal(spec, config);
        if (!refusal.isEmpty()) {
            send(reply, StatusHeaders.plain(refusal));
            return false;
        }
        if (spec.expiresNanos() < 0) {
            send(reply, StatusHeaders.withPending(StatusHeaders.REQUEST_TIMEOUT, spec.batch(), spec.maxBytes()));
            return false;
        }
        if (config.priority().policy() == PriorityPolicy.PINNED_CLIENT) {
            String id = spec.claim().pinId();
            if (pinned.is(id)) {
                pinned.used(nowNanos, config.priority().timeoutNanos());
            } else if (!pinned.isFree() && !id.isEmpty()) {
                send(reply, StatusHeaders.plain(StatusHeaders.PIN_MISMATCH));
                return false;
            }
        }
        boolean isServed =
                available > 0 && isEligible(spec.claim(), spec.claim().pinId(), available, ackPending);
        if (spec.noWait() && !isServed && spec.expiresNanos() == 0) {
            send(reply, StatusHeaders.plain(StatusHeaders.NO_MESSAGES));
            return false;
        }
        if (spec.noWait() && available > 0 && available < wantedMessages()) {
            send(reply, StatusHeaders.plain(StatusHeaders.REQUESTS_PENDING));
            return false;
        }
        if (waiting.size() >= config.pull().maxWaiting() && config.pull().maxWaiting() > 0) {
            dropUninterested();
        }
        if (waiting.size() >= config.pull().maxWaiting() && config.pull().maxWaiting() > 0) {
            // nats-server sends no status if the client will notice from the missing heartbeats.
            if (spec.idleHeartbeatNanos() == 0) {
                send(reply, StatusHeaders.plain(StatusHeaders.MAX_WAITING));
            }
            return false;
        }
        PullRequest request = new PullRequest(reply, spec, nowNanos);
        waiting.addLast(request);
        nextDeadlineNanos = Math.min(nextDeadlineNanos, request.nextDeadlineNanos());
        return true;
    }

    /** The status with which a consumer with this config rejects the request; empty if it is accepted. */
    static String refusal(PullSpec spec, ConsumerConfig config) {
        ConsumerConfig.PullLimits limits = config.pull();
        if (config.isPush()) {
            return StatusHeaders.PUSH_BASED;
        }
        if (!spec.malformed().isEmpty()) {
            return StatusHeaders.BAD_REQUEST + spec.malformed();
        }
        if (spec.idleHeartbeatNanos() > 0 && spec.idleHeartbeatNanos() > spec.expiresNanos() / 2) {
            return StatusHeaders.BAD_REQUEST + StatusHeaders.HEARTBEAT_TOO_LARGE;
        }
        if (spec.claim().priority() < 0 || spec.claim().priority() > 9) {
            return StatusHeaders.BAD_REQUEST + StatusHeaders.PRIORITY_RANGE;
        }
        if (limits.maxBatch() > 0 && spec.batch() > limits.maxBatch()) {
            return StatusHeaders.MAX_BATCH + limits.maxBatch();
        }
        if (limits.maxExpiresNanos() > 0 && spec.expiresNanos() > limits.maxExpiresNanos()) {
            return StatusHeaders.MAX_EXPIRES + GoDuration.format(limits.maxExpiresNanos());
        }
        if (limits.maxBytes() > 0 && spec.maxBytes() > limits.maxBytes()) {
            return StatusHeaders.MAX_BYTES + limits.maxBytes();
        }
        return refusal(spec.claim(), config.priority());
    }

    private static String refusal(PriorityFields claim, Priority priority) {
        if (claim.hasMinimums() && priority.policy() != PriorityPolicy.OVERFLOW) {
            return StatusHeaders.BAD_REQUEST + StatusHeaders.NOT_OVERFLOW;
        }
        if (!claim.pinId().isEmpty() && priority.policy() != PriorityPolicy.PINNED_CLIENT) {
            return StatusHeaders.BAD_REQUEST + StatusHeaders.NOT_PINNED;
        }
        if (priority.policy() == PriorityPolicy.NONE || claim.isPlain()) {
            return "";
        }
        if (claim.group().isEmpty()) {
            return StatusHeaders.BAD_REQUEST + StatusHeaders.GROUP_MISSING;
        }
        return priority.groups().contains(claim.group()) ? "" : StatusHeaders.BAD_REQUEST + StatusHeaders.GROUP_INVALID;
    }

    /** Whether the consumer's priority policy allows a message for a request with this claim. */
    private boolean isEligible(PriorityFields claim, String pinId, long pending, long ackPending) {
        return switch (config.priority().policy()) {
            case NONE, PRIORITIZED -> true;
            case OVERFLOW -> claim.isMet(pending, ackPending);
            case PINNED_CLIENT -> pinned.isFree() ? pinId.isEmpty() : pinned.is(pinId);
        };
    }

    private long wantedMessages() {
        long desired = 0;
        for (PullRequest request : waiting) {
            desired += request.messagesLeft;
        }
        return desired;
    }

    /** The number of waiting requests whose reply subject has a subscriber. */
    public int count() {
        int count = 0;
        for (PullRequest request : waiting) {
            count += isWanted(request) ? 1 : 0;
        }
        return count;
    }

    /**
     * The next request that is eligible for a message and still has a subscriber; null if there is none. Interest is
     * checked once per value of {@code nowNanos}.
     *
     * @param pending messages that weren't delivered yet
     * @param ackPending messages that wait for an ack
     */
    public @Nullable PullRequest next(long pending, long ackPending, long nowNanos) {
        return config.priority().policy() == PriorityPolicy.NONE
                ? first(nowNanos)
                : preferred(pending, ackPending, nowNanos);
    }

    /**
     * Moves requests on congested paths to the back of the queue. Returns false if the next message could still go to a
     * congested path; under a priority policy, requests can't be reordered.
     */
    public boolean findRoom() {
        if (config.priority().policy() != PriorityPolicy.NONE) {
            return waiting.stream().allMatch(request -> outbox.hasRoom(account, request.reply));
        }
        for (int left = waiting.size(); left > 0; left--) {
            if (outbox.hasRoom(account, waiting.getFirst().reply)) {
                return true;
            }
            waiting.addLast(waiting.removeFirst());
        }
        return waiting.isEmpty();
    }

    private @Nullable PullRequest preferred(long pending, long ackPending, long nowNanos) {
        PullRequest best = null;
        for (PullRequest request : waiting.toArray(new PullRequest[0])) {
            if (request.interestSeenAtNanos != nowNanos && !isWanted(request)) {
                waiting.remove(request);
                continue;
            }
            request.interestSeenAtNanos = nowNanos;
            if (isOfFormerClient(request)) {
                end(request, StatusHeaders.WRONG_PIN_ID, true);
            } else if (isEligible(request.claim, request.pinId, pending, ackPending) && isBefore(request, best)) {
                best = request;
            }
        }
        return best;
    }

    private boolean isOfFormerClient(PullRequest request) {
        return config.priority().policy() == PriorityPolicy.PINNED_CLIENT
                && !request.pinId.isEmpty()
                && !pinned.is(request.pinId);
    }

    private boolean isBefore(PullRequest request, @Nullable PullRequest best) {
        return best == null
                || config.priority().policy() == PriorityPolicy.PRIORITIZED && rank(request.claim) < rank(best.claim);
    }

    /** Requests that couldn't specify a priority come last. */
    private static int rank(PriorityFields claim) {
        return claim.isPlain() ? Integer.MAX_VALUE : claim.priority();
    }

    private @Nullable PullRequest first(long nowNanos) {
        while (!waiting.isEmpty()) {
            PullRequest request = waiting.peekFirst();
            if (request.interestSeenAtNanos == nowNanos || isWanted(request)) {
                request.interestSeenAtNanos = nowNanos;
                return request;
            }
            waiting.pollFirst();
        }
        return null;
    }

    /**
     * Reserves a message for the request, which moves to the back of the queue, or leaves the queue if it is filled.
     */
    public void reserved(PullRequest request, long bytes) {
        request.reserve(bytes);
        waiting.remove(request);
        boolean isSpent = request.hasByteBudget && request.bytesLeft <= 0;
        if (request.messagesLeft > 0 && !isSpent) {
            waiting.addLast(request);
            return;
        }
        boolean tellsCompleted = request.hasByteBudget && request.messagesLeft <= 0 && request.bytesLeft > 0;
        request.end(tellsCompleted ? StatusHeaders.BATCH_COMPLETED : "", true);
        ending.addLast(request);
    }

    /** Whether the request is waiting and no other client is, so that skipping the round-robin can't be observed. */
    public boolean isOnlyClient(PullRequest request) {
        for (PullRequest other : waiting) {
            if (!other.reply.equals(request.reply)) {
                return false;
            }
        }
        return !request.isEnding;
    }

    /** Called when a reserved message was sent. */
    public void handedOver(PullRequest request, long nowNanos) {
        request.outstanding--;
        request.lastSentAtNanos = nowNanos;
        finish(request);
    }

    /** Cancels a reservation; the request keeps waiting unless it has expired. */
    public void gaveBack(PullRequest request, long bytes) {
        request.returnLease(bytes);
        boolean wasCompleted =
                request.isEnding && (request.ending.isEmpty() || request.ending.equals(StatusHeaders.BATCH_COMPLETED));
        if (wasCompleted && ending.remove(request)) {
            request.isEnding = false;
            request.ending = "";
            waiting.addFirst(request);
            nextDeadlineNanos = Math.min(nextDeadlineNanos, request.nextDeadlineNanos());
        } else {
            finish(request);
        }
    }

    /** Drops a request whose reply subject has no subscriber. */
    public void drop(PullRequest request) {
        waiting.remove(request);
        ending.remove(request);
        request.end("", false);
    }

    /** Terminates a request whose remaining bytes are too few for the next message. */
    public void endOversized(PullRequest request) {
        end(request, StatusHeaders.SIZE_EXCEEDS_MAX_BYTES, true);
    }

    /** Answers the {@code no_wait} requests, because there is nothing to deliver. */
    public void endReached() {
        for (PullRequest request : waiting.toArray(new PullRequest[0])) {
            if (request.noWait && (!request.expires || request.planned > 0)) {
                end(request, StatusHeaders.NO_MESSAGES, false);
            }
        }
    }

    /** Answers the {@code no_wait} requests that got a message, because {@code max_ack_pending} allows no more. */
    public void limitReached() {
        for (PullRequest request : waiting.toArray(new PullRequest[0])) {
            if (request.noWait && request.planned > 0) {
                end(request, StatusHeaders.NO_MESSAGES, false);
            }
        }
    }

    private void end(PullRequest request, String status, boolean showsPending) {
        waiting.remove(request);
        request.end(status, showsPending);
        ending.addLast(request);
        finish(request);
    }

    private void finish(PullRequest request) {
        if (request.isEnding && request.outstanding <= 0 && ending.remove(request) && !request.ending.isEmpty()) {
            send(
                    request.reply,
                    request.endingShowsPending
                            ? StatusHeaders.withPending(
                                    request.ending, request.isUncounted ? 0 : request.messagesLeft, request.bytesLeft)
                            : StatusHeaders.plain(request.ending));
        }
    }

    /** Times out requests and sends heartbeats. Returns true if a request was waiting until now. */
    public boolean tick(long nowNanos, long lastConsumerSequence, long lastStreamSequence) {
        if (nowNanos < nextDeadlineNanos) {
            return false;
        }
        boolean hadWaiting = !waiting.isEmpty();
        for (PullRequest request : waiting.toArray(new PullRequest[0])) {
            if (nowNanos >= request.expiresAtNanos) {
                end(request, StatusHeaders.REQUEST_TIMEOUT, true);
            } else if (nowNanos >= request.nextDeadlineNanos()) {
                request.lastSentAtNanos = nowNanos;
                send(request.reply, StatusHeaders.idleHeartbeat(lastConsumerSequence, lastStreamSequence, ""));
            }
        }
        nextDeadlineNanos = Long.MAX_VALUE;
        for (PullRequest request : waiting) {
            nextDeadlineNanos = Math.min(nextDeadlineNanos, request.nextDeadlineNanos());
        }
        return hadWaiting;
    }

    public long nextDeadlineNanos() {
        return nextDeadlineNanos;
    }

    /** Terminates all requests with a status, because no more messages will be delivered. */
    public void endAll(String status, boolean showsPending) {
        for (PullRequest request : waiting) {
            send(
                    request.reply,
                    showsPending
                            ? StatusHeaders.withPending(status, request.messagesLeft, request.bytesLeft)
                            : StatusHeaders.plain(status));
        }
        for (PullRequest request : ending) {
            send(request.reply, StatusHeaders.plain(request.ending.isEmpty() ? status : request.ending));
        }
        waiting.clear();
        ending.clear();
    }

    private void dropUninterested() {
        for (Iterator<PullRequest> each = waiting.iterator(); each.hasNext(); ) {
            if (!isWanted(each.next())) {
                each.remove();
            }
        }
    }

    private boolean isWanted(PullRequest request) {
        return outbox.hasInterest(account, request.reply, null);
    }

    private void send(String reply, Bytes headers) {
        outbox.deliver(account, reply, null, reply, "", headers, Bytes.EMPTY);
    }
}
