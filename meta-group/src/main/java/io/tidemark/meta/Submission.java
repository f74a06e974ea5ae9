package io.tidemark.meta;

import io.tidemark.meta.command.CallCodec;
import io.tidemark.meta.command.MetaRequest;
import io.tidemark.meta.command.MetaResponse;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers one request to the meta leader. It tries this node's member, the reported leader, and the other members in
 * turn, until the request is answered or the deadline passes. Owned by the meta thread.
 *
 * <p>A duplicate of the request may arrive long after the answer. So every command must be harmless when repeated: it
 * names the id or revision that it applies to, or its sender corrects the effect of a late duplicate (a node's entry),
 * or it is wrapped in a {@link io.tidemark.meta.command.MetaCommand.Deduplicated}.
 */
final class Submission {
    private static final long DEADLINE_MILLIS = 5_000;
    private static final long ATTEMPT_MILLIS = 2_000;
    private static final long PAUSE_MILLIS = 30;

    private final MetaRequest request;
    private final MetaGroup member;
    private final MetaLink link;
    private final ScheduledExecutorService thread;
    private final Supplier<List<PeerId>> others;
    private final CompletableFuture<MetaResponse> answer = new CompletableFuture<>();
    private @Nullable PeerId hint;
    private int turn;
    private boolean outcomeUnknown;
    private boolean isAttempting;
    private String lastReason = "no meta leader";

    Submission(
            MetaRequest request,
            MetaGroup member,
            MetaLink link,
            ScheduledExecutorService thread,
            Supplier<List<PeerId>> others) {
        this.request = request;
        this.member = member;
        this.link = link;
        this.thread = thread;
        this.others = others;
    }

    /**
     * Completes on the meta thread. {@link MetaResponse.Unavailable} is never the result; it is turned into an
     * exception.
     */
    CompletableFuture<MetaResponse> start() {
        thread.execute(() -> {
            thread.schedule(this::expire, DEADLINE_MILLIS, TimeUnit.MILLISECONDS);
            attempt();
        });
        return answer;
    }

    /** True if an attempt before the answered one may have been committed. */
    boolean outcomeUnknown() {
        return outcomeUnknown;
    }

    private void attempt() {
        if (answer.isDone()) {
            return;
        }
        isAttempting = true;
        CompletableFuture<MetaResponse> attempt = offer();
        thread.schedule(
                () -> attempt.completeExceptionally(
                        new UnavailableException(Reason.DEADLINE, "no answer from the meta group's member")),
                ATTEMPT_MILLIS,
                TimeUnit.MILLISECONDS);
        attempt.whenCompleteAsync(this::answered, thread);
    }

    private CompletableFuture<MetaResponse> offer() {
        PeerId target = target();
        if (target == null) {
            return member.answer(request);
        }
        try {
            return link.call(target, CallCodec.encode(request)).thenApply(CallCodec::decodeResponse);
        } catch (UnavailableException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The member to ask next; null for this node's own. */
    private @Nullable PeerId target() {
        PeerId said = hint;
        hint = null;
        if (member.leads()) {
            return null;
        }
        PeerId known = said != null ? said : member.leader();
        if (known != null && !known.equals(member.self()) && turn == 0) {
            return known;
        }
        List<PeerId> reachable = others.get();
        if (reachable.isEmpty()) {
            return null;
        }
        return reachable.get(Math.floorMod(turn, reachable.size()));
    }

    private void answered(@Nullable MetaResponse response, @Nullable Throwable failure) {
        isAttempting = false;
        if (failure != null) {
            UnavailableException refusal = MetaGroup.unavailable(failure);
            if (refusal == null) {
                answer.completeExceptionally(failure);
                return;
            }
            again(refusal);
        } else if (response instanceof MetaResponse.Unavailable unavailable) {
            again(unavailable.exception());
        } else {
            answer.complete(response);
        }
    }

    private void again(UnavailableException refusal) {
        outcomeUnknown |= !refusal.certainlyNotProposed();
        lastReason = String.valueOf(refusal.getMessage());
        hint = refusal.leader();
        turn = hint != null ? 0 : turn + 1;
        thread.schedule(this::attempt, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void expire() {
        boolean mayCommit = request instanceof MetaRequest.Propose && (outcomeUnknown || isAttempting);
        Reason reason = mayCommit ? Reason.UNKNOWN_OUTCOME : Reason.NOT_LEADER;
        answer.completeExceptionally(new UnavailableException(reason, lastReason));
    }
}
