package io.tidemark.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.StreamSubjects;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.raft.PeerId;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class LinkMaintainerTest {
    @Test
    void aFailureDoesNotStopTheDialling() throws InterruptedException {
        LinkTable links = new LinkTable(
                LinkTableTest.config(List.of("127.0.0.1:1")),
                new PeerId("n1", "00000001"),
                new SubjectRouter(new StreamSubjects(), new HeapBudget(1 << 20).subscriptions(), bound -> 0));
        links.announce(LinkTableTest.announcement("n1"));
        CountDownLatch attempts = new CountDownLatch(2);

        try (LinkMaintainer maintainer = new LinkMaintainer(links, address -> {
            attempts.countDown();
            throw new IllegalStateException("fails on purpose");
        })) {
            maintainer.start();

            assertThat(attempts.await(1, TimeUnit.MINUTES)).isTrue();
        }
    }
}
