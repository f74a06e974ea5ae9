package io.tidemark.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.route.proto.RouteItem;
import io.tidemark.gateway.subject.Backpressure;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.storage.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SenderTest {
    private final List<Bytes> frames = new ArrayList<>();
    private boolean isReady = true;
    private final HeapBudget.Share memory = new HeapBudget(128 << 20).links();
    private final Sender sender = new Sender(memory, Runnable::run, () -> isReady, frames::add);

    @BeforeEach
    void forgetOtherTests() {
        Backpressure.takeFull();
    }

    @Test
    void messagesArriveUnchanged() {
        Delivery shown = new Delivery(
                "A",
                "deliver.here",
                true,
                List.of("q", "workers"),
                2,
                new Message("orders.1", "re.ply", Bytes.utf8("NATS/1.0\r\n\r\n"), Bytes.utf8("x")));
        Delivery plain = new Delivery("A", "s", false, List.of(), 0, new Message("s", "", Bytes.EMPTY, Bytes.EMPTY));

        sender.send(shown);
        sender.send(plain);

        assertThat(received()).containsExactly(shown, plain);
    }

    @Test
    void messagesQueuedWhileTheLinkIsBusyAreSentTogether() {
        isReady = false;
        for (int i = 0; i < 100; i++) {
            sender.send(delivery(10));
        }
        isReady = true;
        sender.resume();

        assertThat(frames).hasSize(1);
        assertThat(received()).hasSize(100);
    }

    @Test
    void aBusyLinksFramesFitTheirInitialArrays() {
        isReady = false;
        for (int i = 0; i < 2_000; i++) {
            sender.send(delivery(300));
        }
        isReady = true;
        sender.resume();

        assertThat(received()).hasSize(2_000);
        assertThat(frames)
                .hasSize(5)
                .allSatisfy(frame -> assertThat(frame.array().length).isEqualTo(128 << 10));
    }

    @Test
    void aFullLinkPausesPublishersAndDropsNothing() {
        isReady = false;
        int sent = 0;
        while (Backpressure.takeFull().isEmpty()) {
            assertThat(sender.send(delivery(100_000))).isTrue();
            sent++;
        }
        List<String> told = new ArrayList<>();
        sender.whenRoom(() -> told.add("room"));
        assertThat(told).isEmpty();

        isReady = true;
        sender.resume();

        assertThat(told).containsExactly("room");
        assertThat(received()).hasSize(sent);
        assertThat(sender.takeDropped()).isZero();
    }

    @Test
    void messagesBeyondTheBoundAreDroppedAndCountedIfTheSenderCantBePaused() {
        isReady = false;
        int taken = 0;
        while (sender.send(delivery(1_000_000))) {
            taken++;
        }

        assertThat(taken).isEqualTo(34);
        assertThat(sender.takeDropped()).isEqualTo(1);
        assertThat(sender.takeDropped()).isZero();
    }

    @Test
    void queuedBytesCountTowardMemoryAndAFullBudgetSparesLinksThatKeepUp() {
        isReady = false;
        sender.send(delivery(1_000_000));
        assertThat(memory.heldBytes()).isEqualTo(sender.queuedBytes());

        memory.add(1 << 30);
        assertThat(sender.send(delivery(1_000_000))).isTrue();

        sender.close();
        assertThat(memory.heldBytes()).isEqualTo(1 << 30);
    }

    @Test
    void consumersAreNotStarvedOnALinkThatPublishersHaveFilled() {
        Delivery stored = new Delivery(
                "A", "inbox", true, List.of(), 0, delivery(1_000_000).message());
        isReady = false;
        while (Backpressure.takeFull().isEmpty()) {
            sender.send(delivery(1_000_000));
        }

        int taken = 0;
        while (sender.hasRoomForConsumers()) {
            assertThat(sender.send(stored)).isTrue();
            taken++;
        }
        assertThat(taken).isEqualTo(5);

        isReady = true;
        sender.resume();
        assertThat(sender.hasRoomForConsumers()).isTrue();
    }

    @Test
    void publishersResumeWhenTheLinkCloses() {
        isReady = false;
        while (Backpressure.takeFull().isEmpty()) {
            sender.send(delivery(100_000));
        }
        List<String> told = new ArrayList<>();
        sender.whenRoom(() -> told.add("held"));

        assertThat(sender.close()).isPositive();
        sender.whenRoom(() -> told.add("late"));

        assertThat(told).containsExactly("held", "late");
        assertThat(sender.send(delivery(1))).isFalse();
    }

    private static Delivery delivery(int bytes) {
        return new Delivery(
                "A", "s", true, List.of(), 0, new Message("s", "", Bytes.EMPTY, Bytes.wrap(new byte[bytes])));
    }

    @Test
    void sentBytesAreNoLongerCounted() {
        for (int i = 0; i < 100; i++) {
            sender.send(delivery(10));
        }

        assertThat(received()).hasSize(100);
        assertThat(sender.close()).isZero();
    }

    private List<Delivery> received() {
        List<Delivery> received = new ArrayList<>();
        Wire.Texts texts = new Wire.Texts();
        for (Bytes frame : frames) {
            Wire.read(
                    frame,
                    texts,
                    new Wire.Reader() {
                        @Override
                        public void item(RouteItem item) {
                            throw new IllegalStateException("nobody sent " + item);
                        }

                        @Override
                        public void message(Delivery delivery, MessageRunReader runReader) {
                            received.add(delivery);
                        }
                    },
                    () -> false);
        }
        return received;
    }
}
