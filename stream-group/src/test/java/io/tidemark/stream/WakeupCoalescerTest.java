package io.tidemark.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.local.LocalGroup;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.memory.MemoryStore;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.ProposerId;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamRequest;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.leader.LeaderFixtures;
import io.tidemark.stream.leader.desired.DesiredStream;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.model.message.MessageBlock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when a stream's leader is woken. The test controls the threads, the timers and the clock. */
final class WakeupCoalescerTest {
    private static final int STREAM = 3;
    private static final GroupId GROUP = new GroupId(new UUID(5, 6));

    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final List<Alarm> alarms = new ArrayList<>();
    private final QueueOutbox outbox = new QueueOutbox();
    private long nowNanos = 1;
    private long frames;

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1) {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            ScheduledFuture<?> never = super.schedule(() -> {}, 1, TimeUnit.DAYS);
            alarms.add(new Alarm(nowNanos + unit.toNanos(delay), task, never));
            return never;
        }
    };

    private final StreamGroups groups = new StreamGroups(
            new GroupRuntime(
                    pool::add,
                    timer,
                    () -> nowNanos,
                    () -> nowNanos,
                    () -> 42,
                    outbox,
                    LeaderFixtures.silentAdvisories(),
                    (stream, consumerId) -> {},
                    (account, copy, source) -> selector -> new CompletableFuture<>(),
                    (account, stream, command) -> new CompletableFuture<>()),
            new StoreLimits(0, Long.MAX_VALUE),
            () -> false,
            (stream, messages) -> null);

    private final LocalGroup<StreamEntry, StreamReply, StreamEffect> group = LocalGroup.startManual(
            groups.spec(GROUP, "test", List.of(), Set.of(STREAM)), new MemoryStore(), () -> nowNanos);

    private record Alarm(long atNanos, Runnable task, ScheduledFuture<?> future) {}

    @BeforeEach
    void hostOneStream() {
        groups.attach(group);
        DesiredConsumer consumer = new DesiredConsumer("c1", LeaderFixtures.pullConsumer("c"), 1, 5);
        groups.desired(
                GROUP,
                STREAM,
                new DesiredStream(
                        "id", "ACC", LeaderFixtures.stream(), 1, DesiredConsumers.of(List.of(consumer)), 0, 5));
        settle();
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void aBusyStreamsLeaderPollsOnATimerUntilTheMessagesStop() {
        becomeBusy();

        for (int i = 0; i < 100; i++) {
            assertThat(publishWakes()).isFalse();
        }
        assertThat(passOneLook()).as("woken by its timer").isTrue();
        assertThat(passOneLook()).as("finds that nothing has come").isTrue();

        assertThat(passOneLook()).isFalse();
        assertThat(publishWakes()).isTrue();
    }

    @Test
    void infrequentMessagesEachWakeTheLeaderAndSetNoTimer() {
        for (int i = 0; i < 10; i++) {
            assertThat(publishWakes()).isTrue();
            assertThat(passOneLook()).isFalse();
        }
    }

    @Test
    void aPullGetsCoalescedAndNewMessagesAtOnce() {
        becomeBusy();
        assertThat(publishWakes()).isFalse();
        long stored = frames;

        groups.handle(new StreamRequest.Pull(
                STREAM,
                "c",
                "inbox",
                new PullSpec((int) stored + 1, 0, false, 0, 0, StreamRequest.PriorityFields.NONE, "")));
        settle();
        assertThat(outbox.count()).isEqualTo(stored);

        assertThat(publishWakes()).isTrue();
        assertThat(outbox.count()).isEqualTo(stored + 1);
        assertThat(publishWakes()).as("behind the pull's end").isFalse();
    }

    @Test
    void aWaitingFetchIsNotifiedOfTheNextMessageAtOnce() {
        becomeBusy();
        MessageSelector next =
                new MessageSelector(MessageSelector.Kind.AWAITED, frames + 1, 0, List.of("s.a"), 1, 0, 0, 0);
        CompletableFuture<StreamResponse> read = groups.handle(new StreamRequest.ReadMessages(STREAM, next));
        settle();
        assertThat(read).isNotDone();

        assertThat(publishWakes()).isTrue();

        assertThat(read).isDone();
    }

    @Test
    void republishedMessagesAndOtherEffectsAreNotDelayed() {
        WakeupCoalescer wakeups = new WakeupCoalescer();
        for (int i = 0; i < WakeupCoalescer.BUSY_ENTRIES; i++) {
            wakeups.heard();
        }
        wakeups.after(false, 0);
        StreamEffect plain = new StreamEffect.MessagesArrived(STREAM, 1, 1, message(), List.of());

        assertThat(wakeups.canDefer(List.of(plain))).isTrue();
        assertThat(wakeups.canDefer(List.of(new StreamEffect.MessagesArrived(STREAM, 1, 1, message(), List.of(0L)))))
                .isFalse();
        assertThat(wakeups.canDefer(List.of(plain, new StreamEffect.MaintenanceNeeded(STREAM))))
                .isFalse();
    }

    private void becomeBusy() {
        for (int i = 0; i < WakeupCoalescer.BUSY_ENTRIES; i++) {
            assertThat(publishWakes()).isTrue();
        }
        passOneLook();
        assertThat(publishWakes()).isTrue();
    }

    private boolean publishWakes() {
        FrameOperation append = new FrameOperation.Append(message());
        groups.handle(new StreamRequest.Submit(
                STREAM, new StreamCommand.Frame(new ProposerId(1, 1, 1), ++frames, 16, Long.MAX_VALUE, append)));
        assertThat(group.applyNext()).isTrue();
        return settle();
    }

    private static MessageBlock message() {
        MessageBlock.Builder block = new MessageBlock.Builder(16);
        block.add(Bytes.utf8("s.a"), Bytes.EMPTY, Bytes.EMPTY);
        return block.build();
    }

    private boolean passOneLook() {
        nowNanos += WakeupCoalescer.LOOK_NANOS;
        List<Alarm> due = alarms.stream()
                .filter(alarm -> alarm.atNanos <= nowNanos && !alarm.future.isCancelled())
                .toList();
        alarms.removeAll(due);
        due.forEach(alarm -> alarm.task.run());
        return settle();
    }

    /** Returns whether the leader was woken. */
    private boolean settle() {
        boolean isWoken = !pool.isEmpty();
        while (!pool.isEmpty() || group.applyNext()) {
            if (!pool.isEmpty()) {
                pool.remove().run();
            }
        }
        return isWoken;
    }
}
