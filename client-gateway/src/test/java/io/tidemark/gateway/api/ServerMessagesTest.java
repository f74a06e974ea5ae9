package io.tidemark.gateway.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.OutboxReplies;
import io.tidemark.gateway.api.advisory.Advisories;
import io.tidemark.gateway.api.request.ServerIdentity;
import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.StreamSubjects;
import io.tidemark.gateway.subject.SubjectOutbox;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.leader.context.AdvisorySink.Subject;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Messages that the server itself sends reach streams, even if they have no subscriber. */
class ServerMessagesTest {
    private static final String ACCOUNT = "$G";

    private final ApiFixture api = ApiFixture.standalone();
    private final StreamSubjects streams = new StreamSubjects();
    private final SubjectRouter router =
            new SubjectRouter(streams, new HeapBudget(1 << 30).subscriptions(), bound -> 0);
    private final SubjectOutbox outbox = new SubjectOutbox(router, new HeapBudget(1 << 30));
    private final List<String> stored = new ArrayList<>();

    ServerMessagesTest() {
        router.streams((account, message) -> stored.add(message.subject()));
    }

    private void createStream(String subject) {
        api.ask("STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"" + subject + "\"]}");
        streams.update(api.meta.image());
    }

    @Test
    void advisoriesAreStoredEvenWithoutASubscriber() {
        createStream("$JS.EVENT.ADVISORY.CONSUMER.MAX_DELIVERIES.>");
        Advisories advisories =
                new Advisories(new OutboxReplies(outbox), new ServerIdentity("n1", "N1", "127.0.0.1", "", ""), () -> 1);

        advisories.maxDeliveries(new Subject(ACCOUNT, "ORDERS", "worker"), 7, 5);
        advisories.nak(new Subject(ACCOUNT, "ORDERS", "worker"), 7, 1, 5);

        assertThat(stored).containsExactly("$JS.EVENT.ADVISORY.CONSUMER.MAX_DELIVERIES.ORDERS.worker");
    }

    @Test
    void answersAndConfirmationsAreStored() {
        createStream("inbox.*");

        new OutboxReplies(outbox).reply(ACCOUNT, "inbox.api", Bytes.EMPTY, Bytes.utf8("{}"));
        boolean sent = outbox.deliver(ACCOUNT, "inbox.ack", null, "inbox.ack", "", Bytes.EMPTY, Bytes.EMPTY);

        assertThat(sent).isTrue();
        assertThat(stored).containsExactly("inbox.api", "inbox.ack");
    }

    @Test
    void aNewConsumerDoesNotInvalidateTheRouteCache() {
        createStream("inbox.*");
        RouteCache cache = router.cacheFor(ACCOUNT);
        List<StreamTarget> known = router.streams(cache, "inbox.1");

        api.ask("CONSUMER.CREATE.S.c", "{\"stream_name\":\"S\",\"config\":{\"name\":\"c\"}}");
        streams.update(api.meta.image());
        assertThat(router.streams(cache, "inbox.1")).isSameAs(known);

        api.ask("STREAM.UPDATE.S", "{\"name\":\"S\",\"subjects\":[\"other\"]}");
        streams.update(api.meta.image());
        assertThat(router.streams(cache, "inbox.1")).isEmpty();
    }

    @Test
    void consumerDeliveriesAreNotStoredAgain() {
        createStream("inbox.*");

        boolean sent = outbox.deliver(ACCOUNT, "inbox.1", null, "orders.1", "$JS.ACK.1", Bytes.EMPTY, Bytes.EMPTY);

        assertThat(sent).isFalse();
        assertThat(outbox.hasInterest(ACCOUNT, "inbox.1", null)).isFalse();
        assertThat(stored).isEmpty();
    }
}
