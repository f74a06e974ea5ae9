package io.tidemark.gateway.api.advisory;

import io.tidemark.gateway.api.request.ApiReplies;
import io.tidemark.gateway.api.request.RandomName;
import io.tidemark.gateway.api.request.ServerIdentity;
import io.tidemark.gateway.json.api.AdvisoryJson;
import io.tidemark.gateway.json.api.AdvisoryJson.Carried;
import io.tidemark.gateway.json.api.AdvisoryJson.Event;
import io.tidemark.raft.GroupStatus;
import io.tidemark.storage.Bytes;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/**
 * Publishes who leads streams and consumers, and which of them nobody can lead: in their account, and in the system account,
 * which is also told whose they are. Any thread.
 */
public final class LeaderAdvisories {
    private static final String ADVISORY = "$JS.EVENT.ADVISORY.";

    private final ApiReplies replies;
    private final ServerIdentity server;
    private final String systemAccount;
    private final LongSupplier nowNanos;

    /** The time is since the epoch. */
    public LeaderAdvisories(ApiReplies replies, ServerIdentity server, String systemAccount, LongSupplier nowNanos) {
        this.replies = replies;
        this.server = server;
        this.systemAccount = systemAccount;
        this.nowNanos = nowNanos;
    }

    /** This node leads it from now on; {@code consumer} is empty for the stream. */
    public void elected(String account, String stream, String consumer, GroupStatus group) {
        publish(
                "LEADER_ELECTED",
                account,
                stream,
                consumer,
                group,
                (event, carried) -> AdvisoryJson.leaderElected(event, carried, server.name()));
    }

    /** Most of those that carry it are out of reach; {@code consumer} is empty for the stream. */
    public void quorumLost(String account, String stream, String consumer, GroupStatus group) {
        publish("QUORUM_LOST", account, stream, consumer, group, AdvisoryJson::quorumLost);
    }

    /** This node leads the meta group from now on. */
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
            GroupStatus group,
            BiFunction<Event, Carried, Bytes> json) {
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
            replies.publish(account, to, json.apply(event, new Carried("", stream, consumer, group.members())));
        }
        if (isSystemTaken) {
            replies.publish(
                    systemAccount, to, json.apply(event, new Carried(account, stream, consumer, group.members())));
        }
    }

    private Event event() {
        return new Event(RandomName.of(Advisories.ID_LENGTH), nowNanos.getAsLong(), server.domain());
    }
}
