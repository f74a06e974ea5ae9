package io.tidemark.stream.leader.desired;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.leader.LeaderFixtures;
import io.tidemark.stream.leader.LeaderHarness;
import io.tidemark.stream.leader.TestConfigs;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class DesiredStateReconcilerTest {
    private final LeaderHarness stream = new LeaderHarness(LeaderFixtures.stream());

    /** Half a surrogate pair is stored as a question mark. */
    @Test
    void aConfigThatIsStoredDifferentlyIsProposedOnce() {
        long before = stream.group.status().appliedIndex();
        AtomicBoolean isServed = new AtomicBoolean();

        stream.consumer(TestConfigs.pull("c").asking("note", "\ud83d").build());
        stream.leader().whenServed("c", () -> isServed.set(true), () -> {});
        stream.pass(60 * LeaderHarness.SECOND);

        assertThat(stream.group.status().appliedIndex()).isEqualTo(before + 1);
        assertThat(isServed).isTrue();
    }
}
