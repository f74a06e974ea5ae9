package io.tidemark.stream;

import io.tidemark.raft.LargeBudget;
import io.tidemark.raft.UnavailableException;
import io.tidemark.stream.command.ProposerId;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Proposes the large commands of all publishers in turn, and each frame once while it is in flight. Thread-safe. */
final class LargeProposals {
    /** Each node sends up to two of the largest messages at once. */
    private static final long MAX_WAITING_BYTES = 8 * LargeBudget.maxMessageBytes();

    private final LargeBudget budget = LargeBudget.ofMessages(2);
    private final Map<FrameId, CompletableFuture<StreamReply>> frames = new ConcurrentHashMap<>();
    private final Executor pool;

    private record FrameId(int stream, ProposerId proposer, long number) {}

    LargeProposals(Executor pool) {
        this.pool = pool;
    }

    CompletableFuture<StreamReply> propose(
            StreamEntry entry, Function<StreamEntry, CompletableFuture<StreamReply>> log) {
        if (!(entry.command() instanceof StreamCommand.Frame frame)) {
            return inTurn(entry, log);
        }
        FrameId id = new FrameId(entry.stream(), frame.proposer(), frame.number());
        CompletableFuture<StreamReply> reply = frames.computeIfAbsent(id, absent -> inTurn(entry, log));
        return reply.whenComplete((done, failure) -> frames.remove(id, reply));
    }

    private CompletableFuture<StreamReply> inTurn(
            StreamEntry entry, Function<StreamEntry, CompletableFuture<StreamReply>> log) {
        if (budget.waitingBytes() + entry.messageBytes() > MAX_WAITING_BYTES) {
            return CompletableFuture.failedFuture(new UnavailableException(
                    UnavailableException.Reason.OVERLOADED, "too many large messages are waiting"));
        }
        LargeBudget.Reservation room = budget.reserve(entry.messageBytes());
        return room.granted()
                .thenComposeAsync(granted -> log.apply(entry), pool)
                .whenComplete((done, failure) -> room.close());
    }
}
