package io.tidemark.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;

class LeadershipTransfersTest {
    @Test
    void servicesPrepareBeforeATransferButNotAgainAfterOneThatFailed() {
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        List<String> steps = new ArrayList<>();
        CompletableFuture<Void> retired = new CompletableFuture<>();
        LeadershipTransfers handOvers = new LeadershipTransfers(
                (group, successor) -> {
                    steps.add("transfer");
                    return CompletableFuture.failedFuture(new IllegalStateException("planned"));
                },
                thread);
        handOvers.retireBy(group -> {
            steps.add("retire");
            return retired;
        });

        try {
            assertThat(handOvers.begin(Samples.group(1), Samples.peer("n2"))).isNotDone();
            assertThat(steps).containsExactly("retire");
            retired.complete(null);
            assertThat(handOvers.begin(Samples.group(1), Samples.peer("n2"))).isCompletedExceptionally();
        } finally {
            thread.shutdownNow();
        }

        assertThat(steps).containsExactly("retire", "transfer", "transfer");
    }
}
