package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.session.info.SessionInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients that make the node buffer too much are closed or refused; other clients are unaffected. */
class FullMemoryTest {
    private static final int PAYLOAD_BYTES = 50_000;

    private final HeapBudget memory = new HeapBudget(24 << 20);

    @RegisterExtension
    final OpenGateway gateway = new OpenGateway(memory);

    @Test
    void theFullestOutputsAreClosedAndHealthyClientsStay() throws IOException {
        for (int i = 0; i < 6; i++) {
            RawClient stuck = gateway.client();
            stuck.send("SUB flood 1\r\n");
            stuck.barrier();
        }
        RawClient healthy = gateway.client();
        healthy.send("SUB flood 1\r\n");
        healthy.barrier();
        RawClient publisher = gateway.client();
        String message = "PUB flood " + PAYLOAD_BYTES + "\r\n" + "x".repeat(PAYLOAD_BYTES) + "\r\n";
        String expected = "MSG flood 1 " + PAYLOAD_BYTES + "\r\n" + "x".repeat(PAYLOAD_BYTES) + "\r\n";

        for (int i = 0; i < 800; i++) {
            publisher.send(message);
            assertThat(healthy.lines(2)).isEqualTo(expected);
        }

        assertThat(publisher.barrier()).isEmpty();
        assertThat(gateway.get().sessions().slowConsumers()).isBetween(1L, 6L);
        assertThat(gateway.get().sessions().closed())
                .extracting(SessionInfo::reason)
                .allMatch(reason -> reason.startsWith("Slow Consumer"));
        assertThat(memory.isExceeded()).isFalse();
    }

    @Test
    void clientsThatStopWithinLargeMessagesAreClosedAndHealthyClientsStay() throws IOException {
        RawClient healthy = gateway.client();
        healthy.send("SUB a 1\r\n");
        List<RawClient> stopped = new ArrayList<>();
        // The last clients fill the memory and the first ones hold the most, so no client is closed while it is
        // writing.
        for (int i = 0; i < 30; i++) {
            int size = i < 24 ? 1_000_000 : 500_000;
            long before = memory.inputs().heldBytes();
            stopped.add(gateway.client());
            stopped.get(i).send("PUB a " + size + "\r\n" + "x".repeat(size - 1));
            if (i < 24) {
                await("the part has arrived")
                        .atMost(Duration.ofMinutes(1))
                        .pollInterval(Duration.ofMillis(2))
                        .until(() -> memory.inputs().heldBytes() >= before + size);
            }
        }

        await("some are closed")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> !gateway.get().sessions().closed().isEmpty());
        await("there is room again")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> !memory.isExceeded());
        assertThat(gateway.get().sessions().closed())
                .extracting(SessionInfo::reason)
                .containsOnly("Read Error");
        healthy.send("PUB a 1\r\nx\r\n");
        assertThat(healthy.barrier()).isEqualTo("MSG a 1 1\r\nx\r\n");
        for (RawClient client : stopped) {
            client.close();
        }
        await("their parts are free")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> memory.inputs().heldBytes() < 1000);
    }

    @Test
    void aLargeMessageWaitsUntilAClientThatStoppedWithinAnotherIsClosed() throws IOException {
        gateway.allowPayload(2_000_000);
        RawClient waiting = gateway.client();
        gateway.client().send("PUB a 2000000\r\n");
        await("the memory is reserved")
                .atMost(Duration.ofSeconds(20))
                .until(() -> !memory.largeInputs().isUnused());

        waiting.send("PUB a 2000000\r\n" + "x".repeat(2_000_000) + "\r\n");

        assertThat(waiting.barrier()).isEmpty();
        assertThat(memory.largeInputs().isUnused()).isTrue();
        await("the stopped client is closed")
                .atMost(Duration.ofMinutes(1))
                .until(() -> gateway.get().sessions().count() == 1);
    }

    @Test
    void noClientIsClosedForMemoryHeldByLinks() throws IOException {
        RawClient client = gateway.client();
        client.send("SUB a 1\r\n");
        memory.links().add(25 << 20);

        for (int i = 0; i < 200; i++) {
            client.send("PUB a 1\r\nx\r\n");
            assertThat(client.lines(2)).isEqualTo("MSG a 1 1\r\nx\r\n");
        }
    }

    @Test
    void subscriptionsAreRefusedBeforeTheHeapIsFull() throws IOException {
        RawClient client = gateway.client();
        StringBuilder many = new StringBuilder();
        for (int i = 0; i < 20_000; i++) {
            many.append("SUB s.").append(i).append(' ').append(i).append("\r\n");
        }
        client.send(many.toString());

        assertThat(client.barrier()).contains("-ERR 'maximum subscriptions exceeded'\r\n");
        client.send("PUB s.0 1\r\nx\r\n");
        assertThat(client.barrier()).isEqualTo("MSG s.0 0 1\r\nx\r\n");

        client.send("UNSUB 1\r\nUNSUB 2\r\nSUB later 30000\r\nPUB later 1\r\nx\r\n");
        assertThat(client.barrier()).isEqualTo("MSG later 30000 1\r\nx\r\n");
    }

    @Test
    void aClientWithFewSubscriptionsMaySubscribeAfterAnotherExhaustedTheBudget() throws IOException {
        RawClient greedy = gateway.client();
        greedy.send(IntStream.range(0, 15_000)
                .mapToObj(i -> "SUB s." + i + " " + i + "\r\n")
                .collect(Collectors.joining()));
        assertThat(greedy.barrier()).contains("maximum subscriptions exceeded");

        RawClient modest = gateway.client();
        modest.send("SUB mine 1\r\nPUB mine 1\r\nx\r\n");

        assertThat(modest.barrier()).isEqualTo("MSG mine 1 1\r\nx\r\n");
    }

    @Test
    void memoryIsReleasedWhenClientsDisconnect() throws IOException {
        RawClient client = gateway.client();
        client.send("SUB a 1\r\nSUB b 2\r\nPUB a 100000\r\n" + "x".repeat(100_000) + "\r\n");
        client.lines(2);
        assertThat(memory.subscriptions().heldBytes()).isPositive();

        client.send("UNSUB 1\r\nUNSUB 2\r\n");
        client.barrier();

        assertThat(memory.subscriptions().heldBytes()).isZero();
        assertThat(memory.outputs().heldBytes()).isZero();
    }

    private RawClient stuckSubscriber() throws IOException {
        RawClient stuck = gateway.client();
        stuck.send("SUB flood 1\r\n");
        stuck.barrier();
        return stuck;
    }

    private void flood(int megabytes) throws IOException {
        RawClient publisher = gateway.client();
        publisher.send(("PUB flood 1000000\r\n" + "x".repeat(1_000_000) + "\r\n").repeat(megabytes));
        publisher.barrier();
    }

    @Test
    void aPayloadCountsOnceForAllItsReceivers() throws IOException {
        for (int i = 0; i < 6; i++) {
            stuckSubscriber();
        }

        flood(16);

        assertThat(gateway.get().sessions().slowConsumers()).isZero();
        assertThat(memory.outputs().heldBytes()).isBetween(1L, 20_000_000L);
    }

    @Test
    void aKickedClientsUnreadOutputIsReleasedWhenItDisconnects() throws IOException {
        RawClient stuck = stuckSubscriber();
        flood(16);

        gateway.get().sessions().kick(1);
        await("it is kicked")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> gateway.get().sessions().count() == 1);
        stuck.close();

        await("its output is free")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> memory.outputs().heldBytes() == 0);
    }
}
