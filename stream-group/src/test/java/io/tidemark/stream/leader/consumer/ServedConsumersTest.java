package io.tidemark.stream.leader.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.View;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect.Cause;
import io.tidemark.stream.command.StreamEffect.MessagesArrived;
import io.tidemark.stream.command.StreamEffect.MessagesRemoved;
import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.leader.LeaderHarness;
import io.tidemark.stream.leader.RecordingAdvisories;
import io.tidemark.stream.leader.TestConfigs;
import io.tidemark.stream.leader.context.LazyView;
import io.tidemark.stream.leader.context.LeaderLog;
import io.tidemark.stream.leader.context.LeaderScope;
import io.tidemark.stream.leader.context.StreamBlocks;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.consumer.ConsumerReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A message event involves only the consumers that it affects, however many consumers there are. */
final class ServedConsumersTest {
    private static final int CONSUMERS = 200;

    private final LeaderHarness stream = new LeaderHarness(TestConfigs.stream(Retention.LIMITS));
    private final ServedConsumers consumers = new ServedConsumers();

    ServedConsumersTest() {
        for (int i = 0; i < CONSUMERS; i++) {
            stream.consumer(TestConfigs.pull("c" + i).filter("s." + i).build());
        }
        LeaderScope scope = new LeaderScope(
                LeaderHarness.STREAM,
                "ACC",
                TestConfigs.stream(Retention.LIMITS),
                stream.outbox,
                new RecordingAdvisories(stream.advisories),
                new StreamBlocks(stream.blocks, 0),
                new SplittableRandom(1),
                () -> LeaderHarness.EPOCH);
        try (LazyView view = new LazyView(new ReadOnly(), LeaderHarness.STREAM)) {
            new ConsumerReader(view.view(), LeaderHarness.STREAM)
                    .all()
                    .forEach(snapshot -> consumers.put(ConsumerService.open(scope, snapshot, view, 0)));
            List<ConsumerService> all = consumers.takeReady();
            for (String name : List.of("c6", "c7")) {
                Objects.requireNonNull(consumers.named(name)).pull("inbox", LeaderHarness.pullOf(1), view, 0);
            }
            all.forEach(service -> service.serve(view, 0));
            consumers.served(all, 0);
        }
    }

    private final class ReadOnly implements LeaderLog {
        @Override
        public void propose(StreamCommand command, BiConsumer<@Nullable StreamReply, @Nullable Throwable> then) {
            throw new IllegalStateException("nothing is to be proposed");
        }

        @Override
        public View localView() {
            return stream.group.localView();
        }
    }

    private List<String> ready() {
        List<String> names = new ArrayList<>();
        consumers.takeReady().forEach(service -> names.add(service.config().name()));
        return names;
    }

    @Test
    void aMessageWakesOnlyWaitingConsumersWithAMatchingFilter() {
        MessageBlock block = new MessageBlock.Builder(64)
                .add(Bytes.utf8("s.7"), Bytes.EMPTY, Bytes.EMPTY)
                .add(Bytes.utf8("s.8"), Bytes.EMPTY, Bytes.EMPTY)
                .add(Bytes.utf8("s.none"), Bytes.EMPTY, Bytes.EMPTY)
                .build();

        consumers.arrived(new MessagesArrived(LeaderHarness.STREAM, 1, 0, block, List.of()), 3);

        assertThat(ready()).containsExactly("c7");
    }

    @Test
    void aRemovalAffectsOnlyConsumersWithPendingAcks() {
        assertThat(consumers.attentive()).isEmpty();

        consumers.removed(new MessagesRemoved(LeaderHarness.STREAM, Cause.LIMITS, List.of(new SequenceRange(1, 1))));

        assertThat(ready()).isEmpty();
    }
}
