package io.tidemark.stream.state.header;

import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.model.Durations;
import io.tidemark.stream.model.GoDuration;
import io.tidemark.stream.model.Text;
import io.tidemark.stream.model.ZoneOffsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Computes when a schedule is due. A pattern is {@code @at <RFC 3339>}, {@code @every <duration>}, a six-field cron
 * expression (second, minute, hour, day of month, month, day of week), or a cron alias such as {@code @daily}. Due
 * times are whole seconds, except for {@code @at}. Times are nanoseconds since the epoch.
 */
public final class ScheduleTimes {
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long LAST_SECOND = Long.MAX_VALUE / SECOND_NANOS - 1;
    private static final int MAX_YEARS = 5;
    private static final long MATCHES = Long.MIN_VALUE;
    private static final Map<String, String> NAMED = Map.of(
            "@yearly", "0 0 0 1 1 *",
            "@annually", "0 0 0 1 1 *",
            "@monthly", "0 0 0 1 * *",
            "@weekly", "0 0 0 * * 0",
            "@daily", "0 0 0 * * *",
            "@midnight", "0 0 0 * * *",
            "@hourly", "0 0 * * * *");
    private static final List<String> MONTHS =
            List.of("", "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
    private static final List<String> DAYS = List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat");

    private final long atNanos;
    private final long everyNanos;
    private final List<Field> fields;
    private final ZoneOffsets zone;

    private ScheduleTimes(long atNanos, long everyNanos, List<Field> fields, ZoneOffsets zone) {
        this.atNanos = atNanos;
        this.everyNanos = everyNanos;
        this.fields = fields;
        this.zone = zone;
    }

    /** The values that a cron field allows. */
    private record Field(BitSet allowed, boolean isAny) {}

    /** Returns null if the pattern is invalid, or if a zone is given and the pattern does not support one. */
    public static @Nullable ScheduleTimes parse(
            String pattern, @Nullable ZoneOffsets given, ApplyVersion applyVersion) {
        if (pattern.startsWith("@at ") || pattern.startsWith("@every ")) {
            return given == null ? parseSimple(pattern, applyVersion.isAtLeast(ApplyVersion.FORMAT_7)) : null;
        }
        ZoneOffsets zone = given == null ? ZoneOffsets.UTC : given;
        String[] texts = Text.strip(NAMED.getOrDefault(pattern, pattern)).split("\\s+");
        if (texts.length != 6) {
            return null;
        }
        int[][] ranges = {{0, 59}, {0, 59}, {0, 23}, {1, 31}, {1, 12}, {0, 6}};
        List<Field> fields = new ArrayList<>();
        for (int i = 0; i < ranges.length; i++) {
            Field field = field(texts[i], ranges[i][0], ranges[i][1], i == 4 ? MONTHS : i == 5 ? DAYS : List.of());
            if (field == null) {
                return null;
            }
            fields.add(field);
        }
        return new ScheduleTimes(0, 0, fields, zone);
    }

    /**
     * @param isBounded false for entries of earlier formats, in which times may overflow and a time at the epoch makes
     *     apply throw
     */
    private static @Nullable ScheduleTimes parseSimple(String pattern, boolean isBounded) {
        String value = Text.strip(pattern.substring(pattern.indexOf(' ') + 1));
        if (pattern.startsWith("@every")) {
            OptionalLong every = GoDuration.parse(value);
            return every.isPresent() && every.getAsLong() >= SECOND_NANOS
                    ? new ScheduleTimes(
                            0,
                            isBounded ? Durations.bounded(every.getAsLong()) : every.getAsLong(),
                            List.of(),
                            ZoneOffsets.UTC)
                    : null;
        }
        try {
            Instant at = OffsetDateTime.parse(value).toInstant();
            long second = isBounded ? Math.max(1, Math.min(at.getEpochSecond(), LAST_SECOND)) : at.getEpochSecond();
            return new ScheduleTimes(second * SECOND_NANOS + at.getNano(), 0, List.of(), ZoneOffsets.UTC);
        } catch (DateTimeException e) {
            return null;
        }
    }

    /** {@code *}, {@code 5}, {@code 1-5}, {@code 5/10}, {@code MON}, and lists of these; null for anything else. */
    private static @Nullable Field field(String text, int low, int high, List<String> names) {
        BitSet allowed = new BitSet();
        boolean isAny = false;
        for (String part : text.split(",", -1)) {
            String[] steps = part.split("/", -1);
            String[] bounds = steps[0].split("-", -1);
            boolean isAll = steps[0].equals("*") || steps[0].equals("?");
            int from = isAll ? low : value(bounds[0], names);
            int to = isAll || steps.length > 1 && bounds.length == 1 ? high : value(bounds[bounds.length - 1], names);
            int step = steps.length > 1 ? value(steps[1], List.of()) : 1;
            if (steps.length > 2 || bounds.length > 2 || from < low || to > high || from > to || step < 1) {
                return null;
            }
            for (int value = from; value <= to; value += step) {
                allowed.set(value);
            }
            isAny |= isAll && step == 1;
        }
        return new Field(allowed, isAny);
    }

    private static int value(String text, List<String> names) {
        int named = text.isEmpty() ? -1 : names.indexOf(Text.toLowerCase(text));
        if (named >= 0) {
            return named;
        }
        boolean isNumber = !text.isEmpty() && text.length() < 4 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        return isNumber ? Text.parseInt(text) : Integer.MIN_VALUE;
    }

    /** Whether the schedule fires more than once. */
    public boolean isRecurring() {
        return atNanos == 0;
    }

    /**
     * The first due time after {@code afterNanos}; 0 if there is none. For {@code @at}, the given time even if past.
     */
    public long next(long afterNanos) {
        if (!isRecurring()) {
            return atNanos;
        }
        long second = Math.floorDiv(afterNanos, SECOND_NANOS);
        if (everyNanos > 0) {
            return Math.floorDiv(second * SECOND_NANOS + everyNanos, SECOND_NANOS) * SECOND_NANOS;
        }
        long at = second + 1;
        int lastYear = local(at).getYear() + MAX_YEARS;
        while (local(at).getYear() <= lastYear) {
            long candidate = candidate(at);
            if (candidate == MATCHES) {
                return at * SECOND_NANOS;
            }
            // If clocks go back by half an hour, the next full hour can be before this second.
            at = Math.max(candidate, at + 1);
        }
        return 0;
    }

    /** The next second that may match, or {@link #MATCHES} if this one does. */
    private long candidate(long at) {
        LocalDateTime time = local(at);
        if (!allows(4, time.getMonthValue())) {
            long month = changed(startOf(ChronoUnit.DAYS, at), day -> day.withDayOfMonth(1));
            return changed(month, first -> first.plusMonths(1));
        }
        if (!allowsDay(time)) {
            return changed(startOf(ChronoUnit.DAYS, at), day -> day.plusDays(1));
        }
        if (!allows(2, time.getHour())) {
            return startOf(ChronoUnit.HOURS, at) + 3600;
        }
        if (!allows(1, time.getMinute())) {
            return startOf(ChronoUnit.MINUTES, at) + 60;
        }
        return allows(0, time.getSecond()) ? MATCHES : at + 1;
    }

    private long startOf(ChronoUnit unit, long second) {
        return changed(second, time -> time.truncatedTo(unit));
    }

    /** The instant that results from applying {@code change} to the local time. */
    private long changed(long second, UnaryOperator<LocalDateTime> change) {
        return zone.instantOf(change.apply(local(second)).toEpochSecond(ZoneOffset.UTC), zone.offsetAt(second));
    }

    private LocalDateTime local(long second) {
        return LocalDateTime.ofEpochSecond(second + zone.offsetAt(second), 0, ZoneOffset.UTC);
    }

    private boolean allows(int field, int value) {
        return fields.get(field).allowed.get(value);
    }

    /** If both day of month and day of week are restricted, matching either is enough. */
    private boolean allowsDay(LocalDateTime time) {
        boolean ofMonth = allows(3, time.getDayOfMonth());
        boolean ofWeek = allows(5, time.getDayOfWeek().getValue() % 7);
        return fields.get(3).isAny || fields.get(5).isAny ? ofMonth && ofWeek : ofMonth || ofWeek;
    }
}
