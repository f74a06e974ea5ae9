package io.tidemark.node.backend;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.reconcile.StreamHosting;
import io.tidemark.raft.Command;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Peer;
import io.tidemark.stream.StreamGroups;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Serves the streams whose groups the reconciler starts and stops on this node. */
public record HostedStreams(StreamGroups groups, MetaGroup meta) implements StreamHosting {
    @Override
    public GroupSpec<? extends Command, ?, ?> specFor(StreamAssignment stream, List<Peer> initialMembers) {
        GroupId former = stream.replicas().former();
        if (former != null) {
            return groups.specApart(stream.group(), stream.config().name(), initialMembers, stream.number(), former);
        }
        Set<Integer> streams =
                sharing(stream.group()).map(StreamAssignment::number).collect(Collectors.toSet());
        return groups.spec(stream.group(), stream.config().name(), initialMembers, streams);
    }

    @Override
    @SuppressWarnings("unchecked") // specFor determines the group's entry and reply types.
    public void started(StreamAssignment stream, Group<?, ?> group) {
        groups.attach((Group<StreamEntry, StreamReply>) group);
        MetaImage image = meta.image();
        sharing(stream.group())
                .forEach(desired -> groups.desired(group.id(), desired.number(), DesiredStreams.of(desired, image)));
    }

    @Override
    public CompletableFuture<?> release(GroupId former, int stream) {
        return groups.release(former, stream);
    }

    @Override
    public CompletableFuture<?> drop(GroupId group, int stream) {
        return groups.drop(group, stream, meta.image().revision());
    }

    @Override
    public CompletableFuture<?> applied(int stream, long desiredRevision) {
        return groups.whenApplied(stream, desiredRevision);
    }

    @Override
    public void stopped(GroupId group) {
        boolean isDesired = sharing(group).findAny().isPresent();
        if (isDesired) {
            groups.detach(group);
        } else {
            groups.deleted(group);
        }
    }

    /** The streams that share the group. */
    private Stream<StreamAssignment> sharing(GroupId group) {
        return meta.image().streams().in(group).stream();
    }
}
