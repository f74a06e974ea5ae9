package io.tidemark.gateway.subject;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BurstTest {
    private final List<Integer> wokenAfter = new ArrayList<>();
    private int sent;

    @Test
    void aConsumersMessagesAreFlushedInParts() {
        Runnable carrier = () -> wokenAfter.add(sent);

        Burst.of(() -> {
            while (sent < 60) {
                sent++;
                Burst.wake(carrier, 0);
                Burst.delivered(1024);
            }
        });

        assertThat(wokenAfter).containsExactly(24, 48, 60);
    }
}
