package io.tidemark.gateway.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.StreamSubjects;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.stream.model.JetStreamApiError;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the exact text of publish acks, since clients compare some of them with nats-server's. */
class PubAcksTest {
    private static final StreamTarget ORDERS = new StreamTarget(1, "ORDERS", false);

    private final SubjectRouter router =
            new SubjectRouter(new StreamSubjects(), new HeapBudget(1 << 30).subscriptions(), bound -> 0);
    private final RouteCache account = router.cacheFor("$G");
    private final List<String> acks = new ArrayList<>();

    PubAcksTest() {
        router.subscribe(
                "$G",
                new Subscription(
                        (subscription, message) -> acks.add(message.payload().utf8()), "ack", "", "1", false));
    }

    @Test
    void sequencesAreWrittenWhole() {
        PubAcks sent = new PubAcks(router, "");

        sent.stored(account, "ack", ORDERS, 1);
        sent.stored(account, "ack", ORDERS, Long.MAX_VALUE);
        sent.duplicate(account, "ack", ORDERS, 10);

        assertThat(acks)
                .containsExactly(
                        "{\"stream\":\"ORDERS\",\"seq\":1}",
                        "{\"stream\":\"ORDERS\",\"seq\":9223372036854775807}",
                        "{\"stream\":\"ORDERS\",\"seq\":10,\"duplicate\": true}");
    }

    @Test
    void theDomainIsWrittenNextToTheStream() {
        new PubAcks(router, "hub").stored(account, "ack", new StreamTarget(1, "A\"B", false), 7);

        assertThat(acks).containsExactly("{\"stream\":\"A\\\"B\",\"domain\":\"hub\",\"seq\":7}");
    }

    @Test
    void aRefusalHasTheReasonAndNoSequence() {
        new PubAcks(router, "").rejected(account, "ack", ORDERS, JetStreamApiError.WRONG_LAST_SEQUENCE.with("4"));

        assertThat(acks)
                .containsExactly(
                        "{\"error\":{\"code\":400,\"err_code\":10071,\"description\":\"wrong last sequence: 4\"},"
                                + "\"stream\":\"ORDERS\",\"seq\":0}");
    }
}
