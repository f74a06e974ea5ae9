package io.tidemark.stream.command;

import io.tidemark.raft.Command;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.LargeBudget;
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

    /** Large frames queue separately, so that the stream's other commands don't wait. Their numbers keep frames in order. */
    @Override
    public int owner() {
        return command instanceof StreamCommand.Frame && isLarge() ? ~stream : stream;
    }

    /** Whether the command publishes or restores a large message. */
    public boolean isLarge() {
        return messageBytes() > LargeBudget.LARGE_BYTES;
    }

    /** The size of the messages that the command publishes or restores. */
    public int messageBytes() {
        if (command instanceof StreamCommand.Frame frame && frame.operation() instanceof FrameOperation.Append append) {
            return append.block().bytes().size();
        }
        return command instanceof StreamCommand.AppendAtSequences placed
                ? placed.messages().bytes().size()
                : 0;
    }
}
