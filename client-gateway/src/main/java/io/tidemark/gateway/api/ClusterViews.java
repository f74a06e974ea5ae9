package io.tidemark.gateway.api;

import io.tidemark.gateway.api.request.ServerIdentity;
import io.tidemark.gateway.json.api.ClusterInfoJson.ClusterView;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.ConsumerConfig;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the cluster info in API responses from the Raft group of a stream and its consumers. */
public final class ClusterViews {
    private static final int SHOWN_ID_DIGITS = 8;

    /** nats-server replicates through its system account and reports that account here. */
    private static final String TRAFFIC_ACCOUNT = "$SYS";

    private final ServerIdentity server;

    ClusterViews(ServerIdentity server) {
        this.server = server;
    }

    /** Returns null on a standalone server. */
    @Nullable
    ClusterView of(@Nullable StreamAssignment stream, GroupStatus group) {
        return server.isClustered() ? always(stream, group) : null;
    }

    /**
     * A consumer's state is replicated with its stream, to the same replicas. The view lists only as many replicas as
     * the consumer requested. Returns null on a standalone server.
     */
    @Nullable
    ClusterView ofConsumer(@Nullable StreamAssignment stream, ConsumerConfig consumer, GroupStatus group) {
        int others = consumer.replicas() == 0 ? Integer.MAX_VALUE : consumer.replicas() - 1;
        PeerId leader = group.leadership().leader();
        List<GroupStatus.Member> members = new ArrayList<>();
        for (GroupStatus.Member member : group.members()) {
            boolean leads = member.peer().id().equals(leader);
            if (leads || others > 0) {
                members.add(member);
                others -= leads ? 0 : 1;
            }
        }
        return of(
                stream,
                new GroupStatus(
                        group.leadership(),
                        group.leaderSinceNanos(),
                        group.commitIndex(),
                        group.appliedIndex(),
                        members));
    }

    /** Returns a view even on a standalone server, to show the server's name. */
    ClusterView always(@Nullable StreamAssignment stream, GroupStatus group) {
        return new ClusterView(
                server.clusterName(),
                stream == null ? "" : groupName(stream),
                TRAFFIC_ACCOUNT,
                group,
                stream == null ? null : stream.replicas());
    }

    /** A name such as {@code S-R3F-1f3a9c02}: replica count, storage type and the end of the group's id. */
    public static String groupName(StreamAssignment stream) {
        String id = stream.group().value().toString().replace("-", "");
        return "S-R" + stream.peers().size() + stream.config().storage().name().charAt(0) + "-"
                + id.substring(id.length() - SHOWN_ID_DIGITS);
    }
}
