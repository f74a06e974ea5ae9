package io.tidemark.gateway.subject;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class BackpressureTest {
    private static final Executor NEW_THREAD = task -> new Thread(task).start();

    /**
     * Links open and close over months, and leader threads also send to them, so such a thread must not retain them.
     */
    @Test
    void aThreadThatNeverChecksForFullLinksRetainsNone() {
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
