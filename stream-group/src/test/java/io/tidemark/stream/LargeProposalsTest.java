package io.tidemark.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.UnavailableException;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.ProposerId;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.model.message.MessageBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LargeProposalsTest {
    private final LargeProposals proposals = new LargeProposals(Runnable::run);
    private final List<CompletableFuture<StreamReply>> log = new ArrayList<>();

    @Test
    void aResentFrameIsProposedAgainOnlyAfterTheFirstAttemptHasFailed() {
        propose();
        CompletableFuture<StreamReply> resent = propose();
        assertThat(log).hasSize(1);

        log.get(0).completeExceptionally(new UnavailableException(UnavailableException.Reason.UNKNOWN_OUTCOME, "lost"));
        assertThat(resent).isCompletedExceptionally();
        propose();
        assertThat(log).hasSize(2);
    }

    private CompletableFuture<StreamReply> propose() {
        FrameOperation append = new FrameOperation.Append(new MessageBlock.Builder(0).build());
        return proposals.propose(
                new StreamEntry(1, new StreamCommand.Frame(new ProposerId(1, 1, 1), 1, 16, Long.MAX_VALUE, append)),
                entry -> {
                    log.add(new CompletableFuture<>());
                    return log.get(log.size() - 1);
                });
    }
}
