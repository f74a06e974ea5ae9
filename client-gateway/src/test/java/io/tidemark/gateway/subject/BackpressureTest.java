package io.tidemark.gateway.subject;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class BackpressureTest {
    private static final Executor NEW_THREAD = task -> new Thread(task).start();

    /** Links come and go for months, and leaders' threads send to them, too. */
    @Test
    void aThreadThatNeverAsksKeepsNothing() {
        Backpressure.Room gone = resume -> {};
        Backpressure.Room full = resume -> {};

        List<Backpressure.Room> noted = CompletableFuture.supplyAsync(
                        () -> {
                            Backpressure.full(gone);
                            assertThat(Backpressure.takeFull()).isEmpty();
                            Backpressure.full(full);
                            Backpressure.full(full);
                            return Backpressure.takeFull();
                        },
                        NEW_THREAD)
                .join();

        assertThat(noted).containsExactly(full);
    }
}
