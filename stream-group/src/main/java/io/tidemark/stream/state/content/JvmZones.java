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
 * The time zone database of this JVM, which differs between versions of Java. Leaders read it. Apply reads it only for entries
 * below feature level 7 that don't carry their zone, as the builds that wrote them do.
 */
public final class JvmZones {
    private static final Duration PAST = Duration.ofDays(366);

    /** Longer than {@code ScheduleTimes} searches. */
    private static final Duration FUTURE = Duration.ofDays(8 * 366);

    private JvmZones() {}

    /** The zone's offsets in the years around a time. {@code Local} is UTC, whichever node leads. */
    public static ZoneOffsets find(String name, long epochNanos) {
        ZoneRules rules;
        try {
            rules = (name.equals("Local") ? ZoneOffset.UTC : ZoneId.of(name)).getRules();
        } catch (DateTimeException unknown) {
            return ZoneOffsets.unknown(name);
        }
        Instant now = Instant.EPOCH.plusNanos(epochNanos);
        Instant first = now.minus(PAST);
        List<Period> periods = new ArrayList<>();
        periods.add(new Period(first.getEpochSecond(), rules.getOffset(first).getTotalSeconds()));
        for (ZoneOffsetTransition next = rules.nextTransition(first);
                next != null && next.getInstant().isBefore(now.plus(FUTURE));
                next = rules.nextTransition(next.getInstant())) {
            periods.add(new Period(next.toEpochSecond(), next.getOffsetAfter().getTotalSeconds()));
        }
        return new ZoneOffsets(name, periods);
    }
}
