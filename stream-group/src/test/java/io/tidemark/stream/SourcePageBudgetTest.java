package io.tidemark.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.port.SourceStreams;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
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

    private void hand(int bytes) {
        StoredMessage message = new StoredMessage(1, 0, "s", Bytes.EMPTY, Bytes.wrap(new byte[bytes]));
        SourceStreams.Page page =
                new SourceStreams.Page(new StreamResponse.Messages(List.of(message), 0, 1, 0), "origin", 0);
        pages.hand(page, tasks::add, (taken, failure) -> arrived.add(taken != null));
    }

    private void run() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }
}
