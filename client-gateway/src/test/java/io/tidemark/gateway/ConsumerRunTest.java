package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.subject.SubjectOutbox;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.MessageRun;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A consumer's messages are delivered in runs, at the subscriber's pace, if exactly one plain subscription receives
 * them.
 */
class ConsumerRunTest {
    @RegisterExtension
    final OpenGateway gateway = new OpenGateway();

    private final TwoMessages run = new TwoMessages();

    private String offerTo(String subscriptions) throws IOException {
        RawClient client = gateway.stranger();
        client.send("CONNECT {\"verbose\":false,\"headers\":true}\r\n" + subscriptions.replace(";", "\r\n"));
        client.barrier();
        gateway.get().outbox().deliver("$G", "in", run);
        return client.barrier();
    }

    @Test
    void aSingleSubscriptionGetsTheWholeRun() throws IOException {
        assertThat(offerTo("SUB in 7;")).isEqualTo("MSG stored 7 ack.1 1\r\nx\r\nMSG stored 7 ack.2 1\r\nx\r\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "SUB in 1;SUB * 2;", "SUB in 1;SUB in group 2;", "SUB in 1;UNSUB 1 1;"})
    void otherSubscriptionSetsLeaveTheRunUntouched(String subscriptions) throws IOException {
        assertThat(offerTo(subscriptions)).isEmpty();
        assertThat(run.taken).isZero();
    }

    @Test
    void aConsumerPausesBeforeItsOnlySubscriberIsClosedAsSlow() throws IOException {
        SubjectOutbox outbox = gateway.get().outbox();
        Bytes megabyte = Bytes.wrap(new byte[1 << 20]);
        RawClient slow = gateway.client();
        slow.send("SUB in 1\r\n");
        slow.barrier();

        for (int sent = 0; sent < 100 && outbox.hasRoom("$G", "in"); sent++) {
            assertThat(outbox.deliver("$G", "in", null, "stored", "", Bytes.EMPTY, megabyte))
                    .isTrue();
        }
        assertThat(outbox.hasRoom("$G", "in")).isFalse();

        RawClient other = gateway.client();
        other.send("SUB in 1\r\n");
        other.barrier();
        assertThat(outbox.hasRoom("$G", "in")).isTrue();
    }

    private static final class TwoMessages implements MessageRun {
        private int taken;

        @Override
        public boolean next() {
            boolean hasMore = taken < 2;
            taken += hasMore ? 1 : 0;
            return hasMore;
        }

        @Override
        public Bytes subject() {
            return Bytes.utf8("stored");
        }

        @Override
        public Bytes reply() {
            return Bytes.utf8("ack." + taken);
        }

        @Override
        public Bytes headers() {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes payload() {
            return Bytes.utf8("x");
        }

        @Override
        public long takenBytes() {
            return taken;
        }
    }
}
