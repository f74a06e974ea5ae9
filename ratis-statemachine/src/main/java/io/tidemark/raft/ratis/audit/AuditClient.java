package io.tidemark.raft.ratis.audit;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.SnapshotTransport;
import io.tidemark.raft.ratis.proto.AuditAnswer;
import io.tidemark.raft.ratis.proto.AuditAnswers;
import io.tidemark.raft.ratis.proto.AuditQuestion;
import io.tidemark.raft.ratis.proto.RangeReply;
import io.tidemark.raft.ratis.proto.RangeRequest;
import io.tidemark.storage.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends audit requests to other nodes. A node that doesn't answer in time is omitted from the result; callers retry.
 * Thread-safe.
 */
final class AuditClient {
    private static final Logger LOG = LoggerFactory.getLogger(AuditClient.class);
    private static final int FEATURE_LEVEL = 7;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Supplier<SnapshotTransport> transfer;
    private final IntSupplier featureLevel;

    AuditClient(Supplier<SnapshotTransport> transfer, IntSupplier featureLevel) {
        this.transfer = transfer;
        this.featureLevel = featureLevel;
    }

    /** Whether all nodes of the cluster support audit requests and the entry that starts a comparison. */
    boolean understand() {
        return featureLevel.getAsInt() >= FEATURE_LEVEL;
    }

    /** The nodes that can be asked now. */
    List<PeerId> reachable() {
        return understand() ? transfer.get().reachable() : List.of();
    }

    Optional<AuditAnswer> ask(PeerId peer, AuditQuestion question) throws InterruptedException {
        return Optional.ofNullable(ask(Map.of(peer, List.of(question))).get(peer))
                .map(answers -> answers.get(0));
    }

    /** Sends one request to each peer, concurrently. A peer's answers are in the order of its questions. */
    Map<PeerId, List<AuditAnswer>> ask(Map<PeerId, List<AuditQuestion>> questions) throws InterruptedException {
        Map<PeerId, CompletableFuture<Bytes>> replies = new HashMap<>();
        questions.forEach((peer, asked) -> {
            RangeRequest request = RangeRequest.newBuilder()
                    .setStep(RangeRequest.Step.AUDIT)
                    .addAllQuestions(asked)
                    .build();
            replies.put(peer, transfer.get().ask(peer, Bytes.wrap(request.toByteArray())));
        });
        long deadlineNanos = System.nanoTime() + TIMEOUT_NANOS;
        Map<PeerId, List<AuditAnswer>> answers = new HashMap<>();
        for (Map.Entry<PeerId, CompletableFuture<Bytes>> reply : replies.entrySet()) {
            try {
                Bytes bytes = reply.getValue().get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                answers.put(reply.getKey(), parse(bytes));
            } catch (ExecutionException | TimeoutException | InvalidProtocolBufferException e) {
                LOG.debug("no answer to the audit peer={} cause={}", reply.getKey(), e.toString());
            }
        }
        return answers;
    }

    private static List<AuditAnswer> parse(Bytes bytes) throws InvalidProtocolBufferException {
        RangeReply reply = RangeReply.parseFrom(bytes.buffer());
        ByteString content = reply.getContent();
        if (content.isEmpty() || RowDigest.checksum(content) != reply.getChecksum()) {
            throw new InvalidProtocolBufferException("refused, or damaged on its way: " + reply.getRefused());
        }
        return AuditAnswers.parseFrom(content).getAnswersList();
    }
}
