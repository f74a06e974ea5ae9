package io.tidemark.raft.ratis.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.Command;
import io.tidemark.raft.ratis.apply.EntryCodec;
import io.tidemark.raft.ratis.apply.ProposedEntry.Proposal;
import io.tidemark.storage.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WaitingProposalsTest {
    private final WaitingProposals<Said, String> waiting = new WaitingProposals<>();

    private record Said(int owner, String text) implements Command {
        @Override
        public Bytes encode() {
            return Bytes.utf8(text);
        }
    }

    @Test
    void aFloodDelaysAnotherOwnerByOneCommandAndKeepsItsOrder() {
        add(1, "a1", "a2", "a3", "a4");
        add(2, "b1");

        assertThat(take(2L * EntryCodec.sizeOf(2))).containsExactly("a1", "b1");
        assertThat(waiting.bytesOf(1)).isEqualTo(6);
        assertThat(waiting.bytesOf(2)).isZero();
        assertThat(take(Long.MAX_VALUE)).containsExactly("a2", "a3", "a4");
        assertThat(waiting.isEmpty()).isTrue();
    }

    @Test
    void aCommandLargerThanAnEntryIsTakenAlone() {
        add(1, "large", "x");

        assertThat(take(1)).containsExactly("large");
    }

    private void add(int owner, String... texts) {
        for (String text : texts) {
            Said said = new Said(owner, text);
            waiting.add(new Proposal<>(said, said.encode(), new CompletableFuture<>()));
        }
    }

    private List<String> take(long bytes) {
        return waiting.take(bytes).stream()
                .map(proposal -> proposal.command().text())
                .toList();
    }
}
