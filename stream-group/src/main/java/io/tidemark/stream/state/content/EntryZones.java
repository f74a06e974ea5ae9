package io.tidemark.stream.state.content;

import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.model.ZoneOffsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The time zones by which one command is applied: those that its leader has put into the entry. */
public record EntryZones(List<ZoneOffsets> carried, ApplyVersion rules) {
    static final EntryZones NONE = new EntryZones(List.of(), ApplyVersion.CURRENT);

    /** The same with zones from earlier entries. */
    public EntryZones and(List<ZoneOffsets> earlier) {
        return new EntryZones(Stream.concat(carried.stream(), earlier.stream()).toList(), rules);
    }

    /** Empty if a later entry has to bring the zone. */
    public Optional<ZoneOffsets> find(String name, long nowNanos) {
        if (name.length() > ZoneOffsets.MAX_NAME_LENGTH) {
            return Optional.of(ZoneOffsets.unknown(name));
        }
        for (ZoneOffsets zone : carried) {
            if (zone.name().equals(name)) {
                return Optional.of(zone);
            }
        }
        return rules.isAtLeast(ApplyVersion.FORMAT_7) ? Optional.empty() : Optional.of(JvmZones.find(name, nowNanos));
    }

    public Optional<ZoneOffsets> known(String name, long nowNanos) {
        return find(name, nowNanos).filter(ZoneOffsets::isKnown);
    }
}
