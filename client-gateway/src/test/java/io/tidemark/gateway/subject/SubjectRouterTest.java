package io.tidemark.gateway.subject;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.AccountImports.ImportRoute;
import io.tidemark.gateway.subject.interest.Links;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.gateway.subject.interest.LocalInterest;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.Receiver;
import io.tidemark.gateway.subject.interest.SubjectImport;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.storage.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SubjectRouterTest {
    private static final String ACCOUNT = "A";
    private static final Message MESSAGE = new Message("jobs", "", Bytes.EMPTY, Bytes.utf8("x"));

    private final SubjectRouter router =
            new SubjectRouter(new StreamSubjects(), new HeapBudget(1 << 30).subscriptions(), bound -> 0);
    private final RouteCache cache = router.cacheFor(ACCOUNT);
    private final Nodes nodes = new Nodes();

    @Test
    void anotherMemberGetsTheMessageIfTheChosenOneRefuses() {
        Member leaving = member();
        Member staying = member();
        leaving.hasLeft = true;

        assertThat(publish()).isTrue();

        assertThat(leaving.taken).isZero();
        assertThat(staying.taken).isEqualTo(1);
    }

    /** Messages that arrive during the update still find the import, and the event loops' cached routes stay valid. */
    @Test
    void anUnchangedImportIsNotTouched() {
        router.imports(new AccountImports(List.of(way("x"), way("y")), Map.of()));
        long before = cache.account.interest().generation();

        router.imports(new AccountImports(List.of(way("x"), way("y")), Map.of()));
        assertThat(cache.account.interest().generation()).isEqualTo(before);

        router.imports(new AccountImports(List.of(way("y")), Map.of()));
        assertThat(cache.account.interest().generation()).isEqualTo(before + 1);
    }

    private static ImportRoute way(String subject) {
        return new ImportRoute(ACCOUNT, subject, new SubjectImport("B", SubjectImport.mapper(subject, subject), null));
    }

    @Test
    void aMessageIsUndeliveredIfAllMembersRefuse() {
        member().hasLeft = true;

        assertThat(publish()).isFalse();
    }

    @Test
    void aMemberThatJoinedWhileTheOthersLeftGetsTheMessage() {
        Member leaving = member();
        leaving.hasLeft = true;
        leaving.onRefusal = this::member;

        assertThat(publish()).isTrue();
    }

    @Test
    void aRemoteMemberGetsTheMessageIfNoLocalOneIsLeft() {
        router.links(nodes);
        member().hasLeft = true;
        router.remoteInterest("n2", new LocalInterest(ACCOUNT, "jobs", "q"), 1);

        assertThat(publish()).isTrue();
        assertThat(nodes.sent)
                .singleElement()
                .satisfies(sent -> assertThat(sent.queues()).containsExactly("q"));
    }

    @Test
    void aNodeWithoutALinkGetsNoMessages() {
        router.links(nodes);
        router.remoteInterest("n2", new LocalInterest(ACCOUNT, "jobs", "q"), 1);
        router.remoteInterest("n2", new LocalInterest(ACCOUNT, "jobs", ""), 1);
        nodes.down.add("n2");

        assertThat(publish()).isFalse();
    }

    @Test
    void aMessageForDepartedMembersIsForwardedUpToAHopLimit() {
        router.links(nodes);
        member().hasLeft = true;
        router.remoteInterest("n3", new LocalInterest(ACCOUNT, "jobs", "q"), 1);

        router.deliver(
                cache, new Delivery(ACCOUNT, "jobs", false, List.of("q"), 0, MESSAGE), Delivery.SHARED_HUB_LEVEL);
        assertThat(nodes.sent).extracting(Delivery::hops).containsExactly(1);

        router.deliver(
                cache, new Delivery(ACCOUNT, "jobs", false, List.of("q"), 3, MESSAGE), Delivery.SHARED_HUB_LEVEL);
        assertThat(nodes.sent).hasSize(1);
        assertThat(router.undelivered()).isEqualTo(1);
    }

    @Test
    void aMessageForAQueueGroupThatIsGoneIsCounted() {
        router.deliver(
                cache, new Delivery(ACCOUNT, "jobs", false, List.of("q"), 0, MESSAGE), Delivery.SHARED_HUB_LEVEL);

        assertThat(router.undelivered()).isEqualTo(1);
    }

    @Test
    void anotherMemberGetsAMessageThatLinksRefuse() {
        behindAFullLink("n2", "q");
        behindAFullLink("n3", "q");
        Member here = member();

        assertThat(publish()).isTrue();

        assertThat(here.taken).isEqualTo(1);
        assertThat(router.undelivered()).isZero();
    }

    @Test
    void aMessageThatAllLinksRefuseIsUndeliveredAndCounted() {
        behindAFullLink("n2", "q");
        behindAFullLink("n3", "");

        assertThat(publish()).isFalse();

        assertThat(router.undelivered()).isEqualTo(2);
    }

    @Test
    void aReplyForwarderKeepsAnAnswerThatTheLinkRefuses() {
        ReplyForwarder replyForwarder = new ReplyForwarder(router, ACCOUNT, new HeapBudget(1 << 20).outputs());
        replyForwarder.listen("jobs");
        publish();
        behindAFullLink("n2", "");

        assertThat(replyForwarder.forward()).isFalse();
        nodes.full.clear();

        assertThat(replyForwarder.forward()).isTrue();
        assertThat(nodes.sent).hasSize(1);
        assertThat(router.undelivered()).isZero();
    }

    @Test
    void oneAccountsRequestFloodDoesNotEvictAnothersPendingReply() {
        Member asker = member();
        ImportReplies replies = new ImportReplies(router, () -> 0);
        replies.hear("SERVICE");
        SubjectImport.Answers once = new SubjectImport.Answers(false, Duration.ofMinutes(2));
        String reply = replies.open(ACCOUNT, "SERVICE", "jobs", once, false);
        for (int i = 0; i < ImportReplies.MAX_PENDING; i++) {
            replies.open("GREEDY", "SERVICE", "inbox", once, false);
        }

        router.send("SERVICE", new Message(reply, "", Bytes.EMPTY, Bytes.EMPTY));

        assertThat(asker.taken).isEqualTo(1);
    }

    @Test
    void eachOfSeveralResponsesRestartsTheTimeout() {
        Member asker = member();
        AtomicLong now = new AtomicLong();
        ImportReplies replies = new ImportReplies(router, now::get);
        replies.hear("SERVICE");
        String reply =
                replies.open(ACCOUNT, "SERVICE", "jobs", new SubjectImport.Answers(true, Duration.ofNanos(10)), false);

        for (long at : List.of(8L, 16L, 24L, 35L)) {
            now.set(at);
            router.send("SERVICE", new Message(reply, "", Bytes.EMPTY, Bytes.EMPTY));
        }

        assertThat(asker.taken).isEqualTo(3);
    }

    private void behindAFullLink(String node, String queue) {
        router.links(nodes);
        router.remoteInterest(node, new LocalInterest(ACCOUNT, "jobs", queue), 1);
        nodes.full.add(node);
    }

    @Test
    void interestStaysVisibleWhileItsWeightChanges() throws InterruptedException {
        router.links(nodes);
        router.remoteInterest("n2", new LocalInterest(ACCOUNT, "jobs", "q"), 1);
        Thread changes = new Thread(() -> {
            for (int i = 0; i < 20_000; i++) {
                router.remoteInterest("n2", new LocalInterest(ACCOUNT, "jobs", "q"), 1 + i % 3);
            }
        });
        changes.start();

        int missed = 0;
        while (changes.isAlive()) {
            missed += publish() ? 0 : 1;
        }

        assertThat(missed).isZero();
    }

    private boolean publish() {
        return router.send(cache, MESSAGE);
    }

    private Member member() {
        Member member = new Member();
        router.subscribe(ACCOUNT, new Subscription(member, "jobs", "q", "1", false));
        return member;
    }

    private static final class Member implements Receiver {
        private boolean hasLeft;
        private Runnable onRefusal = () -> {};
        private int taken;

        @Override
        public boolean deliver(Subscription subscription, Message message) {
            if (hasLeft) {
                onRefusal.run();
                return false;
            }
            taken++;
            return true;
        }
    }

    /** Fake remote nodes that record the messages sent to them. */
    private static final class Nodes implements Links {
        private final List<Delivery> sent = new ArrayList<>();
        private final Set<String> down = new HashSet<>();
        private final Set<String> full = new HashSet<>();

        @Override
        public void announce(LocalInterest changed) {}

        @Override
        public boolean send(String node, Delivery delivery) {
            return !down.contains(node) && !full.contains(node) && sent.add(delivery);
        }

        @Override
        public boolean isUp(String node) {
            return !down.contains(node);
        }

        @Override
        public void streamsChanged(LocalInterest changed) {}
    }
}
