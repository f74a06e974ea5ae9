package io.tidemark.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.subject.Backpressure;
import io.tidemark.gateway.subject.interest.InternalService.Request;
import io.tidemark.gateway.subject.interest.InternalService.Requester;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.storage.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StoreRelayTest {
    private static final Bytes MEGABYTE = Bytes.wrap(new byte[1 << 20]);

    private final List<String> sent = new ArrayList<>();
    private CompletableFuture<Void> heard = new CompletableFuture<>();
    private final StoreRelay relay = new StoreRelay(new StoreRelay.Others() {
        @Override
        public List<String> storeNodes() {
            return List.of("a");
        }

        @Override
        public long announcedChanges() {
            return 1;
        }

        @Override
        public CompletableFuture<Void> heard() {
            return heard;
        }

        @Override
        public boolean send(String node, Delivery delivery) {
            return sent.add(delivery.to());
        }
    });

    private boolean offer() {
        return relay.offer(new Request(
                "$JS.API.X", "inbox", Bytes.EMPTY, MEGABYTE, new Requester("A", "", 1, 0, subject -> true)));
    }

    @Test
    void clientsArePausedByALongQueueAndRefusedBeyondItsBound() {
        Backpressure.takeFull(); // Clears state that other tests left on this thread.
        for (int i = 0; i < 8; i++) {
            assertThat(offer()).isTrue();
        }
        List<Backpressure.Room> full = Backpressure.takeFull();
        assertThat(full).containsExactly(relay);
        List<String> resumed = new ArrayList<>();
        full.get(0).whenRoom(() -> resumed.add("client"));
        int taken = 8;
        while (offer()) {
            taken++;
        }
        Backpressure.takeFull();

        assertThat(taken).isBetween(60, 70);
        assertThat(sent).isEmpty();
        assertThat(resumed).isEmpty();

        heard.complete(null);

        assertThat(sent).hasSize(taken);
        assertThat(resumed).containsExactly("client");
        assertThat(offer()).isTrue();
    }
}
