package io.tidemark.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.Fuzz;
import io.tidemark.gateway.route.proto.InterestChange;
import io.tidemark.gateway.route.proto.RouteItem;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes the frames from another node, or from anything that reaches its port. A corrupt frame closes the link. */
@Timeout(120)
class WireFuzzTest {
    private static byte[] frame(Consumer<BytesWriter> item) {
        BytesWriter out = new BytesWriter(64);
        item.accept(out);
        return out.toBytes().toArray();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aFrameIsReadOrRefused(long seed) {
        RouteItem interest = RouteItem.newBuilder()
                .setInterest(InterestChange.newBuilder()
                        .setAccount("A")
                        .setSubject("a.>")
                        .setCount(2))
                .build();
        Message message = new Message("a.b", "reply", Bytes.EMPTY, Bytes.utf8("hello"));
        List<byte[]> samples = List.of(
                frame(Wire.item(interest)),
                frame(Wire.call(7, 1, Bytes.utf8("request"))),
                frame(out -> new Wire.Encoder()
                        .write(out, new Delivery("A", "a.b", true, List.of("q"), 1, message, "edge"))),
                frame(out -> Collections.nCopies(3, new Delivery("A", "in", true, List.of(), 0, message))
                        .forEach(one -> new Wire.Encoder().write(out, one))));
        Fuzz.damage(seed, samples, 100_000, input -> {
            try {
                Wire.read(Bytes.wrap(input), new Wire.Texts(), new TakingRuns(), () -> false);
            } catch (IllegalArgumentException | IndexOutOfBoundsException | ArithmeticException refused) {
                // This closes the link.
            }
        });
    }

    private static final class TakingRuns implements Wire.Reader {
        @Override
        public void item(RouteItem item) {}

        @Override
        public void message(Delivery first, MessageRunReader run) {
            while (run.next()) {
                assertThat(run.subject().isEmpty()).isFalse();
            }
        }
    }
}
