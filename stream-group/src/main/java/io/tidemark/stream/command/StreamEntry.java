package io.tidemark.stream.command;

import io.tidemark.raft.Command;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.ZoneOffsets;
import java.util.List;

/**
 * An entry in a stream group's log: a command and the number of the stream that it applies to.
 *
 * @param stream the number that the meta group assigned to the stream
 * @param zones the leader's offsets for the time zones that the command's schedules use
 */
public record StreamEntry(int stream, StreamCommand command, ApplyVersion rules, List<ZoneOffsets> zones)
        implements Command {
    public StreamEntry {
        zones = List.copyOf(zones);
    }

    public StreamEntry(int stream, StreamCommand command, ApplyVersion rules) {
        this(stream, command, rules, List.of());
    }

    /**
     * Uses an apply version that every connected node can read. On proposal, the group replaces that with the version
     * for the cluster's feature level.
     */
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
