package io.tidemark.stream.state.content;

import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.model.ZoneOffsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The time zones available while one command is applied: those that the leader put into the entry. */
public record EntryZones(List<ZoneOffsets> carried, ApplyVersion applyVersion) {
    static final EntryZones NONE = new EntryZones(List.of(), ApplyVersion.CURRENT);

    /** A copy that also has the zones from earlier entries. */
    public EntryZones and(List<ZoneOffsets> earlier) {
        return new EntryZones(Stream.concat(carried.stream(), earlier.stream()).toList(), applyVersion);
    }

    /** Returns empty if a later entry must supply the zone. */
    public Optional<ZoneOffsets> find(String name, long nowNanos) {
        if (name.length() > ZoneOffsets.MAX_NAME_LENGTH) {
            return Optional.of(ZoneOffsets.unknown(name));
        }
        for (ZoneOffsets zone : carried) {
            if (zone.name().equals(name)) {
                return Optional.of(zone);
            }
        }
        return applyVersion.isAtLeast(ApplyVersion.FORMAT_7)
                ? Optional.empty()
                : Optional.of(JvmZones.find(name, nowNanos));
    }

    public Optional<ZoneOffsets> known(String name, long nowNanos) {
        return find(name, nowNanos).filter(ZoneOffsets::isKnown);
    }
}
