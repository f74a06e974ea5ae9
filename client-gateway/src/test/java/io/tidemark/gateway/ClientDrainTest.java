package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** No accepted message is lost when subscribers leave. Clients are assigned to event loops round-robin. */
class ClientDrainTest {
    @RegisterExtension
    final OpenGateway gateway = new OpenGateway();

    @Test
    void messagesPublishedBeforeAnUnsubscribeAreDelivered() throws IOException {
        RawClient subscriber = gateway.client();
        List<RawClient> publishers = List.of(gateway.client(), gateway.client());
        for (int i = 0; i < 400; i++) {
            subscriber.send("SUB t." + i + " " + i + "\r\n");
            subscriber.barrier();
            RawClient publisher = publishers.get(i % 2);
            publisher.send("PUB t." + i + " 1\r\nx\r\n");
            publisher.barrier();

            subscriber.send("UNSUB " + i + "\r\n");

            assertThat(subscriber.barrier()).isEqualTo("MSG t." + i + " " + i + " 1\r\nx\r\n");
        }
    }

    @Test
    void queueMembersWithAutoUnsubscribeEachGetTheirMaximum() throws IOException {
        RawClient publisher = gateway.client();
        for (int round = 0; round < 40; round++) {
            List<RawClient> members = List.of(gateway.client(), gateway.client(), gateway.client());
            for (RawClient member : members) {
                member.send("SUB t q 1\r\nUNSUB 1 5\r\n");
                member.barrier();
            }
            publisher.send("PUB t 1\r\nx\r\n".repeat(15));
            publisher.barrier();

            for (RawClient member : members) {
                assertThat(member.barrier()).isEqualTo("MSG t 1 1\r\nx\r\n".repeat(5));
            }
        }
    }

    @Test
    void requestsAreAnsweredWhileWorkersReplaceEachOther() throws Exception {
        RawClient requester = gateway.client();
        Thread requests = new Thread(() -> {
            try {
                requester.send("PUB t 1\r\nx\r\n".repeat(20_000));
                requester.barrier();
            } catch (IOException failed) {
                throw new java.io.UncheckedIOException(failed);
            }
        });
        RawClient worker = gateway.client();
        worker.send("SUB t q 1\r\n");
        worker.barrier();
        requests.start();

        int done = 0;
        while (requests.isAlive()) {
            RawClient next = gateway.client();
            next.send("SUB t q 1\r\n");
            next.barrier();
            worker.send("UNSUB 1\r\n");
            done += messages(worker.barrier());
            worker = next;
        }

        assertThat(done + messages(worker.barrier())).isEqualTo(20_000);
    }

    private static int messages(String received) {
        return received.split("MSG t ", -1).length - 1;
    }

    @Test
    void aLargePayloadArrivesWhole() throws IOException {
        RawClient subscriber = gateway.client();
        subscriber.send("SUB big 1\r\nSUB big 2\r\n");
        subscriber.barrier();
        String payload = "0123456789".repeat(100_000);

        gateway.client().send("PUB big 1000000\r\n" + payload + "\r\nPUB big 2\r\nhi\r\n");

        for (String sid : List.of("1", "2")) {
            assertThat(subscriber.lines(2)).isEqualTo("MSG big " + sid + " 1000000\r\n" + payload + "\r\n");
        }
        assertThat(subscriber.lines(4)).isEqualTo("MSG big 1 2\r\nhi\r\nMSG big 2 2\r\nhi\r\n");
    }
}
