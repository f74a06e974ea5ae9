package io.tidemark.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.raft.local.LocalGroup;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.memory.MemoryStore;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.ProposerId;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamReply.MessageOutcome;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.Ack;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.leader.LeaderFixtures;
import io.tidemark.stream.leader.desired.DesiredStream;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.model.config.StreamOrigins;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.port.AccountQuota;
import io.tidemark.stream.port.SourceStreams;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the runtime on real threads, with a single-member group. */
final class StreamGroupsTest {
    private static final long TIMEOUT_SECONDS = 60;
    private static final int STREAM = 3;
    private static final int FILE_LIMIT = 10_000;
    private static final GroupId GROUP = new GroupId(new UUID(5, 6));

    private final ExecutorService pool = Executors.newFixedThreadPool(2);
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
    private final QueueOutbox outbox = new QueueOutbox();
    private final AtomicBoolean diskFull = new AtomicBoolean();
    /** How many messages of a frame the account has room for; negative if unlimited. */
    private final AtomicInteger accountRoom = new AtomicInteger(-1);

    private final AtomicInteger claims = new AtomicInteger();
    private final BlockingQueue<OriginRead> originReads = new LinkedBlockingQueue<>();
    private final StreamGroups groups = new StreamGroups(
            new GroupRuntime(
                    pool,
                    timer,
                    System::nanoTime,
                    () -> System.currentTimeMillis() * 1_000_000L,
                    () -> 42,
                    outbox,
                    LeaderFixtures.silentAdvisories(),
                    (stream, consumerId) -> {},
                    (account, copy, source) -> this::readOrigin,
                    (account, stream, command) -> new CompletableFuture<>()),
            new StoreLimits(0, FILE_LIMIT),
            diskFull::get,
            (stream, messages) -> claim());
    private @Nullable LocalGroup<StreamEntry, StreamReply, StreamEffect> group;

    @BeforeEach
    void hostOneStream() {
        group = LocalGroup.start(
                groups.spec(GROUP, "test", List.of(), Set.of(STREAM)),
                new MemoryStore(),
                () -> System.currentTimeMillis() * 1_000_000L);
        groups.attach(group);
        groups.desired(
                GROUP,
                STREAM,
                new DesiredStream(
                        "id",
                        "ACC",
                        LeaderFixtures.stream(),
                        1,
                        DesiredConsumers.of(List.of(new DesiredConsumer("c1", LeaderFixtures.pullConsumer("c"), 1, 5))),
                        0,
                        5));
    }

    @AfterEach
    void stop() {
        groups.detach(GROUP);
        if (group != null) {
            group.close();
        }
        timer.shutdownNow();
        pool.shutdownNow();
    }

    @Test
    void aMessageGoesInThroughASubmitAndOutThroughAPull() throws Exception {
        StreamResponse.ConsumerStatuses described =
                (StreamResponse.ConsumerStatuses) ask(new StreamRequest.DescribeConsumers(STREAM, 5, List.of("c")));
        assertThat(described.consumers()).hasSize(1);
        submit("s.hello");

        ask(new StreamRequest.Pull(
                STREAM, "c", "inbox", new PullSpec(1, 0, false, 0, 0, StreamRequest.PriorityFields.NONE, "")));
        assertThat(outbox.next()).startsWith("inbox s.hello $JS.ACK.S.c.1.1.1.");
        ask(new StreamRequest.Acks(STREAM, "c", List.of(new Ack(Ack.AckKind.ACK, 1, 1, 1, -1, "", "confirm", null))));

        assertThat(outbox.next()).startsWith("confirm");
        described = (StreamResponse.ConsumerStatuses) ask(new StreamRequest.DescribeConsumers(STREAM, 5, List.of()));
        assertThat(described.consumers().get(0).floorStreamSequence()).isEqualTo(1);
    }

    @Test
    void aPullWaitsForALeaderThatIsNotReadyYet() throws Exception {
        GroupId young = new GroupId(new UUID(5, 7));
        try (LocalGroup<StreamEntry, StreamReply, StreamEffect> started =
                LocalGroup.start(groups.spec(young, "young", List.of(), Set.of(9)), new MemoryStore(), () -> 1)) {
            groups.attach(started);
            CompletableFuture<StreamResponse> pulled = groups.handle(new StreamRequest.Pull(
                    9, "c", "inbox", new PullSpec(1, 0, false, 0, 0, StreamRequest.PriorityFields.NONE, "")));

            DesiredConsumer consumer = new DesiredConsumer("c1", LeaderFixtures.pullConsumer("c"), 1, 5);
            groups.desired(
                    young,
                    9,
                    new DesiredStream(
                            "id", "ACC", LeaderFixtures.stream(), 1, DesiredConsumers.of(List.of(consumer)), 0, 5));

            assertThat(pulled.get(30, TimeUnit.SECONDS)).isEqualTo(new StreamResponse.Accepted());
        } finally {
            groups.detach(young);
        }
    }

    @Test
    void aMemberThatIsElectedWhileStoppingStartsNoLeader() {
        LocalGroup<StreamEntry, StreamReply, StreamEffect> member = Objects.requireNonNull(group);
        member.stepDown();
        groups.deleted(GROUP);
        List<Integer> led = new ArrayList<>();
        groups.watchLeaders((stream, leader) -> led.add(stream));

        member.lead();

        assertThat(led).isEmpty();
    }

    @Test
    void theStreamAndItsMessagesCanBeRead() throws Exception {
        ask(new StreamRequest.DescribeConsumers(STREAM, 5, List.of()));
        submit("s.a", "s.b", "s.a");

        StreamResponse.StreamStatus status =
                (StreamResponse.StreamStatus) ask(new StreamRequest.DescribeStream(STREAM, 5, true, ">", 0));
        StreamResponse.Messages last = (StreamResponse.Messages) ask(read(MessageSelector.Kind.LAST, 0, "s.a"));
        StreamResponse.Messages next = (StreamResponse.Messages) ask(read(MessageSelector.Kind.NEXT, 1, "s.a"));
        StreamResponse.Messages lasts =
                (StreamResponse.Messages) ask(read(MessageSelector.Kind.LAST_OF_EACH, 0, "s.>"));

        assertThat(status.subjects()).containsEntry("s.a", 2L).containsEntry("s.b", 1L);
        assertThat(status.consumerCount()).isEqualTo(1);
        assertThat(last.messages().get(0).sequence()).isEqualTo(3);
        assertThat(next.messages().get(0).sequence()).isEqualTo(1);
        assertThat(next.pending()).isEqualTo(1);
        assertThat(lasts.messages()).hasSize(1);
        assertThat(lasts.pending()).isEqualTo(1);
    }

    @Test
    void requestsForUnknownStreamsOrConsumersAreRejected() throws Exception {
        StreamResponse elsewhere = ask(new StreamRequest.DescribeConsumers(99, 0, List.of()));
        StreamResponse unknown = ask(new StreamRequest.Pull(
                STREAM, "nobody", "inbox", new PullSpec(1, 0, false, 0, 0, StreamRequest.PriorityFields.NONE, "")));

        assertThat(((StreamResponse.NotNow) elsewhere).reason()).isEqualTo(Reason.NOT_HOSTED);
        assertThat(unknown).isInstanceOf(StreamResponse.Refused.class);
    }

    private static FrameOperation append(int payloadBytes) {
        return new FrameOperation.Append(new MessageBlock.Builder(256)
                .add(Bytes.utf8("s.a"), Bytes.EMPTY, Bytes.wrap(new byte[payloadBytes]))
                .build());
    }

    /** The stream uses file storage, so the lack of memory storage doesn't affect it. */
    @Test
    void aFullNodeRejectsMessagesInOrderUntilThereIsRoomAgain() throws Exception {
        ask(new StreamRequest.DescribeConsumers(STREAM, 5, List.of()));
        FrameOperation large = append(6_000);

        assertThat(operate(1, large)).isInstanceOf(FrameOutcome.Appended.class);
        assertThat(operate(2, large)).isInstanceOf(FrameOutcome.Appended.class);
        FrameOutcome full = new FrameOutcome.Declined(JetStreamApiError.INSUFFICIENT_RESOURCES.rejected());
        assertThat(operate(3, large)).isEqualTo(full);
        assertThat(operate(4, large)).isEqualTo(full);
        assertThat(operate(2, large)).isInstanceOf(FrameOutcome.Appended.class);
        assertThat(operate(5, new FrameOperation.Purge("", 0, 0))).isEqualTo(new FrameOutcome.Purged(2));
        assertThat(operate(6, large)).isInstanceOf(FrameOutcome.Appended.class);
    }

    private AccountQuota.@Nullable Claim claim() {
        if (accountRoom.get() < 0) {
            return null;
        }
        claims.incrementAndGet();
        return new AccountQuota.Claim() {
            @Override
            public int count() {
                return accountRoom.get();
            }

            @Override
            public void release() {
                claims.decrementAndGet();
            }
        };
    }

    @Test
    void aStreamThatIsNotInItsLogYetIsNeverReportedAsNotFound() throws Exception {
        GroupId young = new GroupId(new UUID(5, 7));
        try (LocalGroup<StreamEntry, StreamReply, StreamEffect> started =
                LocalGroup.start(groups.spec(young, "young", List.of(), Set.of(9)), new MemoryStore(), () -> 1)) {
            groups.attach(started);
            StreamCommand purge = new StreamCommand.RemoveExpired(1);

            assertThat(groups.handle(new StreamRequest.Propose(9, purge)).get(30, TimeUnit.SECONDS))
                    .isInstanceOf(StreamResponse.NotNow.class);
        } finally {
            groups.detach(young);
        }
    }

    /** A message that is invalid for another reason, or is a duplicate, still gets that response. */
    @Test
    void aFullAccountRejectsOnlyMessagesThatTheStreamWouldStore() throws Exception {
        ask(new StreamRequest.DescribeConsumers(STREAM, 5, List.of()));
        Bytes foreign = Bytes.utf8("NATS/1.0\r\nNats-Expected-Stream: OTHER\r\n\r\n");
        FrameOperation three = new FrameOperation.Append(new MessageBlock.Builder(256)
                .add(Bytes.utf8("s.a"), Bytes.EMPTY, Bytes.EMPTY)
                .add(Bytes.utf8("s.b"), foreign, Bytes.EMPTY)
                .add(Bytes.utf8("s.c"), Bytes.EMPTY, Bytes.EMPTY)
                .build());
        MessageOutcome mismatch =
                new MessageOutcome.NotStored(1, JetStreamApiError.EXPECTED_STREAM_MISMATCH.rejected());
        Rejected full = JetStreamApiError.ACCOUNT_RESOURCES_EXCEEDED.rejected();

        accountRoom.set(1);

        assertThat(operate(1, three))
                .isEqualTo(new FrameOutcome.Appended(1, 1, List.of(mismatch, new MessageOutcome.NotStored(2, full))));
        accountRoom.set(0);
        assertThat(operate(2, three))
                .isEqualTo(new FrameOutcome.Appended(
                        0,
                        0,
                        List.of(
                                new MessageOutcome.NotStored(0, full),
                                mismatch,
                                new MessageOutcome.NotStored(2, full))));
        assertThat(claims).hasValue(0);
    }

    @Test
    void aFullDiskRefusesMessagesAndTakesDeletions() throws Exception {
        ask(new StreamRequest.DescribeConsumers(STREAM, 5, List.of()));
        FrameOperation small = append(10);
        assertThat(operate(1, small)).isInstanceOf(FrameOutcome.Appended.class);

        diskFull.set(true);

        assertThat(operate(2, small))
                .isEqualTo(new FrameOutcome.Declined(JetStreamApiError.INSUFFICIENT_RESOURCES.rejected()));
        assertThat(operate(3, new FrameOperation.Purge("", 0, 0))).isEqualTo(new FrameOutcome.Purged(1));
        diskFull.set(false);
        assertThat(operate(4, small)).isInstanceOf(FrameOutcome.Appended.class);
    }

    @Test
    void aFullDiskDefersCopyingFromAnotherStream() throws Exception {
        SourceStreams.Page page = new SourceStreams.Page(
                new StreamResponse.Messages(List.of(new StoredMessage(1, 1, "s.a", Bytes.EMPTY, Bytes.EMPTY)), 0, 1, 0),
                "origin",
                1);
        diskFull.set(true);
        StreamSource source = new StreamSource("O", 0, 0, "", List.of());
        groups.desired(
                GROUP,
                STREAM,
                new DesiredStream(
                        "id",
                        "ACC",
                        LeaderFixtures.stream().withOrigins(new StreamOrigins(null, List.of(source))),
                        1,
                        DesiredConsumers.NONE,
                        0,
                        6));
        nextOriginRead().page().complete(page);

        OriginRead again = nextOriginRead();
        StreamResponse.StreamStatus status =
                (StreamResponse.StreamStatus) ask(new StreamRequest.DescribeStream(STREAM, 6, false, null, 0));
        assertThat(again.selector().sequence()).isZero();
        assertThat(status.state().messages()).isZero();
        assertThat(status.origins().get(0).error()).containsIgnoringCase("insufficient");

        diskFull.set(false);
        again.page().complete(page);

        assertThat(nextOriginRead().selector().sequence()).isEqualTo(2);
    }

    private OriginRead nextOriginRead() throws InterruptedException {
        return Objects.requireNonNull(originReads.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    private CompletableFuture<SourceStreams.Page> readOrigin(MessageSelector selector) {
        OriginRead read = new OriginRead(selector, new CompletableFuture<>());
        originReads.add(read);
        return read.page();
    }

    /** A read that a stream sent to its origin. */
    private record OriginRead(MessageSelector selector, CompletableFuture<SourceStreams.Page> page) {}

    @Test
    void anInfoRequestThatCannotBeQueuedIsRetryable() throws Exception {
        StreamRequest early = new StreamRequest.DescribeStream(STREAM, 6, false, null, 0);
        for (int i = 0; i < 10_000; i++) {
            groups.handle(early);
        }

        assertThat(((StreamResponse.NotNow) ask(early)).reason()).isEqualTo(Reason.OVERLOADED);
    }

    @Test
    void aWaitingPullIsNotifiedWhenItsStreamIsDeleted() throws Exception {
        ask(new StreamRequest.DescribeConsumers(STREAM, 5, List.of()));
        ask(new StreamRequest.Pull(
                STREAM, "c", "inbox", new PullSpec(1, 0, false, 0, 0, StreamRequest.PriorityFields.NONE, "")));

        groups.deleted(GROUP);

        assertThat(outbox.next()).contains("409 Consumer Deleted");
    }

    /** A timer for the next deadline would keep the stream's messages in memory until it fires. */
    @Test
    void aDeletedStreamLeavesNoTimer() throws Exception {
        ask(new StreamRequest.DescribeConsumers(STREAM, 5, List.of()));
        submit("s.a");
        assertThat(timer.getQueue()).anySatisfy(StreamGroupsTest::isPending);

        groups.deleted(GROUP);

        pool.shutdown();
        assertThat(pool.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(timer.getQueue()).noneSatisfy(StreamGroupsTest::isPending);
    }

    @Test
    void aLargeMessageIsNeitherReadNorDeliveredUntilThereIsMemory() throws Exception {
        groups.limits(StoreLimits.UNLIMITED);
        ask(new StreamRequest.DescribeConsumers(STREAM, 5, List.of()));
        submit("s.small");
        operate(
                2,
                new FrameOperation.Append(new MessageBlock.Builder(0)
                        .add(Bytes.utf8("s.large"), Bytes.EMPTY, Bytes.wrap(new byte[3 << 20]))
                        .build()));
        outbox.hasRoomForLarge = false;

        ask(new StreamRequest.Pull(
                STREAM, "c", "inbox", new PullSpec(2, 0, false, 0, 0, StreamRequest.PriorityFields.NONE, "")));
        assertThat(outbox.next()).startsWith("inbox s.small");
        assertThat(ask(read(MessageSelector.Kind.LAST, 0, "s.small"))).isInstanceOf(StreamResponse.Messages.class);
        assertThat(ask(read(MessageSelector.Kind.LAST, 0, "s.large")).getClass())
                .isEqualTo(StreamResponse.NotNow.class);
        assertThat(outbox.count()).isZero();

        outbox.hasRoomForLarge = true;
        assertThat(outbox.next()).startsWith("inbox s.large");
        assertThat(ask(read(MessageSelector.Kind.LAST, 0, "s.large"))).isInstanceOf(StreamResponse.Messages.class);
    }

    private static void isPending(Runnable task) {
        assertThat(((Future<?>) task).isCancelled()).isFalse();
    }

    private static StreamRequest read(MessageSelector.Kind kind, long sequence, String subject) {
        return new StreamRequest.ReadMessages(
                STREAM, new MessageSelector(kind, sequence, 0, List.of(subject), 1, 0, 0, 0));
    }

    private void submit(String... subjects) throws Exception {
        MessageBlock.Builder block = new MessageBlock.Builder(256);
        for (String subject : subjects) {
            block.add(Bytes.utf8(subject), Bytes.EMPTY, Bytes.EMPTY);
        }
        operate(1, new FrameOperation.Append(block.build()));
    }

    private FrameOutcome operate(long number, FrameOperation operation) throws Exception {
        StreamResponse response = ask(new StreamRequest.Submit(
                STREAM, new StreamCommand.Frame(new ProposerId(1, 1, 1), number, 16, Long.MAX_VALUE, operation)));
        return ((StreamReply.FrameApplied) ((StreamResponse.Replied) response).reply()).outcome();
    }

    private StreamResponse ask(StreamRequest request) throws Exception {
        return groups.handle(request).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
