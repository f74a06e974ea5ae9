package io.tidemark.stream.state.content;

import io.tidemark.stream.model.ZoneOffsets;
import io.tidemark.stream.model.ZoneOffsets.Period;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads this JVM's time zone database, which differs between Java versions. Used by leaders. Apply uses the database
 * only for entries below feature level 7 that do not carry their zone, matching the builds that wrote them.
 */
public final class JvmZones {
    private static final Duration PAST = Duration.ofDays(366);

    /** Longer than the period that {@code ScheduleTimes} searches. */
    private static final Duration FUTURE = Duration.ofDays(8 * 366);

    private JvmZones() {}

    /**
     * The zone's offsets in the years around a time. {@code Local} means UTC, regardless of which node is the leader.
     */
    public static ZoneOffsets find(String name, long epochNanos) {
        ZoneRules applyVersion;
        try {
            applyVersion = (name.equals("Local") ? ZoneOffset.UTC : ZoneId.of(name)).getRules();
        } catch (DateTimeException unknown) {
            return ZoneOffsets.unknown(name);
        }
        Instant now = Instant.EPOCH.plusNanos(epochNanos);
        Instant first = now.minus(PAST);
        List<Period> periods = new ArrayList<>();
        periods.add(
                new Period(first.getEpochSecond(), applyVersion.getOffset(first).getTotalSeconds()));
        for (ZoneOffsetTransition next = applyVersion.nextTransition(first);
                next != null && next.getInstant().isBefore(now.plus(FUTURE));
                next = applyVersion.nextTransition(next.getInstant())) {
            periods.add(new Period(next.toEpochSecond(), next.getOffsetAfter().getTotalSeconds()));
        }
        return new ZoneOffsets(name, periods);
    }
}
