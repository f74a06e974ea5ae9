package io.tidemark.stream.state.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamReply.MessageOutcome;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.Configs;
import io.tidemark.stream.state.StreamHarness;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ChainsTest {
    @Test
    void nothingOfAChainIsStoredAfterItsRejection() {
        StreamHarness stream = new StreamHarness();
        stream.apply(stream.nextConfigure(Configs.parse(List.of("S", "max_msg_size=1"))));
        MessageBlock.Builder block = new MessageBlock.Builder(0);
        for (String payload : List.of("a", "large", "large", "b", "c", "d", "e")) {
            block.add(Bytes.utf8("b"), Bytes.EMPTY, Bytes.utf8(payload));
        }
        FrameOperation append = new FrameOperation.Append(
                block.build(), true, 0, List.of(1, 1, 0, 1, 2, 0, FrameOperation.Append.BROKEN));

        FrameOutcome.Appended outcome = (FrameOutcome.Appended) stream.frame(append);

        assertThat(outcome.exceptions()).extracting(MessageOutcome::index).containsExactly(1, 2, 3, 6);
    }
}
