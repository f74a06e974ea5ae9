package io.tidemark.gateway.api.advisory;

import io.tidemark.gateway.api.request.ApiReplies;
import io.tidemark.gateway.api.request.ServerIdentity;
import io.tidemark.gateway.json.api.AdvisoryJson;
import io.tidemark.gateway.json.api.AdvisoryJson.Event;
import io.tidemark.gateway.json.api.AdvisoryJson.ReplicatedAsset;
import io.tidemark.gateway.wire.RandomName;
import io.tidemark.meta.image.GroupRecovery;
import io.tidemark.meta.image.GroupRecovery.RecoveredStream;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.GroupStatus;
import io.tidemark.storage.Bytes;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/**
 * Publishes the leader-elected, quorum-lost and recovery advisories of streams and consumers, both in their own account and in
 * the system account. The system account's copy also names the owning account. Thread-safe.
 */
public final class LeaderAdvisories {
    private static final String ADVISORY = "$JS.EVENT.ADVISORY.";

    private final ApiReplies replies;
    private final ServerIdentity server;
    private final String systemAccount;
    private final LongSupplier nowNanos;

    /** {@code nowNanos} is the time since the epoch. */
    public LeaderAdvisories(ApiReplies replies, ServerIdentity server, String systemAccount, LongSupplier nowNanos) {
        this.replies = replies;
        this.server = server;
        this.systemAccount = systemAccount;
        this.nowNanos = nowNanos;
    }

    /** This node has become the leader. {@code consumer} is empty for the stream itself. */
    public void elected(String account, String stream, String consumer, GroupStatus group) {
        publish(
                "LEADER_ELECTED",
                account,
                stream,
                consumer,
                group.members(),
                (event, carried) -> AdvisoryJson.leaderElected(event, carried, server.name()));
    }

    /** No majority of the replicas is reachable. {@code consumer} is empty for the stream itself. */
    public void quorumLost(String account, String stream, String consumer, GroupStatus group) {
        publish("QUORUM_LOST", account, stream, consumer, group.members(), AdvisoryJson::quorumLost);
    }

    /** This node leads a stream that had lost its majority. */
    public void recovered(StreamAssignment stream, RecoveredStream state, GroupRecovery recovery) {
        String source = recovery.isEmpty() ? "" : recovery.source().node();
        publish(
                "RECOVERED",
                stream.account(),
                stream.config().name(),
                "",
                List.of(),
                (event, asset) -> AdvisoryJson.streamRecovered(event, asset, source, state));
    }

    /** This node has become the meta leader. */
    public void domainLeaderElected(GroupStatus group) {
        String to = ADVISORY + "DOMAIN.LEADER_ELECTED";
        if (replies.isTaken(systemAccount, to)) {
            replies.publish(
                    systemAccount,
                    to,
                    AdvisoryJson.domainLeaderElected(event(), server.name(), group.members(), server.clusterName()));
        }
    }

    private void publish(
            String what,
            String account,
            String stream,
            String consumer,
            List<GroupStatus.Member> members,
            BiFunction<Event, ReplicatedAsset, Bytes> json) {
        String to = ADVISORY
                + (consumer.isEmpty()
                        ? "STREAM." + what + "." + stream
                        : "CONSUMER." + what + "." + stream + "." + consumer);
        boolean isOwnTaken = !account.equals(systemAccount) && replies.isTaken(account, to);
        boolean isSystemTaken = replies.isTaken(systemAccount, to);
        if (!isOwnTaken && !isSystemTaken) {
            return;
        }
        Event event = event();
        if (isOwnTaken) {
            replies.publish(account, to, json.apply(event, new ReplicatedAsset("", stream, consumer, members)));
        }
        if (isSystemTaken) {
            replies.publish(
                    systemAccount, to, json.apply(event, new ReplicatedAsset(account, stream, consumer, members)));
        }
    }

    private Event event() {
        return new Event(RandomName.of(Advisories.ID_LENGTH), nowNanos.getAsLong(), server.domain());
    }
}
