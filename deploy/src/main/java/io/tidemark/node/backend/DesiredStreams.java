package io.tidemark.node.backend;

import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.GroupId;
import io.tidemark.stream.StreamGroups;
import io.tidemark.stream.leader.desired.DesiredStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Passes the desired state from the meta group to the stream leaders on this node. Owned by the meta thread. */
public final class DesiredStreams {
    private final StreamGroups groups;
    private MetaImage told = MetaImage.EMPTY;

    public DesiredStreams(StreamGroups groups) {
        this.groups = groups;
    }

    /** Reports the streams that were changed or deleted since the previous image. */
    public void update(MetaImage image) {
        Set<GroupId> left = new HashSet<>();
        for (int number : image.streams().since(told.streams())) {
            StreamAssignment stream = image.streams().get(number);
            StreamAssignment before = told.streams().get(number);
            if (before != null) {
                settle(before, stream);
            }
            if (stream != null && !stream.equals(before)) {
                groups.desired(stream.group(), number, of(stream, image));
            } else if (stream == null && before != null) {
                groups.deleted(number);
                left.add(before.group());
            }
        }
        // A drop may carry the revision of any image that contains its tombstone.
        for (MetaImage each : List.of(told, image)) {
            each.tombstones().values().forEach(tombstone -> left.add(tombstone.group()));
        }
        left.forEach(group -> groups.confirm(group, image.revision()));
        told = image;
    }

    /**
     * Stops serving the stream in the groups that it has left. A node that was offline may have missed every image in
     * which the move was in progress.
     */
    private void settle(StreamAssignment before, @Nullable StreamAssignment now) {
        GroupId former = before.replicas().former();
        GroupId leaving = now == null ? null : now.replicas().former();
        if (former != null && !former.equals(leaving)) {
            groups.settled(former, before.number());
        }
        if (now != null
                && !before.group().equals(now.group())
                && !before.group().equals(leaving)) {
            groups.settled(before.group(), before.number());
        }
    }

    /** The desired state of the stream and its consumers, at this image's revision. */
    public static DesiredStream of(StreamAssignment stream, MetaImage image) {
        return new DesiredStream(
                stream.id().value(),
                stream.account(),
                stream.config(),
                stream.createdAtNanos(),
                stream.consumers(),
                stream.releasedAt(),
                image.revision());
    }
}
