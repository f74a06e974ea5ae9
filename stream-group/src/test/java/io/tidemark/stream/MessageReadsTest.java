package io.tidemark.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.AppliedEntry;
import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.memory.MemoryStore;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamResponse.Messages;
import io.tidemark.stream.model.config.StreamConfigRequest;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.StreamStateMachine;
import io.tidemark.stream.state.read.StreamReader;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class MessageReadsTest {
    private static final int STREAM = 7;

    private final GroupStore store = new MemoryStore().open("group");

    /** One block of 30,000 messages, the first 100 of them on {@code a}. */
    @BeforeEach
    void fill() {
        MessageBlock.Builder block = new MessageBlock.Builder(0);
        for (int i = 0; i < 30_000; i++) {
            block.add(Bytes.utf8(i < 100 ? "a" : "b"), Bytes.EMPTY, Bytes.utf8("x"));
        }
        StreamStateMachine machine = new StreamStateMachine();
        machine.open(store);
        List<StreamEntry> entries = List.of(
                new StreamEntry(STREAM, new StreamCommand.Configure("id", StreamConfigRequest.EMPTY, 1, 1)),
                new StreamEntry(STREAM, new StreamCommand.AppendSourced("O", 0, block.build(), 1, "")));
        store.write(AppliedEntry.of(machine, store, new Position(1, 1, 1, 1), entries)
                .batch());
    }

    @Test
    void aSmallMessageDoesNotKeepItsBlock() {
        assertThat(read(MessageSelector.Kind.NEXT, 1)
                        .messages()
                        .get(0)
                        .payload()
                        .array())
                .hasSize(1);
    }

    @Test
    void pendingMessagesAreCountedForClientsAndEstimatedForALaggingMirror() {
        assertThat(read(MessageSelector.Kind.NEXT, 10).pending()).isEqualTo(90);
        assertThat(read(MessageSelector.Kind.AWAITED, 10).pending()).isEqualTo(29_990);
        assertThat(read(MessageSelector.Kind.AWAITED, 200).pending()).isZero();
    }

    private Messages read(MessageSelector.Kind kind, int batch) {
        return new MessageReads(
                        new StreamReader(store, STREAM), new MessageSelector(kind, 1, 0, List.of("a"), batch, 0, 0, 0))
                .read();
    }
}
