package io.tidemark.stream.leader;

import static io.tidemark.stream.leader.LeaderHarness.STREAM;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.View;
import io.tidemark.stream.FollowerReads;
import io.tidemark.stream.GroupRuntime;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.AcquireLease;
import io.tidemark.stream.command.StreamRequest.Pull;
import io.tidemark.stream.command.StreamRequest.ReturnLease;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.leader.delivery.LeasedConsumer;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the follower's side of a lease against a fake leader. The follower's replica holds 250 messages; no timer
 * fires.
 */
final class FollowerReadsTest {
    private static final AcquireLease BORROW = new AcquireLease(STREAM, "c", "here");

    /** The leader has far more messages than the replica. */
    private static final StreamResponse LEASED = new StreamResponse.Leased(
            9, "ACC", "S", TestConfigs.pull("c").ordered().build(), 0, 1, 9000, 9000, 0);

    private final LeaderHarness replica = new LeaderHarness(TestConfigs.stream(Retention.LIMITS));
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ArrayDeque<Asked> asked = new ArrayDeque<>();
    private Optional<Supplier<View>> followed = Optional.of(() -> replica.group.localView());
    private final FollowerReads followerReads = new FollowerReads(
            "here",
            (request, deadline) -> {
                asked.add(new Asked(request, new CompletableFuture<>()));
                return asked.getLast().answer;
            },
            stream -> followed,
            new GroupRuntime(
                    Runnable::run,
                    timer,
                    () -> replica.nowNanos,
                    () -> 0,
                    () -> 0,
                    replica.outbox,
                    LeaderFixtures.silentAdvisories(),
                    (stream, consumerId) -> {},
                    (account, copy, source) -> selector -> new CompletableFuture<>(),
                    (account, stream, command) -> new CompletableFuture<>()));

    private record Asked(StreamRequest request, CompletableFuture<StreamResponse> answer) {}

    @BeforeEach
    void fill() {
        timer.shutdown();
        replica.publish(Collections.nCopies(250, "s.a").toArray(new String[0]));
    }

    @Test
    void pullsWaitForTheLeaseAndTheRestGoesToTheLeaderAfterItIsReturned() {
        offer();
        List<CompletableFuture<StreamResponse>> pulls = List.of(pull(), pull(), pull(), pull());
        assertThat(replica.taken()).isEmpty();

        answer(BORROW, LEASED);

        assertThat(replica.taken()).hasSize(250).endsWith("inbox: s.a#250 x1");
        answer(new ReturnLease(STREAM, "c", 9, 250, 250), new StreamResponse.Accepted());
        answer(pullOf(50), new StreamResponse.Accepted());
        answer(pullOf(100), new StreamResponse.Accepted());
        assertThat(pulls).allMatch(CompletableFuture::isDone);
    }

    @Test
    void anExpiredLeaseIsNotUsed() {
        acquireLease();

        replica.nowNanos += LeasedConsumer.SERVED_NANOS;
        pull();

        assertThat(replica.taken()).hasSize(100);
        assertThat(requests()).containsExactly(new ReturnLease(STREAM, "c", 9, 100, 100), pullOf(100));
    }

    @Test
    void withoutALeasePullsGoToTheLeader() {
        offer();
        pull();
        answer(BORROW, new StreamResponse.Accepted());
        answer(pullOf(100), new StreamResponse.Leasable());

        CompletableFuture<StreamResponse> second = pull();
        asked.remove()
                .answer
                .completeExceptionally(new UnavailableException(UnavailableException.Reason.DEADLINE, "no answer"));
        answer(pullOf(100), new StreamResponse.Accepted());

        assertThat(second).isCompletedWithValue(new StreamResponse.Accepted());
        assertThat(replica.taken()).isEmpty();
    }

    @Test
    void aReplicaThatFailsGivesTheLeaseBack() {
        followed = Optional.of(() -> {
            throw new IllegalStateException("the group has stopped");
        });

        acquireLease();

        assertThat(requests()).containsExactly(new ReturnLease(STREAM, "c", 9, 0, 0), pullOf(100));
    }

    @Test
    void aNodeWithoutAReplicaRequestsNoLease() {
        followed = Optional.empty();

        offer();
        pull();

        assertThat(requests()).containsExactly(pullOf(100));
    }

    @Test
    void aStoppingNodeWaitsUntilTheLeaderKnowsItsPosition() {
        acquireLease();

        CompletableFuture<?> left = followerReads.leave(Duration.ofMinutes(5));
        assertThat(left).isNotDone();
        answer(new ReturnLease(STREAM, "c", 9, 100, 100), new StreamResponse.Accepted());
        assertThat(left).isDone();

        offer();
        pull();
        assertThat(requests()).containsExactly(pullOf(100));
    }

    private void acquireLease() {
        offer();
        pull();
        answer(BORROW, LEASED);
    }

    private void offer() {
        pull();
        answer(pullOf(100), new StreamResponse.Leasable());
    }

    private CompletableFuture<StreamResponse> pull() {
        return followerReads.ask(pullOf(100), Duration.ofSeconds(1));
    }

    private static Pull pullOf(int batch) {
        return new Pull(STREAM, "c", "inbox", LeaderHarness.pullOf(batch));
    }

    private void answer(StreamRequest expected, StreamResponse response) {
        Asked first = asked.remove();
        assertThat(first.request).isEqualTo(expected);
        first.answer.complete(response);
    }

    private List<StreamRequest> requests() {
        return asked.stream().map(Asked::request).toList();
    }
}
