package io.tidemark.stream.state.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.Configs;
import io.tidemark.stream.state.StreamHarness;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DueWorkTest {
    @Test
    void largeSchedulesFireAFewAtATime() {
        StreamHarness stream = new StreamHarness();
        stream.apply(stream.nextConfigure(Configs.parse(List.of("S", "allow_msg_schedules=true"))));
        Bytes headers = HeaderBlock.withLines(Bytes.EMPTY, "Nats-Schedule: @every 1s\r\nNats-Schedule-Target: c\r\n");
        for (int i = 0; i < 20; i++) {
            stream.append(new MessageBlock.Builder(0)
                    .add(Bytes.utf8("a." + i), headers, Bytes.wrap(new byte[256 << 10]))
                    .build());
        }
        stream.timeNanos += 2 * StreamHarness.SECOND;

        stream.apply(new StreamCommand.Maintain(10_000));
        assertThat(stream.reader().lastSequence()).isEqualTo(36);
        stream.apply(new StreamCommand.Maintain(10_000));
        assertThat(stream.reader().lastSequence()).isEqualTo(40);
    }
}
