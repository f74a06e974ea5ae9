package io.tidemark.stream.model;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * A time zone as carried in a log entry: the zone's UTC offsets over several years. Times are seconds since the epoch.
 *
 * @param periods ascending; the first also applies before its start. Empty if the zone is unknown
 */
public record ZoneOffsets(String name, List<Period> periods) {
    /** No zone has a longer name. */
    public static final int MAX_NAME_LENGTH = 64;

    public static final ZoneOffsets UTC = new ZoneOffsets("UTC", List.of(new Period(0, 0)));

    public ZoneOffsets {
        periods = List.copyOf(periods);
    }

    /** An offset that applies from {@code start} until the next period. */
    public record Period(long start, int offsetSeconds) {}

    public static ZoneOffsets unknown(String name) {
        return new ZoneOffsets(name, List.of());
    }

    public boolean isKnown() {
        return !periods.isEmpty();
    }

    public int offsetAt(long second) {
        int at = periods.size() - 1;
        while (at > 0 && periods.get(at).start > second) {
            at--;
        }
        return periods.get(at).offsetSeconds;
    }

    /**
     * The instant of a local time. An ambiguous time uses the preferred offset, or else the earlier instant. A skipped
     * time moves forward by the length of the gap.
     */
    public long instantOf(long localSecond, int preferredOffset) {
        if (offsetAt(localSecond - preferredOffset) == preferredOffset) {
            return localSecond - preferredOffset;
        }
        long instant = localSecond - periods.get(0).offsetSeconds;
        for (Period next : periods.subList(1, periods.size())) {
            if (instant < next.start || localSecond - next.offsetSeconds < next.start) {
                break;
            }
            instant = localSecond - next.offsetSeconds;
        }
        return instant;
    }

    /** Encodes the number of periods, each period as start (8) and offset (4), then the name. */
    public Bytes encode() {
        BytesWriter writer = new BytesWriter(32 + 12 * periods.size()).varint(periods.size());
        periods.forEach(period -> writer.i64(period.start).i32(period.offsetSeconds));
        return writer.utf8(name).toBytes();
    }

    public static ZoneOffsets decode(Bytes bytes) {
        BytesReader reader = new BytesReader(bytes);
        List<Period> periods = new ArrayList<>();
        for (long left = reader.varint(); left > 0; left--) {
            periods.add(new Period(reader.i64(), reader.i32()));
        }
        return new ZoneOffsets(reader.rest().utf8(), periods);
    }
}
