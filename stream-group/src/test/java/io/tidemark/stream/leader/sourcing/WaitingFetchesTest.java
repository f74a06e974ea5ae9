package io.tidemark.stream.leader.sourcing;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.leader.LeaderHarness;
import io.tidemark.stream.leader.TestConfigs;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitingFetchesTest {
    private final LeaderHarness stream = new LeaderHarness(TestConfigs.stream(Retention.LIMITS));
    private final List<String> heard = new ArrayList<>();

    private void await(long sequence, String... subjects) {
        stream.tell(leader -> leader.await(
                sequence,
                List.of(subjects),
                stream.nowNanos,
                last -> heard.add(
                        String.join(",", subjects) + (last.isEmpty() ? " look" : " up to " + last.getAsLong()))));
    }

    @Test
    void onlyFetchesWithAMatchingFilterAreWoken() {
        await(1);
        await(1, "s.a.*");
        await(1, "s.b", "s.c");
        assertThat(heard).isEmpty();

        stream.publish("s.a.1", "s.a.2");
        assertThat(heard).containsExactlyInAnyOrder(" look", "s.a.* look");
        stream.pass(2 * SECOND);
        assertThat(heard).last().isEqualTo("s.b,s.c up to 2");
        assertThat(heard).hasSize(3);
    }

    @Test
    void aFetchDoesNotWaitForStoredMessages() {
        stream.publish("s.a");
        await(1, "s.b");
        await(0);

        assertThat(heard).containsExactly("s.b look", " look");
    }

    @Test
    void aWaitingFetchIsWokenWhenTheLeaderStepsDown() {
        await(1);
        stream.group.stepDown();
        stream.run();

        assertThat(heard).containsExactly(" look");
    }
}
