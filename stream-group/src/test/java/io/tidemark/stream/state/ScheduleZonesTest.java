package io.tidemark.stream.state;

import static io.tidemark.stream.state.StreamHarness.SECOND;
import static io.tidemark.stream.state.StreamHarness.START_NANOS;
import static io.tidemark.stream.state.StreamHarness.STREAM;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCodec;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.model.ZoneOffsets;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replicas use the time zone rules of the leader's JVM, regardless of those in their own JVM. */
final class ScheduleZonesTest {
    private static final String BERLIN = "Europe/Berlin";
    private static final long DAY = 86_400 * SECOND;
    private static final long NEXT_UTC_MIDNIGHT = (START_NANOS / DAY + 1) * DAY;
    private static final long BERLIN_MIDNIGHT = NEXT_UTC_MIDNIGHT - 3600 * SECOND;

    /** A zone that no JVM knows. */
    private static final ZoneOffsets ATLANTIS =
            new ZoneOffsets("Ocean/Atlantis", List.of(new ZoneOffsets.Period(0, -600)));

    private final StreamHarness stream = new StreamHarness();

    @BeforeEach
    void allowSchedules() {
        stream.configure("subjects=a,b", "allow_msg_schedules=true", "allow_rollup_hdrs=true", "allow_atomic=true");
    }

    @ParameterizedTest
    @EnumSource(names = {"FORMAT_6", "FORMAT_7"})
    void aZoneThatOnlyTheLeaderKnowsIsTaken(ApplyVersion applyVersion) {
        stream.applyVersion = applyVersion;

        stream.apply(publish(atMidnight(ATLANTIS.name())), List.of(ATLANTIS));

        assertThat(stream.visible()).containsExactly(1L);
        assertThat(stream.reader().nextDueAtNanos()).isEqualTo(NEXT_UTC_MIDNIGHT + 600 * SECOND);
    }

    @ParameterizedTest
    @EnumSource(names = {"FORMAT_6", "FORMAT_7"})
    void aZoneThatOnlyTheReplicaKnowsIsRefused(ApplyVersion applyVersion) {
        stream.applyVersion = applyVersion;

        assertThat(stream.apply(publish(atMidnight(BERLIN)), List.of(ZoneOffsets.unknown(BERLIN))))
                .asString()
                .contains("SCHEDULE_TIME_ZONE_INVALID");
        assertThat(stream.visible()).isEmpty();
    }

    @Test
    void aScheduleOfAnOlderBuildFiresAtBothLevels() {
        stream.applyVersion = ApplyVersion.FORMAT_6;
        stream.apply(publish(atMidnight(BERLIN)), List.of());
        stream.timeNanos = BERLIN_MIDNIGHT;
        stream.apply(new StreamCommand.Maintain(10), List.of());
        assertThat(stream.visible()).containsExactly(1L, 2L);

        stream.applyVersion = ApplyVersion.FORMAT_7;
        stream.timeNanos += DAY;
        stream.apply(new StreamCommand.Maintain(10));
        assertThat(stream.neededZones()).containsExactly(BERLIN);
        assertThat(stream.visible()).containsExactly(1L, 2L);

        stream.apply(new StreamCommand.Maintain(10, List.of(BERLIN)));
        assertThat(stream.visible()).containsExactly(1L, 2L, 3L);
        assertThat(stream.reader().nextDueAtNanos()).isEqualTo(BERLIN_MIDNIGHT + 2 * DAY);
    }

    @Test
    void aScheduleOutlastsALeaderThatDoesNotKnowItsZone() {
        stream.apply(publish(atMidnight(ATLANTIS.name())), List.of(ATLANTIS));
        stream.timeNanos = stream.reader().nextDueAtNanos();
        stream.runDue();
        assertThat(stream.visible()).containsExactly(1L);

        stream.timeNanos += 60 * SECOND;
        stream.apply(new StreamCommand.Maintain(10, List.of(ATLANTIS.name())), List.of(ATLANTIS));
        assertThat(stream.visible()).containsExactly(1L, 2L);
    }

    @Test
    void aBatchKeepsItsZonesUntilItCommits() {
        String batch = "Nats-Batch-Id: x\r\nNats-Batch-Sequence: ";
        stream.apply(publish(atMidnight(ATLANTIS.name()) + batch + "1\r\n"), List.of(ATLANTIS));
        stream.reopen();

        stream.apply(publish(batch + "2\r\nNats-Batch-Commit: eob\r\n"));

        assertThat(stream.reader().nextDueAtNanos()).isEqualTo(NEXT_UTC_MIDNIGHT + 600 * SECOND);
        assertThat(stream.dump()).doesNotContain("staged");
    }

    @Test
    void zonesAreReadBack() {
        StreamEntry entry =
                Proposals.entry(STREAM, new StreamCommand.Maintain(10, List.of(BERLIN, "No/Where")), () -> START_NANOS);

        assertThat(entry.zones()).extracting(ZoneOffsets::isKnown).containsExactly(true, false);
        assertThat(StreamCodec.decodeEntry(entry.atLevel(7).encode())).isEqualTo(entry.atLevel(7));
    }

    private static String atMidnight(String zone) {
        return "Nats-Schedule: @midnight\r\nNats-Schedule-Target: b\r\nNats-Schedule-Time-Zone: " + zone + "\r\n";
    }

    private StreamCommand publish(String headers) {
        return stream.nextFrame(new FrameOperation.Append(new MessageBlock.Builder(0)
                .add(Bytes.utf8("a"), HeaderBlock.withLines(Bytes.EMPTY, headers), Bytes.EMPTY)
                .build()));
    }
}
