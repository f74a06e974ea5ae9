package io.tidemark.stream.leader.desired;

import static io.tidemark.stream.leader.desired.ReconcileWaiters.MAX_WAITING;
import static io.tidemark.stream.leader.desired.ReconcileWaiters.MAX_WAIT_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.leader.LeaderFixtures;
import io.tidemark.stream.leader.LeaderHarness;
import io.tidemark.stream.leader.TestConfigs;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a halted stream: an earlier entry couldn't be applied, so the log rejects a desired consumer. */
final class StoppedStreamTest {
    private static final long OF_THE_CONSUMER = 3;

    private final LeaderHarness stream = new LeaderHarness(LeaderFixtures.stream());
    private final List<String> ends = new ArrayList<>();

    @BeforeEach
    void stopAndWantAConsumer() {
        stream.failAnEntry();
        stream.consumer(TestConfigs.pull("coming").build());
    }

    @Test
    void pullsAndInfoRequestsTimeOutAndAreNotResumedLater() {
        stream.leader().whenServed("coming", this::resume, this::turnAway);
        stream.leader().whenApplied(OF_THE_CONSUMER, this::resume, this::turnAway);

        stream.pass(MAX_WAIT_NANOS - 1);
        assertThat(ends).isEmpty();
        stream.pass(1);
        assertThat(ends).containsExactly("turned away", "turned away");

        edit();
        assertThat(stream.storedConsumers()).isOne();
        assertThat(ends).hasSize(2);
    }

    @Test
    void theStreamIsDescribedWithoutThatConsumerButNotBeforeAChangeOfItsConfig() {
        stream.leader().whenDescribable(OF_THE_CONSUMER, this::resume, this::turnAway);
        assertThat(ends).containsExactly("goes on");

        stream.leader().whenDescribable(OF_THE_CONSUMER + 1, this::resume, this::turnAway);
        assertThat(ends).hasSize(1);
        edit();

        assertThat(ends).containsExactly("goes on", "goes on");
    }

    @Test
    void requestsThatWaitForANewLeaderToBeReadyTimeOutToo() {
        stream.changeLeader();
        stream.settle();
        stream.leader().whenReady(this::resume, this::turnAway);

        stream.pass(MAX_WAIT_NANOS);

        assertThat(ends).containsExactly("turned away");
    }

    @Test
    void aRequestOverTheLimitIsRejectedAtOnceAndTheOthersResumeWithTheStream() {
        for (int i = 0; i <= MAX_WAITING; i++) {
            stream.leader().whenServed("coming", this::resume, this::turnAway);
        }
        assertThat(ends).containsExactly("turned away");
        ends.clear();

        edit();

        assertThat(ends).hasSize(MAX_WAITING).containsOnly("goes on");
    }

    @Test
    void theConsumerIsProposedWithBackoffAndAtOnceAfterAnEdit() {
        long before = stream.group.status().appliedIndex();
        for (int tenth = 0; tenth < 600; tenth++) {
            stream.pass(LeaderHarness.SECOND / 10);
        }
        assertThat(stream.group.status().appliedIndex() - before).isBetween(1L, 10L);

        edit();

        assertThat(stream.storedConsumers()).isOne();
    }

    private void resume() {
        ends.add("goes on");
    }

    private void turnAway() {
        ends.add("turned away");
    }

    private void edit() {
        stream.configure(TestConfigs.stream(Retention.INTEREST));
    }
}
