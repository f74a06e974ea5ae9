package io.tidemark.gateway.subject.interest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.InterestView;
import io.tidemark.gateway.subject.InternalSubscriber;
import io.tidemark.gateway.subject.LeafRouting;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.StreamSubjects;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.storage.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests leaf interest with two leafs from one cluster and one from another. */
class LeafInterestTest {
    private static final Message MESSAGE = new Message("jobs", "", Bytes.EMPTY, Bytes.EMPTY);

    private final SubjectRouter router =
            new SubjectRouter(new StreamSubjects(), HeapBudget.ofThisProcess().subscriptions(), bound -> 0);
    private final RouteCache cache = router.cacheFor("A");
    private final Edge east1 = new Edge("east");
    private final Edge east2 = new Edge("east");
    private final Edge west = new Edge("west");

    /** A leaf that records what is sent to it. */
    private static final class Edge implements Leaf {
        private final String origin;
        private final List<List<String>> sent = new ArrayList<>();

        Edge(String origin) {
            this.origin = origin;
        }

        @Override
        public String origin() {
            return origin;
        }

        @Override
        public boolean deliver(String to, Message message, List<String> queues) {
            sent.add(queues);
            return true;
        }
    }

    private void subscribe(Edge leaf, String queue, int count) {
        router.leafInterest(leaf, "A", "jobs", queue, count);
    }

    @Test
    void aMessageGoesToEachLeafOnceAndToOneMemberOfAGroup() {
        subscribe(east1, "", 1);
        subscribe(east1, "q", 3);
        subscribe(west, "q", 1);

        assertThat(router.send(cache, MESSAGE)).isTrue();

        assertThat(east1.sent).containsExactly(List.of("q"));
        assertThat(west.sent).isEmpty();
    }

    @Test
    void localQueueMembersArePreferredToThoseOnLeafs() {
        subscribe(east1, "q", 100);
        List<Message> taken = new ArrayList<>();
        router.subscribe("A", new Subscription(new InternalSubscriber(router, taken::add), "jobs", "q", "1", false));

        router.send(cache, MESSAGE);

        assertThat(taken).hasSize(1);
        assertThat(east1.sent).isEmpty();
    }

    @Test
    void nothingGoesBackToTheClusterThatItCameFrom() {
        subscribe(east1, "", 1);
        subscribe(east2, "q", 1);
        subscribe(west, "", 1);

        router.deliver(
                cache, new Delivery("A", "jobs", true, List.of("q"), 0, MESSAGE, "east"), Delivery.SHARED_HUB_LEVEL);

        assertThat(east1.sent).isEmpty();
        assertThat(east2.sent).isEmpty();
        assertThat(west.sent).containsExactly(List.of());
    }

    @Test
    void aLeafIsSentTheInterestOfOthers() throws Exception {
        InterestView seen =
                LeafRouting.open(router, east1, "A", "cluster").orElseThrow().localInterest(false, true);
        Set<String> changed = new HashSet<>();
        try (AutoCloseable watch = seen.watch((subject, queue) -> changed.add(subject + " " + queue), () -> {})) {
            subscribe(east1, "q", 2);
            assertThat(seen.count("jobs", "q")).isZero();

            subscribe(west, "q", 3);
            router.remoteInterest("n2", new LocalInterest("A", "jobs", "q", "east"), 10);
            router.remoteInterest("n3", new LocalInterest("A", "jobs", "q"), 4);

            assertThat(watch).isNotNull();
            assertThat(seen.count("jobs", "q")).isEqualTo(7);
            assertThat(seen.count("jobs", "")).isZero();
            assertThat(changed).containsExactly("jobs q");
        }

        subscribe(west, "q", 0);
        assertThat(seen.count("jobs", "q")).isEqualTo(4);
        changed.clear();
        seen.refresh();
        assertThat(changed).containsExactly("jobs q");
    }
}
