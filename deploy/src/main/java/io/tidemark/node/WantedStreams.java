package io.tidemark.node;

import io.tidemark.meta.MetaImage;
import io.tidemark.meta.MetaImage.StreamAssignment;
import io.tidemark.raft.GroupId;
import io.tidemark.stream.StreamGroups;
import io.tidemark.stream.leader.WantedStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Hands over to the streams' leaders on this node what the meta group wants. Owned by the meta thread. */
public final class WantedStreams {
    private final StreamGroups groups;
    private MetaImage told = MetaImage.EMPTY;

    public WantedStreams(StreamGroups groups) {
        this.groups = groups;
    }

    /** Tells of the streams that have changed since the last image, and of those that are gone. */
    public void update(MetaImage image) {
        Set<GroupId> left = new HashSet<>();
        for (int number : image.streams().since(told.streams())) {
            StreamAssignment stream = image.streams().get(number);
            StreamAssignment before = told.streams().get(number);
            GroupId former = before == null ? null : before.replicas().former();
            if (former != null && (stream == null || stream.replicas().former() == null)) {
                groups.settled(former, number);
            }
            if (stream != null && !stream.equals(before)) {
                groups.wanted(stream.group(), number, of(stream, image));
            } else if (stream == null && before != null) {
                groups.deleted(number);
                left.add(before.group());
            }
        }
        // A drop carries the revision of any image that has its tombstone.
        for (MetaImage each : List.of(told, image)) {
            each.tombstones().values().forEach(tombstone -> left.add(tombstone.group()));
        }
        left.forEach(group -> groups.confirm(group, image.revision()));
        told = image;
    }

    /** The stream with its consumers, of this image's revision. */
    public static WantedStream of(StreamAssignment stream, MetaImage image) {
        return new WantedStream(
                stream.id().value(),
                stream.account(),
                stream.config(),
                stream.createdAtNanos(),
                stream.consumers(),
                stream.givenUpAt(),
                image.revision());
    }
}
