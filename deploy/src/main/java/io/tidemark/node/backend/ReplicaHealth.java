package io.tidemark.node.backend;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Replicas.Phase;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.ratis.RatisHost;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports whether this node's replicas are healthy, so that a rolling restart may proceed to the next node. A replica
 * assigned while the node runs is healthy unless it fails: new streams and load don't make a node unhealthy. Any
 * thread.
 */
public final class ReplicaHealth {
    private final RatisHost host;
    private final MetaGroup meta;

    /** The groups of which this node was a member when it joined. */
    private volatile Set<GroupId> awaited = Set.of();

    ReplicaHealth(RatisHost host, MetaGroup meta) {
        this.host = host;
        this.meta = meta;
    }

    /** Called when this node's meta image has caught up with the leader's for the first time since startup. */
    void joined() {
        awaited = carried().map(StreamAssignment::group).collect(Collectors.toUnmodifiableSet());
    }

    /** The first problem of any replica; empty if all are healthy. */
    public Optional<String> trouble() {
        return Stream.concat(carried(), firstOfEachGroup().filter(this::isRetiring))
                .filter(stream -> !stream.replicas().hasLostMajority() || hasFailed(stream)) // A restart wouldn't help.
                .flatMap(stream -> trouble(stream).stream())
                .findFirst()
                .or(() -> meta.group()
                        .flatMap(group -> host.trouble(group.id()))
                        .map(trouble -> "JetStream is not current: the metadata here " + trouble))
                .or(() -> host.staleDetector().isOutdated()
                        ? Optional.of("JetStream is not current: this node runs on an older copy of its directory")
                        : Optional.empty());
    }

    /**
     * The problem, if any, of the replica of a stream that this node is a peer of or {@linkplain #isRetiring still
     * votes in}.
     */
    public Optional<String> trouble(StreamAssignment stream) {
        Optional<String> trouble;
        if (hasFailed(stream)) {
            trouble = Optional.of("has failed, or is being repaired");
        } else if (isBehind(stream)) {
            trouble = Optional.of("hasn't caught up with a leader yet");
        } else {
            trouble = stream.replicas().isRecovering(host.self()) && !isRetiring(stream)
                    ? Optional.empty()
                    : host.trouble(stream.group());
        }
        return trouble.map(cause -> "JetStream stream '" + stream.account() + " > "
                + stream.config().name() + "' is not current: its replica here " + cause);
    }

    private boolean hasFailed(StreamAssignment stream) {
        return isDamaged(stream)
                || host.hasFailed(stream.group())
                || stream.replicas().isUnderRepair(host.self());
    }

    /**
     * Lets a node that runs on an outdated copy of its directory vote again once it has caught up. Call only after
     * {@link #joined}. The mark stays while a stream is without its majority, so that a recovery doesn't trust this replica.
     */
    void reviewOutdated() {
        if (host.staleDetector().isOutdated()
                && meta.group().filter(group -> host.hasCaughtUp(group.id())).isPresent()
                && carried().noneMatch(this::mayLackEntries)
                && firstOfEachGroup().noneMatch(this::isLeavingBehind)) {
            host.staleDetector().caughtUp();
        }
    }

    private boolean isBehind(StreamAssignment stream) {
        return mayLackEntries(stream) && !stream.replicas().hasLostMajority();
    }

    private boolean mayLackEntries(StreamAssignment stream) {
        return awaited.contains(stream.group())
                && !host.hasCaughtUp(stream.group())
                && !stream.replicas().isRecovering(host.self())
                && !isDamaged(stream);
    }

    /** A replica that is being moved away still votes. */
    public boolean isRetiring(StreamAssignment stream) {
        return stream.replicas().recovery().get(host.self()) == Phase.RETIRING;
    }

    private boolean isLeavingBehind(StreamAssignment stream) {
        return isRetiring(stream) && !host.hasCaughtUp(stream.group()) && !isDamaged(stream);
    }

    private boolean isDamaged(StreamAssignment stream) {
        return host.damaged().containsKey(stream.group());
    }

    /** The first stream of each group that this node is a peer of. */
    private Stream<StreamAssignment> carried() {
        return firstOfEachGroup().filter(stream -> stream.peers().contains(host.self()));
    }

    private Stream<StreamAssignment> firstOfEachGroup() {
        return meta.image().streams().groups().stream()
                .map(group -> group.iterator().next());
    }
}
