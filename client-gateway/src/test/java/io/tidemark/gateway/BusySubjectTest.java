package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.gateway.subject.InternalSubscriber;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class BusySubjectTest {
    @RegisterExtension
    final OpenGateway gateway = new OpenGateway();

    @Test
    void aFloodDoesNotStarveClientsOnAnyEventLoop() throws Exception {
        AtomicLong flooded = new AtomicLong();
        AtomicBoolean isOver = new AtomicBoolean();
        new InternalSubscriber(gateway.get().router(), message -> flooded.incrementAndGet()).subscribe("$G", "busy");
        RawClient publisher = gateway.client();
        String burst = "PUB busy 0\r\n\r\n".repeat(10_000);
        FutureTask<String> flood = new FutureTask<>(() -> {
            while (!isOver.get()) {
                publisher.send(burst);
            }
            return publisher.barrier();
        });
        new Thread(flood).start();
        await("the flood runs")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> flooded.get() > 0);

        for (int i = 0; i < GatewayConfig.DEFAULT_EVENT_LOOPS; i++) {
            RawClient other = gateway.client();
            other.send("SUB calm 1\r\nPUB calm 0\r\n\r\n");
            assertThat(other.barrier()).isEqualTo("MSG calm 1 0\r\n\r\n");
        }

        isOver.set(true);
        assertThat(flood.get()).isEmpty();
    }
}
