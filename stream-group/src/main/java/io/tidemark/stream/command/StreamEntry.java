package io.tidemark.stream.command;

import io.tidemark.raft.Command;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.ZoneOffsets;
import java.util.List;

/**
 * A stream command addressed by the stream's short number: what a stream group's log holds.
 *
 * @param stream the number that the meta group counted for the stream
 * @param zones the time zones that the command's schedules name, as the leader knows them
 */
public record StreamEntry(int stream, StreamCommand command, ApplyVersion rules, List<ZoneOffsets> zones)
        implements Command {
    public StreamEntry {
        zones = List.copyOf(zones);
    }

    public StreamEntry(int stream, StreamCommand command, ApplyVersion rules) {
        this(stream, command, rules, List.of());
    }

    /** With rules that each linked node can read; the group that it is proposed to puts in those of the cluster's level. */
    public StreamEntry(int stream, StreamCommand command) {
        this(stream, command, ApplyVersion.at(FeatureLevels.BUILD.oldest()));
    }

    public StreamEntry with(List<ZoneOffsets> others) {
        return new StreamEntry(stream, command, rules, others);
    }

    @Override
    public StreamEntry atLevel(int level) {
        ApplyVersion desired = ApplyVersion.at(level);
        return desired == rules ? this : new StreamEntry(stream, command, desired, zones);
    }

    @Override
    public Bytes encode() {
        return StreamCodec.encode(this);
    }

    @Override
    public int owner() {
        return stream;
    }
}
