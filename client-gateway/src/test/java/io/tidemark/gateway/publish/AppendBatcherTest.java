package io.tidemark.gateway.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.memory.HeapBudget;
import io.tidemark.gateway.subject.RouteCache;
import io.tidemark.gateway.subject.StreamSubjects;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.subject.interest.Receiver;
import io.tidemark.gateway.subject.interest.StreamTarget;
import io.tidemark.gateway.subject.interest.Subscription;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamResponse;
import io.tidemark.stream.model.JetStreamApiError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AppendBatcherTest {
    private static final StreamTarget STREAM = new StreamTarget(1, "S", false);

    private final ManualLoop loop = new ManualLoop();
    private final FakeStream stream = new FakeStream();
    private final HeapBudget memory = new HeapBudget(1 << 30);
    private final StreamSubjects subjects = new StreamSubjects();
    private final SubjectRouter router = new SubjectRouter(subjects, memory.subscriptions(), bound -> 0);
    private final RouteCache account = router.cacheFor("$G");
    private final AppendBatcher batcher =
            new AppendBatcher(77, 0, stream, loop, router, new PubAcks(router, ""), memory.frames());
    private final List<String> acks = new ArrayList<>();

    AppendBatcherTest() {
        router.subscribe("$G", new Subscription(new AckReader(), "ack.>", "", "1", false));
    }

    @Test
    void aBurstIsSentInOneFrameAndIsAckedInOrder() {
        publish("a", "b", "c");

        assertThat(stream.asked).hasSize(1);
        stream.answerNext();
        loop.run();

        assertThat(acks)
                .containsExactly(
                        "ack.a {\"stream\":\"S\",\"seq\":1}",
                        "ack.b {\"stream\":\"S\",\"seq\":2}",
                        "ack.c {\"stream\":\"S\",\"seq\":3}");
    }

    @Test
    void anOversizedMessageIsRefusedAtOnce() {
        publish("x".repeat((1 << 20) + 1), "small");
        stream.answerNext();
        loop.run();

        assertThat(acks).hasSize(2).first().asString().startsWith("ack.large").contains("10054");
        assertThat(acks).last().isEqualTo("ack.small {\"stream\":\"S\",\"seq\":1}");
    }

    @Test
    void aStreamsNameIsWrittenAsJson() {
        StreamTarget quoted = new StreamTarget(1, "a\"b", false);
        batcher.append(quoted, account, new Message("s", "ack.a", Bytes.EMPTY, Bytes.utf8("a")));
        batcher.flush();
        loop.run();
        stream.answerNext();
        loop.run();

        assertThat(acks).containsExactly("ack.a {\"stream\":\"a\\\"b\",\"seq\":1}");
    }

    @Test
    void aBatchGetsPeriodicProgressAcksAndAFinalAck() {
        sendBatch("u.2.ok.1.0", "u.2.ok.2.1", "u.2.ok.3.1", "u.2.ok.5.1", "u.2.ok.6.3", "u.2.ok.7.1");

        assertThat(acks)
                .containsExactly(
                        "ack.u.2.ok.5.1.$FI {\"type\":\"gap\",\"last_seq\":4,\"seq\":5}",
                        "ack.u.2.ok.7.1.$FI {\"error\":{\"code\":400,\"err_code\":10208,"
                                + "\"description\":\"batch publish ID unknown\"},\"stream\":\"S\",\"seq\":0}",
                        "ack.u.2.ok.1.0.$FI {\"type\":\"ack\",\"seq\":0,\"msgs\":2}",
                        "ack.u.2.ok.2.1.$FI {\"type\":\"ack\",\"seq\":2,\"msgs\":2}",
                        "ack.u.2.ok.5.1.$FI {\"type\":\"ack\",\"seq\":4,\"msgs\":2}",
                        "ack.u.2.ok.6.3.$FI {\"stream\":\"S\",\"seq\":4,\"batch\":\"u\",\"count\":5}");
    }

    @Test
    void aFailOnGapBatchReportsTheMessagesStoredBeforeTheGap() {
        sendBatch("u.9.fail.1.0", "u.9.fail.2.1", "u.9.fail.4.1");

        assertThat(stream.stored).hasSize(2);
        assertThat(acks)
                .last()
                .isEqualTo("ack.u.9.fail.4.1.$FI {\"stream\":\"S\",\"seq\":2,\"batch\":\"u\",\"count\":2}");
    }

    @Test
    void messagesAfterARefusalInAFailOnGapBatchAreMarkedAndNotCounted() {
        StreamTarget batched = new StreamTarget(1, "S", false, true);
        sendBatch("u.9.fail.1.0");
        for (String step : List.of("2.1", "3.2")) {
            batcher.append(
                    batched, account, new Message("s", "ack.u.9.fail." + step + ".$FI", Bytes.EMPTY, Bytes.EMPTY));
            batcher.flush();
        }
        assertThat(stream.asked).hasSize(1);
        StreamResponse full = new StreamResponse.Refused(JetStreamApiError.INSUFFICIENT_RESOURCES.rejected());

        stream.asked.remove(0).answer().complete(full);
        loop.run();
        assertThat(((FrameOperation.Append) stream.asked.get(0).frame().operation()).chains())
                .containsExactly(FrameOperation.Append.BROKEN);
        stream.asked.remove(0).answer().complete(full);
        loop.run();

        assertThat(acks)
                .hasSize(3)
                .endsWith("ack.u.9.fail.2.1.$FI {\"stream\":\"S\",\"seq\":1,\"batch\":\"u\",\"count\":1}");
    }

    private void sendBatch(String... steps) {
        StreamTarget batched = new StreamTarget(1, "S", false, true);
        for (String step : steps) {
            batcher.append(batched, account, new Message("s", "ack." + step + ".$FI", Bytes.EMPTY, Bytes.utf8(step)));
        }
        batcher.flush();
        loop.run();
        stream.answerAll();
        loop.run();
    }

    @Test
    void aFrameFillsWhileEnoughAreInFlight() {
        publishFirst();
        for (int i = 0; i < 20; i++) {
            publish("m" + i);
        }

        assertThat(stream.asked).hasSize(4);
        stream.answerNext();
        loop.run();
        assertThat(stream.asked).hasSize(4);
        stream.answerAll();
        loop.run();

        assertThat(stream.stored).hasSize(21);
        assertThat(acks).hasSize(20);
    }

    @Test
    void theAckOfADuplicateIsFlagged() {
        publish("a");
        publish("a");
        recover();
        recover();

        assertThat(acks).last().isEqualTo("ack.a {\"stream\":\"S\",\"seq\":1,\"duplicate\": true}");
    }

    @Test
    void aLostResponseCausesARetryThatStoresNothingTwice() {
        publishFirst();
        publish("a");
        publish("b");
        stream.loseAnswer();
        stream.answerNext();
        loop.run();
        recover();

        assertThat(stream.stored).containsExactly("first", "a", "b");
        assertThat(acks).containsExactly("ack.a {\"stream\":\"S\",\"seq\":2}", "ack.b {\"stream\":\"S\",\"seq\":3}");
    }

    @Test
    void theAckOfADuplicateNeverOvertakesTheAckOfItsOriginal() {
        publishFirst();
        publish("a");
        publish("a");
        stream.loseAnswer();
        stream.answerNext();
        loop.run();
        assertThat(acks).isEmpty();
        recover();

        assertThat(acks)
                .containsExactly(
                        "ack.a {\"stream\":\"S\",\"seq\":2}", "ack.a {\"stream\":\"S\",\"seq\":2,\"duplicate\": true}");
    }

    @Test
    void aKnownOutcomeIsAckedEvenIfAnEarlierFrameIsAbandoned() {
        publishFirst();
        publish("a");
        publish("b");
        stream.loseAnswer();
        stream.answerNext();
        loop.run();
        stream.forget();
        recover();

        assertThat(acks).containsExactly("ack.b {\"stream\":\"S\",\"seq\":3}");
    }

    @Test
    void aLostFrameIsResentWithTheFramesAfterIt() {
        publishFirst();
        publish("a");
        publish("b");
        publish("c");
        stream.loseFrame();
        stream.answerNext();
        stream.answerNext();
        loop.run();
        assertThat(acks).isEmpty();
        recover();

        assertThat(stream.stored).containsExactly("first", "a", "b", "c");
        assertThat(acks).hasSize(3);
    }

    @Test
    void aForgottenProposerLeavesSeveralFramesUnansweredAndALaterOneStored() {
        publishFirst();
        stream.forget();
        publish("a");
        publish("b");
        stream.answerAll();
        loop.run();
        publish("c");
        stream.answerAll();
        loop.run();

        assertThat(stream.stored).containsExactly("first", "c");
        assertThat(acks).containsExactly("ack.c {\"stream\":\"S\",\"seq\":2}");
    }

    @Test
    void aMessageThatADeletedStreamMayHaveStoredIsNotRoutedAgain() {
        StreamTarget ofTemplate = new StreamTarget(1, "S", false, false, true);
        for (String reply : List.of("ack.sent", "ack.waiting")) {
            batcher.append(ofTemplate, account, new Message("s", reply, Bytes.EMPTY, Bytes.EMPTY));
            batcher.flush();
        }
        stream.asked.remove(0).answer().completeExceptionally(new IllegalStateException("the response is lost"));
        loop.run();
        loop.advance(1_000_000_000L);

        stream.asked.remove(0).answer().complete(new StreamResponse.Replied(new StreamReply.UnknownStream()));
        loop.run();

        // This router has no templates, so it refuses each message that is routed again.
        assertThat(acks).singleElement().asString().startsWith("ack.waiting").contains("template not found");
    }

    @Test
    void aLoneFrameOfAForgottenProposerIsStoredUnderANewOne() {
        publishFirst();
        stream.forget();
        publish("a");
        stream.answerAll();
        loop.run();
        stream.answerAll();
        loop.run();

        assertThat(stream.stored).containsExactly("first", "a");
        assertThat(acks).containsExactly("ack.a {\"stream\":\"S\",\"seq\":2}");
    }

    @Test
    void noFrameIsLostIfTheLogsTimeIsFarAheadOfTheLocalClock() {
        stream.timeNanos = loop.wallNanos() + Duration.ofHours(1).toNanos();
        publish("a");
        stream.answerAll();
        loop.run();
        publish("b");
        stream.answerAll();
        loop.run();
        stream.answerAll();
        loop.run();

        assertThat(stream.stored).containsExactly("a", "b");
        assertThat(acks).containsExactly("ack.a {\"stream\":\"S\",\"seq\":1}", "ack.b {\"stream\":\"S\",\"seq\":2}");
    }

    @Test
    void aFirstFrameThatWasSentTwiceOpensNoOtherProposer() {
        publish("a");
        stream.loseFrame();
        stream.timeNanos = loop.wallNanos() + Duration.ofHours(1).toNanos();
        loop.advance(Duration.ofSeconds(1).toNanos());
        stream.answerAll();
        loop.run();

        assertThat(stream.asked).isEmpty();
        assertThat(stream.stored).isEmpty();
    }

    @Test
    void aFramePastItsDeadlineIsFollowedByAnEmptyOne() {
        publish("a");
        for (int second = 0; second < 11; second++) {
            while (!stream.asked.isEmpty()) {
                stream.loseFrame();
            }
            loop.advance(TimeUnit.SECONDS.toNanos(1));
        }
        recover();

        assertThat(stream.stored).isEmpty();
        assertThat(acks)
                .containsExactly("ack.a {\"error\":{\"code\":503,\"err_code\":10008,"
                        + "\"description\":\"JetStream system temporarily unavailable\"},\"stream\":\"S\",\"seq\":0}");
        publish("b");
        stream.answerAll();
        loop.run();
        assertThat(stream.stored).containsExactly("b");
    }

    @Test
    void aStreamThatTakesNothingRefusesBeyondItsBound() {
        String large = "x".repeat(1 << 20);
        for (int i = 0; i < 40; i++) {
            publish(large);
            loop.advance(TimeUnit.SECONDS.toNanos(1) / 2);
        }

        assertThat(acks)
                .isNotEmpty()
                .allMatch(ack -> ack.contains("\"err_code\":10167"))
                .allMatch(ack -> ack.contains("NATS/1.0 429 Too Many Requests"));
    }

    @Test
    void aSubjectThatLeftTheStreamIsReroutedWithoutAnAck() {
        batcher.append(STREAM, account, new Message("moved.a", "ack.a", Bytes.EMPTY, Bytes.utf8("a")));
        publish("b");
        stream.answerAll();
        loop.run();

        assertThat(acks).containsExactly("ack.b {\"stream\":\"S\",\"seq\":1}");
    }

    @Test
    void anOperationIsOrderedAfterEarlierMessages() {
        batcher.append(STREAM, account, new Message("s", "", Bytes.EMPTY, Bytes.utf8("a")));
        CompletableFuture<FrameOutcome> purge = batcher.submit(1, new FrameOperation.Purge("", 0, 0));
        recover();
        recover();

        assertThat(stream.stored).containsExactly("a");
        assertThat(purge).isCompletedWithValue(new FrameOutcome.Purged(7));
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void everyMessageIsStoredOnceInOrderDespiteLosses(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<String> published = new ArrayList<>();
        for (int step = 0; step < 300; step++) {
            if (random.nextInt(3) > 0) {
                published.add("m" + step);
                publish("m" + step);
            }
            if (!stream.asked.isEmpty()) {
                switch (random.nextInt(4)) {
                    case 0 -> stream.loseAnswer();
                    case 1 -> stream.loseFrame();
                    default -> stream.answerNext();
                }
            }
            loop.advance(random.nextInt(2) * TimeUnit.MILLISECONDS.toNanos(10));
        }
        for (int i = 0; i < 100; i++) {
            recover();
        }

        assertThat(stream.stored).isEqualTo(published);
        assertThat(acks).hasSize(published.size()).doesNotHaveDuplicates();
    }

    @Test
    void nothingFollowsTheFrameThatOpensTheProposerBeforeItIsAnswered() {
        publish("a");
        publish("b");

        assertThat(stream.asked).hasSize(1);
        stream.loseFrame();
        recover();
        recover();
        assertThat(stream.stored).containsExactly("a", "b");
        assertThat(acks).hasSize(2);
    }

    @Test
    void aSlowLargeMessageKeepsItsPublisherPausedAndLaterMessagesWait() {
        subjects.update(new MetaImage(1, "c", 8, 0, Map.of(), Map.of(), Map.of()));
        publishFirst();
        String large = "x".repeat(5 << 20);
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        publish(large);
        batcher.whenRoom(STREAM, () -> resumed.complete(null));

        loop.advance(TimeUnit.SECONDS.toNanos(15));
        publish("small", large.replace('x', 'y'));

        assertThat(resumed).isNotDone();
        assertThat(stream.asked.size()).isOne();
        stream.loseFrame();
        for (int i = 0; i < 3; i++) {
            recover();
        }
        assertThat(stream.stored).extracting(String::length).containsExactly(5, 5 << 20, 5, 5 << 20);
        assertThat(resumed).isDone();
    }

    /** Opens the proposer. */
    private void publishFirst() {
        publish("first");
        stream.answerAll();
        loop.run();
        acks.clear();
    }

    private void recover() {
        loop.run();
        loop.advance(TimeUnit.MILLISECONDS.toNanos(500));
        stream.answerAll();
        loop.run();
    }

    private void publish(String... payloads) {
        for (String payload : payloads) {
            String reply = "ack." + (payload.length() > 20 ? "large" : payload);
            batcher.append(STREAM, account, new Message("s", reply, Bytes.EMPTY, Bytes.utf8(payload)));
        }
        batcher.flush();
        loop.run();
    }

    /** Collects the messages sent to {@code ack.*}. */
    private final class AckReader implements Receiver {
        @Override
        public boolean deliver(Subscription subscription, Message message) {
            acks.add(message.subject() + " " + message.headers().utf8()
                    + message.payload().utf8());
            return true;
        }
    }
}
