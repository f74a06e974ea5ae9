package io.tidemark.gateway.api.advisory;

import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Streams;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.PeerId;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.DesiredConsumers;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Triggers the leader-elected and quorum-lost advisories of replicated streams and consumers. One node publishes each:
 * a new leader announces itself, and a lost quorum is announced by the first surviving replica in name order. Owned by
 * the meta thread.
 */
public final class LeaderChangeWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderChangeWatcher.class);

    public static final Duration LOOK_EVERY = Duration.ofSeconds(5);
    private static final long LOST_AFTER_NANOS = Duration.ofSeconds(10).toNanos();

    private final PeerId self;
    private final Function<GroupId, Optional<GroupStatus>> groups;
    private final Predicate<PeerId> isAlive;
    private final LeaderAdvisories advisories;
    private final LongSupplier nowNanos;
    private Streams known = Streams.NONE;
    /** Numbers of the streams that this node leads. */
    private final Set<Integer> led = new HashSet<>();
    /** By group: when it lost its quorum, or when that was last announced. */
    private final Map<GroupId, Long> lost = new HashMap<>();
    /** The last term in which this node led the meta group. */
    private long ledTerm;

    /**
     * @param groups returns the status of this node's groups
     * @param isAlive whether another node was seen in the last few seconds
     */
    public LeaderChangeWatcher(
            PeerId self,
            Function<GroupId, Optional<GroupStatus>> groups,
            Predicate<PeerId> isAlive,
            LeaderAdvisories advisories,
            LongSupplier nowNanos) {
        this.self = self;
        this.groups = groups;
        this.isAlive = isAlive;
        this.advisories = advisories;
        this.nowNanos = nowNanos;
    }

    /** Called when this node, or another one, becomes the stream's leader. */
    public void leads(int number, boolean isSelf) {
        if (!isSelf) {
            led.remove(number);
            return;
        }
        led.add(number);
        StreamAssignment stream = known.get(number);
        if (stream != null) {
            elected(stream, null);
        }
    }

    /** Also announces the leader of streams and consumers that are new in this image. */
    public void update(MetaImage image) {
        for (int number : image.streams().since(known)) {
            StreamAssignment stream = image.streams().get(number);
            StreamAssignment before = known.get(number);
            if (stream == null) {
                led.remove(number);
            } else if (led.contains(number)) {
                elected(stream, before);
            }
        }
        known = image.streams();
    }

    /**
     * Announces an elected leader, unless it is the only replica. {@code before} is the state that was already
     * announced, if any.
     */
    private void elected(StreamAssignment stream, @Nullable StreamAssignment before) {
        GroupStatus group =
                stream.config().replicas() > 1 ? groups.apply(stream.group()).orElse(null) : null;
        if (group == null) {
            return;
        }
        String name = stream.config().name();
        if (before == null) {
            advisories.elected(stream.account(), name, "", group);
        }
        DesiredConsumers present = before == null ? DesiredConsumers.NONE : before.consumers();
        for (String consumer : stream.consumers().since(present)) {
            DesiredConsumer wanted = stream.consumers().get(consumer);
            DesiredConsumer told = present.get(consumer);
            if (wanted != null
                    && wanted.config().replicas() != 1
                    && (told == null || !told.id().equals(wanted.id()))) {
                advisories.elected(stream.account(), name, consumer, group);
            }
        }
    }

    /** Called when the meta group has a leader. */
    public void metaLed(GroupStatus group) {
        long term = group.leadership().term();
        if (group.leadership().isLeader() && term > ledTerm) {
            ledTerm = term;
            advisories.domainLeaderElected(group);
        }
    }

    /** Checks for groups without a quorum. Never throws, because a periodic task that throws is never run again. */
    public void tick() {
        try {
            tellOfLost();
        } catch (RuntimeException e) {
            LOG.error("the check for lost quorums failed", e);
        }
    }

    private void tellOfLost() {
        long now = nowNanos.getAsLong();
        Set<GroupId> stillLost = new HashSet<>();
        for (Collection<StreamAssignment> streams : known.groups()) {
            StreamAssignment any = streams.iterator().next();
            List<PeerId> left = any.peers().stream()
                    .filter(peer -> peer.equals(self) || isAlive.test(peer))
                    .sorted()
                    .toList();
            if (any.peers().contains(self) && left.size() <= any.peers().size() / 2) {
                stillLost.add(any.group());
                long since = lost.computeIfAbsent(any.group(), group -> now);
                if (now - since >= LOST_AFTER_NANOS) {
                    lost.put(any.group(), now);
                    if (left.get(0).equals(self)) {
                        streams.forEach(this::quorumLost);
                    }
                }
            }
        }
        lost.keySet().retainAll(stillLost);
    }

    private void quorumLost(StreamAssignment stream) {
        groups.apply(stream.group()).ifPresent(group -> {
            String name = stream.config().name();
            advisories.quorumLost(stream.account(), name, "", group);
            stream.consumers()
                    .keySet()
                    .forEach(consumer -> advisories.quorumLost(stream.account(), name, consumer, group));
        });
    }
}
