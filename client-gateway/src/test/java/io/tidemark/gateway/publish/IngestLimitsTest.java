package io.tidemark.gateway.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.StreamClient;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.ProposerId;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.message.MessageBlock;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IngestLimitsTest {
    private final FakeStream stream = new FakeStream();

    @ParameterizedTest
    @CsvSource({"2, 0", "0, 40"})
    void messagesBeyondTheLimitAreRefusedUntilTheStreamHasAnswered(long messages, long bytes) {
        StreamClient limited = IngestLimits.around(stream, messages, bytes);
        publish(limited, 1);
        publish(limited, 2);
        publish(limited, 3);
        assertThat(stream.asked.get(2).frame().operation())
                .isEqualTo(new FrameOperation.Nothing(JetStreamApiError.TOO_MANY_REQUESTS.rejected()));

        stream.answerAll();
        publish(limited, 4);
        stream.answerAll();
        assertThat(stream.stored).containsExactly("1", "2", "4");
    }

    private static void publish(StreamClient client, int number) {
        MessageBlock block = new MessageBlock.Builder(0)
                .add(Bytes.utf8("s"), Bytes.EMPTY, Bytes.utf8(Integer.toString(number)))
                .build();
        client.ask(
                new StreamRequest.Submit(
                        1,
                        new StreamCommand.Frame(
                                new ProposerId(1, 1, 1), number, 8, 1, new FrameOperation.Append(block))),
                Duration.ZERO);
    }
}
