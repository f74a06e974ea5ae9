package io.tidemark.stream.state;

import io.tidemark.stream.command.FrameOperation;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.model.ZoneOffsets;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.content.JvmZones;
import io.tidemark.stream.state.header.PublishHeaders;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the log entry for a command on the leader, adding the time zones that are needed to apply the command. Any
 * thread; hot path.
 */
public final class Proposals {
    private static final Logger LOG = LoggerFactory.getLogger(Proposals.class);

    private Proposals() {}

    public static StreamEntry entry(int stream, StreamCommand command, LongSupplier epochNanos) {
        List<ZoneOffsets> zones = new ArrayList<>();
        for (String name : zoneNames(command)) {
            ZoneOffsets zone = JvmZones.find(name, epochNanos.getAsLong());
            if (!zone.isKnown() && command instanceof StreamCommand.Maintain) {
                LOG.warn(
                        "schedules wait for a leader whose Java knows their time zone stream={} zone={}", stream, name);
            }
            zones.add(zone);
        }
        return new StreamEntry(stream, command).with(zones);
    }

    private static Collection<String> zoneNames(StreamCommand command) {
        if (command instanceof StreamCommand.Frame frame && frame.operation() instanceof FrameOperation.Append append) {
            return zoneNames(append.block());
        }
        if (command instanceof StreamCommand.AppendAtSequences place) {
            return zoneNames(place.messages());
        }
        if (command instanceof StreamCommand.AppendSourced take) {
            return zoneNames(take.messages());
        }
        return command instanceof StreamCommand.Maintain free ? free.zones() : List.of();
    }

    private static Set<String> zoneNames(MessageBlock messages) {
        Set<String> names = new TreeSet<>();
        MessageBlock.Walk walk = messages.walk();
        while (walk.next()) {
            String name = PublishHeaders.timeZone(walk);
            if (name != null && name.length() <= ZoneOffsets.MAX_NAME_LENGTH) {
                names.add(name);
            }
        }
        return names;
    }
}
