package io.tidemark.stream.state.header;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.model.ZoneOffsets;
import io.tidemark.stream.state.content.JvmZones;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ScheduleTimesTest {
    private static final long SECOND = 1_000_000_000L;

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', textBlock = """
        @every 90s                 |               | 2024-02-28T23:59:30.5Z | 2024-02-29T00:01:00Z
        @hourly                    |               | 2024-02-28T23:00:00Z   | 2024-02-29T00:00:00Z
        @daily                     |               | 2024-02-28T23:59:30Z   | 2024-02-29T00:00:00Z
        @weekly                    |               | 2024-02-28T23:59:30Z   | 2024-03-03T00:00:00Z
        @monthly                   |               | 2024-02-28T23:59:30Z   | 2024-03-01T00:00:00Z
        @yearly                    |               | 2024-02-28T23:59:30Z   | 2025-01-01T00:00:00Z
        0 0 0 29 2 *               |               | 2024-02-29T00:00:00Z   | 2028-02-29T00:00:00Z
        */15 * * * * *             |               | 2024-02-28T23:59:30Z   | 2024-02-28T23:59:45Z
        0 5/20 6-8 * JAN,dec ?     |               | 2024-02-28T23:59:30Z   | 2024-12-01T06:05:00Z
        0 0 12 13 * FRI            |               | 2024-02-28T23:59:30Z   | 2024-03-01T12:00:00Z
        0 30 2 * * *               | Europe/Berlin | 2024-03-30T12:00:00Z   | 2024-04-01T00:30:00Z
        0 30 2 * * *               | Europe/Berlin | 2024-10-27T00:30:00Z   | 2024-10-27T01:30:00Z
        0 0 12 * * *               | Australia/Lord_Howe | 2024-04-06T13:00:00Z | 2024-04-07T01:30:00Z
        0 0 0 29 2 *               | Europe/Berlin | 2024-02-29T00:00:00Z   | 2028-02-28T23:00:00Z
        @midnight                  | +05:45        | 2024-02-28T23:59:30Z   | 2024-02-29T18:15:00Z
        @midnight                  | Asia/Tokyo    | 2024-02-28T23:59:30Z   | 2024-02-29T15:00:00Z
        @midnight                  | Local         | 2024-02-28T23:59:30Z   | 2024-02-29T00:00:00Z
        @at 2020-01-01T00:00:00+01:00 |            | 2024-02-28T23:59:30Z   | 2019-12-31T23:00:00Z
        """)
    void isDueNext(String pattern, @Nullable String zone, String after, String expected) {
        ScheduleTimes times = Objects.requireNonNull(ScheduleTimes.parse(
                pattern, zone == null ? null : JvmZones.find(zone, nanos(after)), ApplyVersion.CURRENT));

        assertThat(times.next(nanos(after))).isEqualTo(nanos(expected));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "x",
                "@at x",
                "@every 999ms",
                "@every",
                "@foo",
                "* * * * *",
                "60 * * * * *",
                "* * 24 * * *",
                "* * * 0 * *",
                "* * * * 13 *",
                "* * * * * 7",
                "* * 5-1 * * *",
                "*/0 * * * * *",
                "1,,2 * * * * *"
            })
    void meansNothing(String pattern) {
        assertThat(ScheduleTimes.parse(pattern, null, ApplyVersion.CURRENT)).isNull();
    }

    /** Builds of format 6 compute with {@link ZonedDateTime}, and apply the same entries. */
    @Test
    void localTimesResolveAsInTheJdk() {
        for (String name : ZoneId.getAvailableZoneIds()) {
            ZoneOffsets zone = JvmZones.find(name, nanos("2024-01-01T00:00:00Z"));
            for (ZoneOffsets.Period period :
                    zone.periods().subList(1, zone.periods().size())) {
                for (int distance : new int[] {-86_400, -3600, -1, 0, 1800, 3600}) {
                    ZonedDateTime from =
                            Instant.ofEpochSecond(period.start() + distance).atZone(ZoneId.of(name));
                    for (int minutes : new int[] {-1440, -60, -30, 0, 30, 60, 1440}) {
                        LocalDateTime local = from.toLocalDateTime().plusMinutes(minutes);
                        long found = zone.instantOf(
                                local.toEpochSecond(ZoneOffset.UTC), zone.offsetAt(from.toEpochSecond()));
                        assertEquals(from.with(local).toEpochSecond(), found, () -> local + " from " + from);
                    }
                }
            }
        }
    }

    private static long nanos(String time) {
        Instant instant = Instant.parse(time);
        return instant.getEpochSecond() * SECOND + instant.getNano();
    }
}
