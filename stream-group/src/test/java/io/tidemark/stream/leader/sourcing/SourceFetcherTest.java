package io.tidemark.stream.leader.sourcing;

import static io.tidemark.stream.leader.LeaderHarness.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.View;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamResponse.Messages;
import io.tidemark.stream.leader.LeaderHarness;
import io.tidemark.stream.leader.TestConfigs;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Discard;
import io.tidemark.stream.model.config.StreamConfig.Retention;
import io.tidemark.stream.model.config.StreamConfig.StreamLimits;
import io.tidemark.stream.model.config.StreamOrigins;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.model.subject.SubjectTransform;
import io.tidemark.stream.port.SourceStreams;
import io.tidemark.stream.state.read.MessageCursor;
import io.tidemark.stream.state.read.StreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SourceFetcherTest {
    private static final StreamConfig PLAIN = TestConfigs.stream(Retention.LIMITS);

    /** A fake origin stream with two messages per page. A read past the end waits for the next message. */
    private static final class OtherStream implements SourceReader {
        private final List<StoredMessage> messages = new ArrayList<>();
        private String id = "first";
        private long createdAtNanos;
        private boolean isGone;
        private final List<Runnable> waiting = new ArrayList<>();
        private int reads;

        OtherStream hold(long sequence, String subject, String headers) {
            messages.add(new StoredMessage(
                    sequence, sequence * SECOND, subject, Bytes.utf8(headers), Bytes.utf8("m" + sequence)));
            wake();
            return this;
        }

        private void wake() {
            List<Runnable> all = List.copyOf(waiting);
            waiting.clear();
            all.forEach(Runnable::run);
        }

        @Override
        public SourceReader.Origin open(String account, StreamConfig copy, StreamSource source) {
            return this::read;
        }

        private void read(
                MessageSelector selector, BiConsumer<SourceStreams.@Nullable Page, @Nullable Throwable> then) {
            if (isGone) {
                then.accept(null, new IllegalStateException("stream not found"));
                return;
            }
            SubjectFilter filter = SubjectFilter.of(selector.subjects());
            List<StoredMessage> left = messages.stream()
                    .filter(message -> message.sequence() >= selector.sequence()
                            && message.timeNanos() >= selector.timeNanos()
                            && filter.matches(message.subject()))
                    .toList();
            List<StoredMessage> page = left.subList(0, Math.min(2, left.size()));
            long last =
                    messages.isEmpty() ? 0 : messages.get(messages.size() - 1).sequence();
            if (selector.kind() == MessageSelector.Kind.AWAITED && selector.sequence() > last) {
                waiting.add(() -> read(selector, then));
                return;
            }
            reads++;
            then.accept(
                    new SourceStreams.Page(new Messages(page, left.size() - page.size(), last, 0), id, createdAtNanos),
                    null);
        }
    }

    private static StreamSource source(long startSequence, String filter, SubjectTransform... transforms) {
        return new StreamSource("O", startSequence, 0, filter, List.of(transforms));
    }

    private static LeaderHarness copying(StreamOrigins origins, OtherStream origin) {
        LeaderHarness stream = new LeaderHarness(PLAIN.withOrigins(origins));
        stream.reads(origin);
        stream.pass(SECOND);
        return stream;
    }

    private static List<String> stored(LeaderHarness stream) {
        List<String> stored = new ArrayList<>();
        try (View view = stream.group.localView();
                MessageCursor messages = new StreamReader(view, LeaderHarness.STREAM).scan(SubjectFilter.ALL, 1)) {
            while (messages.next()) {
                StoredMessage message = messages.message();
                stored.add(message.sequence() + " " + message.subject() + " "
                        + message.payload().utf8()
                        + message.headers().utf8().replace("NATS/1.0", "").replace("\r\n", "|"));
            }
        }
        return stored;
    }

    @Test
    void aMirrorKeepsSequencesTimesAndGaps() {
        OtherStream origin =
                new OtherStream().hold(2, "a.1", "").hold(3, "b", "").hold(7, "a.2", "");
        LeaderHarness stream = copying(new StreamOrigins(source(0, ""), List.of()), origin);

        assertThat(stored(stream)).containsExactly("2 a.1 m2", "3 b m3", "7 a.2 m7");
        try (View view = stream.group.localView()) {
            assertThat(new StreamReader(view, LeaderHarness.STREAM).state().lastTimeNanos())
                    .isEqualTo(7 * SECOND);
        }
        origin.hold(8, "b", "");
        stream.pass(SECOND);
        assertThat(stored(stream)).hasSize(4);
    }

    @Test
    void everyLeaderResumesAfterTheStoredMessages() {
        OtherStream origin = new OtherStream();
        for (int i = 1; i <= 9; i++) {
            origin.hold(i, "a." + i % 2, "");
        }
        LeaderHarness mirror = copying(new StreamOrigins(source(4, ""), List.of()), origin);
        LeaderHarness target = copying(new StreamOrigins(null, List.of(source(0, "a.1"), source(6, "a.0"))), origin);

        for (LeaderHarness stream : List.of(mirror, target)) {
            for (int i = 0; i < 3; i++) {
                stream.changeLeader();
                stream.pass(SECOND);
            }
        }

        assertThat(stored(mirror))
                .containsExactly("4 a.0 m4", "5 a.1 m5", "6 a.0 m6", "7 a.1 m7", "8 a.0 m8", "9 a.1 m9");
        assertThat(stored(target)).hasSize(7).doesNotHaveDuplicates();
    }

    @Test
    void nothingIsSkippedIfTheSourcesChangeWhileAPageIsInFlight() {
        OtherStream origin = new OtherStream().hold(1, "a", "");
        LeaderHarness stream = new LeaderHarness(PLAIN.withOrigins(new StreamOrigins(null, List.of(source(0, "a")))));
        int[] published = {1};
        stream.reads((account, copy, from) -> (selector, then) -> {
            origin.read(selector, then);
            if (origin.messages.size() < published[0]) {
                origin.hold(origin.messages.size() + 1, "a", "");
            }
            stream.group.applyNext(1); // the page is queued after the change
        });
        stream.pass(SECOND);

        published[0] = 9;
        origin.hold(2, "a", "");
        stream.nowNanos += SECOND;
        stream.configure(PLAIN.withOrigins(new StreamOrigins(null, List.of(source(0, "a"), source(0, "b")))));
        stream.pass(SECOND);

        assertThat(stored(stream))
                .extracting(message -> message.split("[ |]")[2])
                .containsExactly("m1", "m2", "m3", "m4", "m5", "m6", "m7", "m8", "m9");
    }

    @Test
    void aSourcedMessageNamesItsOrigin() {
        OtherStream origin = new OtherStream()
                .hold(5, "a.1", "NATS/1.0\r\nX: y\r\nNats-Expected-Stream: O\r\n\r\n")
                .hold(6, "c", "");
        SubjectTransform transform = new SubjectTransform("a.*", "from.{{wildcard(1)}}");
        LeaderHarness stream = copying(new StreamOrigins(null, List.of(source(0, "", transform))), origin);

        assertThat(stored(stream))
                .containsExactly("1 from.1 m5|X: y|Nats-Stream-Source: O 5 a.* from.{{wildcard(1)}} a.1 first||");
    }

    @Test
    void aRecreatedOriginIsCopiedFromItsBeginning() {
        OtherStream origin = new OtherStream().hold(1, "a", "").hold(2, "a", "").hold(3, "a", "");
        LeaderHarness stream = copying(new StreamOrigins(null, List.of(source(0, ""))), origin);

        origin.messages.clear();
        origin.id = "second";
        origin.hold(1, "b", "").hold(2, "b", "").hold(3, "b", "");
        origin.wake();
        stream.pass(SECOND);
        stream.changeLeader();
        stream.pass(SECOND);
        origin.hold(4, "b", "");
        stream.pass(SECOND);

        assertThat(stream.stored()).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L);
    }

    @Test
    void anOriginThatWasRestoredIsNotCopiedAgain() {
        OtherStream origin = new OtherStream().hold(1, "a", "").hold(2, "a", "");
        LeaderHarness stream = copying(new StreamOrigins(null, List.of(source(0, ""))), origin);

        origin.id = "restored";
        origin.createdAtNanos = 3 * SECOND;
        stream.pass(SECOND);
        stream.changeLeader();
        origin.hold(3, "b", "");
        stream.pass(SECOND);
        stream.changeLeader();
        origin.hold(4, "b", "");
        stream.pass(SECOND);

        assertThat(stream.stored()).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void newMessagesOfAnOriginRestoredFromAnOlderBackupAreCopied() {
        OtherStream origin = new OtherStream().hold(1, "a", "").hold(2, "a", "").hold(3, "a", "");
        LeaderHarness stream = copying(new StreamOrigins(null, List.of(source(0, ""))), origin);

        origin.messages.subList(1, 3).clear();
        origin.id = "restored";
        origin.createdAtNanos = 2 * SECOND;
        origin.hold(2, "b", "").hold(3, "b", "").hold(4, "b", "");
        stream.pass(SECOND);

        assertThat(stream.stored()).hasSize(6);
    }

    @Test
    void aFullStreamWaitsForRoom() {
        OtherStream origin = new OtherStream();
        for (int i = 1; i <= 5; i++) {
            origin.hold(i, "a", "");
        }
        StreamLimits three = new StreamLimits(-1, 3, -1, 0, -1, -1, Discard.NEW, false);
        StreamConfig full = TestConfigs.stream(Retention.LIMITS, three);
        LeaderHarness mirror = new LeaderHarness(full.withOrigins(new StreamOrigins(source(0, ""), List.of())));
        LeaderHarness target = new LeaderHarness(full.withOrigins(new StreamOrigins(null, List.of(source(0, "")))));

        for (LeaderHarness stream : List.of(mirror, target)) {
            stream.reads(origin);
            stream.pass(3 * SECOND);
            assertThat(stream.stored()).containsExactly(1L, 2L, 3L);
            assertThat(stream.leader().origins().get(0).lag()).isEqualTo(2);
            assertThat(stream.leader().origins().get(0).error()).isEmpty();

            stream.operate(new FrameOperation.Delete(1, FrameOperation.Erase.UNLINK));
            stream.pass(SECOND / 10);
            assertThat(stream.stored()).containsExactly(2L, 3L, 4L);

            stream.changeLeader();
            stream.operate(new FrameOperation.Purge("", 0, 0));
            stream.pass(2 * SECOND);
            assertThat(stream.stored()).containsExactly(5L);
        }
    }

    @Test
    void aMessageThatIsTooLargeIsNotLeftOut() {
        OtherStream origin = new OtherStream()
                .hold(1, "a", "")
                .hold(2, "a", "NATS/1.0\r\nLarge: yes\r\n\r\n")
                .hold(3, "a", "");
        StreamLimits small = new StreamLimits(-1, -1, -1, 0, -1, 10, Discard.OLD, false);
        StreamConfig config =
                TestConfigs.stream(Retention.LIMITS, small).withOrigins(new StreamOrigins(source(0, ""), List.of()));
        LeaderHarness stream = new LeaderHarness(config);
        stream.reads(origin);
        stream.pass(3 * SECOND);

        assertThat(stored(stream)).containsExactly("1 a m1");
        assertThat(stream.leader().origins().get(0).error()).contains("message size exceeds maximum allowed");
        stream.configure(config.withLimits(PLAIN.limits()));
        stream.pass(3 * SECOND);
        assertThat(stream.stored()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void anIdleOriginIsNotPolled() {
        OtherStream origin = new OtherStream().hold(1, "a", "");
        LeaderHarness stream = copying(new StreamOrigins(source(0, ""), List.of()), origin);
        int before = origin.reads;

        stream.pass(60 * SECOND);
        assertThat(origin.reads).isEqualTo(before);
        origin.hold(2, "a", "");
        stream.settle();

        assertThat(stream.stored()).containsExactly(1L, 2L);
    }

    @Test
    void nothingIsCopiedFromARemovedSource() {
        OtherStream origin = new OtherStream().hold(1, "a", "");
        LeaderHarness mirror = copying(new StreamOrigins(source(0, ""), List.of()), origin);
        LeaderHarness target = copying(new StreamOrigins(null, List.of(source(0, ""))), origin);

        for (LeaderHarness stream : List.of(mirror, target)) {
            stream.configure(PLAIN);
        }
        origin.hold(2, "a", "");

        for (LeaderHarness stream : List.of(mirror, target)) {
            stream.pass(2 * SECOND);
            assertThat(stream.stored()).containsExactly(1L);
        }
    }

    @Test
    void anUnavailableOriginIsRetried() {
        OtherStream origin = new OtherStream().hold(1, "a", "");
        origin.isGone = true;
        LeaderHarness stream = copying(new StreamOrigins(source(0, ""), List.of()), origin);
        stream.pass(2 * SECOND);

        assertThat(stream.leader().origins().get(0).error()).isEqualTo("stream not found");
        origin.isGone = false;
        stream.pass(2 * SECOND);

        assertThat(stored(stream)).containsExactly("1 a m1");
        assertThat(stream.leader().origins().get(0).error()).isEmpty();
    }
}
