package io.tidemark.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.port.SourceStreams;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class SourcePageBudgetTest {
    private final SourcePageBudget pages = new SourcePageBudget(1500);
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Boolean> arrived = new ArrayList<>();

    @Test
    void pagesBeyondTheBoundAreDroppedUntilTheOthersAreTaken() {
        List.of(1000, 1000, 1000).forEach(this::hand);
        run();
        hand(1000);
        run();

        assertThat(arrived).containsExactly(true, true, false, true);
    }

    @Test
    void aLargePageWaitsUntilTheEarlierOnesAreStoredOrTheirSourcesAreClosed() {
        List<BudgetedOrigin> origins = List.of(readLarge(), readLarge(), readLarge(), readLarge());
        run();
        assertThat(arrived).containsExactly(true);

        origins.get(1).close();
        origins.get(0).releasePage();
        run();
        assertThat(arrived).containsExactly(true, true);

        origins.get(2).close();
        run();
        assertThat(arrived).containsExactly(true, true, true);
    }

    private BudgetedOrigin readLarge() {
        BudgetedOrigin origin =
                new BudgetedOrigin(selector -> CompletableFuture.completedFuture(page(3 << 20)), pages, tasks::add);
        origin.read(
                new StreamRequest.MessageSelector(
                        StreamRequest.MessageSelector.Kind.AWAITED, 1, 0, List.of(), 1, 0, 0, 0),
                (taken, failure) -> arrived.add(taken != null));
        return origin;
    }

    private void hand(int bytes) {
        pages.hand(page(bytes), tasks::add, (taken, failure) -> arrived.add(taken != null));
    }

    private static SourceStreams.Page page(int bytes) {
        StoredMessage message = new StoredMessage(1, 0, "s", Bytes.EMPTY, Bytes.wrap(new byte[bytes]));
        return new SourceStreams.Page(new StreamResponse.Messages(List.of(message), 0, 1, 0), "origin", 0);
    }

    private void run() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }
}
