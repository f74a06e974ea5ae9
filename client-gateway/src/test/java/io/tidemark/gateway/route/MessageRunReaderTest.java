package io.tidemark.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.route.proto.RouteItem;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MessageRunReaderTest {
    private final List<Delivery> received = new ArrayList<>();
    private int inRuns;

    @Test
    void aConsumersMessagesAfterTheFirstAreReadAsARun() {
        List<Delivery> sent = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            Bytes headers = Bytes.utf8("NATS/1.0\r\nLong: " + "x".repeat(i * 40) + "\r\n\r\n");
            sent.add(plain("inbox", new Message("s." + i, "$JS.ACK." + i, headers, Bytes.utf8("x"))));
        }

        assertThat(carried(sent)).isEqualTo(sent);
        assertThat(inRuns).isEqualTo(9);
    }

    @Test
    void aMessageThatIsTracedOrNotAsciiIsDecoded() {
        Bytes traced = Bytes.utf8("NATS/1.0\r\nNats-Trace-Dest: t\r\n\r\n");
        List<Delivery> sent = List.of(
                plain("a", new Message("a", "", Bytes.EMPTY, Bytes.EMPTY)),
                plain("a", new Message("a", "", traced, Bytes.EMPTY)),
                plain("a", new Message("caf\u00e9", "", Bytes.EMPTY, Bytes.EMPTY)),
                plain("a", new Message("a", "caf\u00e9", Bytes.EMPTY, Bytes.EMPTY)));

        assertThat(carried(sent)).isEqualTo(sent);
        assertThat(inRuns).isZero();
    }

    @Test
    void allMessagesArriveUnchangedAndInOrder() {
        SplittableRandom random = new SplittableRandom(1);
        List<Delivery> sent = new ArrayList<>();
        for (int i = 0; i < 3000; i++) {
            String to = mostly(random, "a", "a".repeat(200));
            Bytes payload = Bytes.wrap(new byte[mostly(random, random.nextInt(300), random.nextInt(70_000))]);
            sent.add(new Delivery(
                    mostly(random, "A", "B"),
                    to,
                    mostly(random, true, false),
                    mostly(random, List.of(), List.of("q")),
                    mostly(random, 0, 1),
                    new Message(mostly(random, to, "s"), mostly(random, "r." + i, ""), Bytes.EMPTY, payload),
                    mostly(random, "", "edge")));
        }

        assertThat(carried(sent)).isEqualTo(sent);
        assertThat(inRuns).isBetween(500, 2500);
    }

    private static <T> T mostly(SplittableRandom random, T usual, T rare) {
        return random.nextInt(10) == 0 ? rare : usual;
    }

    private static Delivery plain(String to, Message message) {
        return new Delivery("A", to, true, List.of(), 0, message);
    }

    private List<Delivery> carried(List<Delivery> sent) {
        BytesWriter frame = new BytesWriter(64).u8(0);
        Wire.Encoder encoder = new Wire.Encoder();
        sent.forEach(delivery -> encoder.write(frame, delivery));
        Wire.read(frame.toBytes().slice(1, frame.size()), new Wire.Texts(), new TakingAll(), () -> false);
        return received;
    }

    private final class TakingAll implements Wire.Reader {
        @Override
        public void item(RouteItem item) {
            throw new IllegalStateException("nobody sent " + item);
        }

        @Override
        public void message(Delivery first, MessageRunReader run) {
            received.add(first);
            while (run.next()) {
                inRuns++;
                Message message = new Message(run.subject().utf8(), run.reply().utf8(), run.headers(), run.payload());
                received.add(new Delivery(first.account(), first.to(), true, List.of(), 0, message));
            }
        }
    }
}
