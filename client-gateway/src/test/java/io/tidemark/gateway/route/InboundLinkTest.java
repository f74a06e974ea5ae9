package io.tidemark.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.route.proto.Acquaintance;
import io.tidemark.gateway.route.proto.InterestChange;
import io.tidemark.gateway.route.proto.RouteItem;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.StreamSubjects;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.recovery.Fence;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesWriter;
import io.tidemark.stream.model.message.MessageRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class InboundLinkTest {
    private static final Announcement OTHER = new Announcement(
            new PeerId("n2", "00000002"),
            "process",
            Announcement.Standing.MEMBER,
            "cluster",
            "",
            "n2:7222",
            "n2:6222",
            "n2:4222",
            FeatureLevels.BUILD.upTo(1),
            false);
    private static final RouteItem HELLO = Wire.hello("cluster", false, OTHER);
    private static final RouteItem INTEREST = RouteItem.newBuilder()
            .setInterest(InterestChange.newBuilder().setSubject("a").setCount(1))
            .build();

    private final SubjectRouter router =
            new SubjectRouter(new StreamSubjects(), new HeapBudget(1 << 20).subscriptions(), bound -> 0);
    private final RecordingLine line = new RecordingLine();
    private final List<String> told = new ArrayList<>();
    private Bytes answer = Bytes.EMPTY;
    private final InboundLink link = new InboundLink(line, new HeapBudget(1 << 20).links(), new RecordingEvents());

    @Test
    void framesAfterTheCloseAreIgnored() {
        receive(HELLO, INTEREST);

        link.close();
        receive(INTEREST);

        assertThat(told).containsExactly("hello n2", "interest a", "down");
        assertThat(line.closed).isEqualTo(1);
    }

    @Test
    void aCloseIsReportedOnce() {
        receive(HELLO);

        link.close();
        link.close();
        link.closed("gone");

        assertThat(told).containsExactly("hello n2", "down");
        assertThat(line.closed).isEqualTo(1);
    }

    @Test
    void anOversizedResponseFailsOnlyItsOwnCall() {
        receive(HELLO);
        answer = Bytes.wrap(new byte[Wire.MAX_BODY_BYTES + 1]);

        BytesWriter call = new BytesWriter(64);
        Wire.call(7, 1, Bytes.EMPTY).accept(call);
        link.frame(call.toBytes());

        assertThat(line.written).hasSize(1);
        List<String> replies = new ArrayList<>();
        Wire.read(line.written.get(0), new Wire.Texts(), new Replies(replies), () -> false);
        assertThat(replies)
                .hasSize(1)
                .first()
                .asString()
                .startsWith("7 UNKNOWN_OUTCOME ")
                .contains("82837504 at most");
    }

    @Test
    void aLostLinksLargeInterestIsRemovedInTheBackgroundButItsSuccessorsIsKept() {
        List<Runnable> aside = new ArrayList<>();
        AnnouncedInterest announced = new AnnouncedInterest(router, aside::add);
        InboundLink successor = new InboundLink(line, new HeapBudget(1 << 20).links(), new RecordingEvents());
        for (InboundLink one : List.of(link, successor)) {
            one.item(HELLO);
            announced.begin(one);
        }
        for (int i = 0; i <= AnnouncedInterest.FEW; i++) {
            announced.change(
                    link,
                    INTEREST.getInterest().toBuilder().setSubject("s." + i).build());
        }

        announced.end(link);
        assertThat(router.subscriptionCount()).isEqualTo(AnnouncedInterest.FEW + 1);
        announced.change(
                successor, INTEREST.getInterest().toBuilder().setSubject("s.7").build());
        aside.forEach(Runnable::run);

        assertThat(router.subscriptionCount()).isEqualTo(1);
    }

    private record Replies(List<String> heard) implements Wire.Reader {
        @Override
        public void item(RouteItem item) {}

        @Override
        public void reply(long id, int failure, Bytes answer) {
            heard.add(id + " " + (failure == 0 ? "answered" : Wire.reason(failure)) + " " + answer.utf8());
        }
    }

    private void receive(RouteItem... items) {
        BytesWriter frame = new BytesWriter(64);
        for (RouteItem item : items) {
            Wire.item(item).accept(frame);
        }
        link.frame(frame.toBytes());
    }

    private final class RecordingEvents implements InboundLink.Events {
        @Override
        public @Nullable String refusalReason(String clusterName, Announcement theirs) {
            return null;
        }

        @Override
        public Optional<Fence.State> fenceAgainst(Announcement theirs) {
            return Optional.empty();
        }

        @Override
        public void hello(InboundLink from, Announcement theirs) {
            told.add("hello " + theirs.id().node());
        }

        @Override
        public void interest(InboundLink from, InterestChange change) {
            told.add("interest " + change.getSubject());
        }

        @Override
        public void knownPeers(List<Acquaintance> nodes) {
            nodes.forEach(node -> told.add("knows " + node.getNode()));
        }

        @Override
        public void interestComplete(InboundLink from) {
            told.add("interest complete");
        }

        @Override
        public void message(RouteCache cache, Delivery delivery, Announcement sender) {
            told.add("message " + delivery.to());
        }

        @Override
        public void run(RouteCache cache, String to, MessageRun run) {
            told.add("run " + to);
        }

        @Override
        public RouteCache cacheFor(String account) {
            return router.cacheFor(account);
        }

        @Override
        public CompletableFuture<Bytes> call(int service, Bytes request) {
            return CompletableFuture.completedFuture(answer);
        }

        @Override
        public void down(InboundLink from) {
            told.add("down");
        }
    }

    /** A link stream that accepts every frame. */
    private static final class RecordingLine implements LinkStream {
        private final List<Bytes> written = new ArrayList<>();
        private int closed;

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void write(Bytes frame) {
            written.add(frame);
        }

        @Override
        public void close() {
            closed++;
        }

        @Override
        public String remoteHost() {
            return "";
        }
    }
}
