package io.tidemark.gateway.sourcing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.wire.NatsHeaders;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamResponse.Messages;
import io.tidemark.stream.model.config.ConsumerConfig.AckPolicy;
import io.tidemark.stream.model.message.StoredMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests which deliveries reach a copy, and when they are acked. */
final class DeliveryBufferTest {
    private static final String FLOW = "$JS.FC.S.C.abcd";
    private static final Bytes PAYLOAD = Bytes.wrap(new byte[100_000]);

    private final BufferBudget budget = new BufferBudget(1_000_000);
    private final List<Long> responses = new ArrayList<>();
    private DeliveryBuffer buffer = buffer(AckPolicy.FLOW_CONTROL);

    @Test
    void nothingAfterALostDeliveryIsHandedOver() {
        deliver(1, 2, 4, 5);

        assertThat(sequences(1)).containsExactly(1L, 2L);
        assertThatThrownBy(() -> read(3)).hasCauseInstanceOf(DeliveryBuffer.Gap.class);
    }

    @Test
    void aHeartbeatRevealsThatTheLastDeliveryWasLost() {
        deliver(1);
        heartbeat("Nats-Last-Consumer: 2");

        assertThatThrownBy(() -> read(2)).hasCauseInstanceOf(DeliveryBuffer.Gap.class);
    }

    @Test
    void oneHeartbeatDoesNotClearTheLag() {
        var page = buffer.next(from(1));

        heartbeat("Nats-Last-Consumer: 0");

        assertThat(page.join().pending()).isEqualTo(100);
    }

    @Test
    void onlyStoredMessagesAreAcked() {
        deliver(1, 2, 3);
        requestFlowControl(FLOW);

        read(1);
        assertThat(responses).isEmpty();

        read(3);
        assertThat(responses).containsExactly(2L);
    }

    @Test
    void flowControlThatAcksNothingIsAnsweredAtOnceButOnlyOnItsOwnSubjects() {
        buffer = buffer(AckPolicy.NONE);
        deliver(1);

        requestFlowControl("orders.new");
        assertThat(responses).isEmpty();

        requestFlowControl(FLOW);
        assertThat(responses).containsExactly(0L);
    }

    @Test
    void repeatedRequestsShowThatResponsesAreLost() {
        heartbeat("Nats-Last-Consumer: 0", "Nats-Consumer-Stalled: " + FLOW);
        assertThat(buffer.losesResponses()).isFalse();

        for (int i = 0; i < 3; i++) {
            heartbeat("Nats-Last-Consumer: 0", "Nats-Consumer-Stalled: " + FLOW);
        }
        assertThat(buffer.losesResponses()).isTrue();
    }

    @Test
    void deliveriesBeyondTheBudgetAreDroppedAndAFullCopyReleasesItsShare() {
        deliver(LongStream.rangeClosed(1, 50).toArray());

        assertThat(sequences(1)).hasSize(10);

        Messages again = read(1);
        assertThat(again.messages().size() + again.pending()).isEqualTo(100);
        assertThat(budget.isHalfFull()).isFalse();
    }

    @Test
    void theLongAckSubjectIsUnderstood() {
        buffer.receive(new Message("s", "$JS.ACK.hub.HASH.S.C.1.7.1.99.3.more", Bytes.EMPTY, PAYLOAD));

        assertThat(read(1))
                .isEqualTo(new Messages(List.of(new StoredMessage(7, 99, "s", Bytes.EMPTY, PAYLOAD)), 3, 0, 0));
    }

    private DeliveryBuffer buffer(AckPolicy policy) {
        return new DeliveryBuffer(budget, policy, 100, (reply, stored) -> responses.add(stored.stream()));
    }

    /** The origin has 100 messages. */
    private void deliver(long... sequences) {
        for (long sequence : sequences) {
            buffer.receive(new Message(
                    "s",
                    "$JS.ACK.S.C.1.%1$d.%1$d.%1$d.%2$d".formatted(sequence, 100 - sequence),
                    Bytes.EMPTY,
                    PAYLOAD));
        }
    }

    private void requestFlowControl(String reply) {
        buffer.receive(new Message("to", reply, NatsHeaders.status(100, "FlowControl Request"), Bytes.EMPTY));
    }

    private void heartbeat(String... headers) {
        buffer.receive(new Message("to", "", NatsHeaders.status(100, "Idle Heartbeat", headers), Bytes.EMPTY));
    }

    private List<Long> sequences(long next) {
        return read(next).messages().stream().map(StoredMessage::sequence).toList();
    }

    private Messages read(long next) {
        return buffer.next(from(next)).join();
    }

    private static MessageSelector from(long next) {
        return new MessageSelector(MessageSelector.Kind.AWAITED, next, 0, List.of(), 100, 10 << 20, 0, 0);
    }
}
