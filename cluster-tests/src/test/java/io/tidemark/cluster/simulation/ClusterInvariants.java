package io.tidemark.cluster.simulation;

import io.tidemark.meta.command.CallCodec;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaEffect;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.command.MetaResponse;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.MetaImage.Tombstone;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.Command;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Outcome;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.Position;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.GroupStore;
import io.tidemark.stream.command.StreamCodec;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.model.config.ChainRules;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.message.ChainHead;
import io.tidemark.stream.model.message.ChainLink;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.SubjectFilter;
import io.tidemark.stream.state.consumer.ConsumerReader;
import io.tidemark.stream.state.read.MessageCursor;
import io.tidemark.stream.state.read.StreamReader;
import io.tidemark.stream.state.table.ChainRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants between the meta group, its reconcilers and the streams that they create and destroy. Observes
 * all events; each checking method is named after its invariant.
 */
final class ClusterInvariants implements RaftObserver {
    private final Violations violations = new Violations();
    private final Map<GroupId, GroupInvariants> groups = new HashMap<>();
    /** By group: every stream that has ever been in it, with its last assignment there. */
    private final Map<GroupId, Map<Integer, StreamAssignment>> recorded = new HashMap<>();

    private final Map<Integer, StreamAssignment> byNumber = new TreeMap<>();
    private final Set<GroupId> tombstoned = new HashSet<>();
    private final Map<GroupId, Set<PeerId>> reported = new HashMap<>();
    private final Map<Integer, Map<Long, String>> published = new TreeMap<>();
    private final Map<Integer, Set<String>> sent = new TreeMap<>();
    private final Map<StreamId, Long> deletesAnsweredAt = new HashMap<>();
    private final Map<String, Integer> deletesAsked = new HashMap<>();
    private final Map<String, Set<StreamId>> deleted = new HashMap<>();
    private final Set<Integer> answeredCreates = new HashSet<>();
    private final Set<PeerId> lost = new HashSet<>();
    private final SimulatedCluster cluster;
    private MetaImage image = MetaImage.EMPTY;
    private Consumer<MetaImage> imageWatcher = committed -> {};
    private long metaIndex;
    private int destroyed;
    private int installs;
    private int acks;

    ClusterInvariants(Timeline timeline, Defect defect, int clients) {
        cluster = new SimulatedCluster(timeline, defect, this, clients);
    }

    /** The observed cluster. */
    SimulatedCluster cluster() {
        return cluster;
    }

    Violations violations() {
        return violations;
    }

    void violate(String invariant, String what) {
        violations.violate(invariant, what);
    }

    /** The newest committed image. */
    MetaImage image() {
        return image;
    }

    /** Sets a check of each committed image. */
    void watchImages(Consumer<MetaImage> watcher) {
        imageWatcher = watcher;
    }

    /** The messages on the stream's leader; none if it has no leader. */
    List<StoredMessage> messages(StreamAssignment stream) {
        return cluster.leader(stream.group())
                .map(leader -> messages(leader.store(), stream))
                .orElse(List.of());
    }

    private static List<StoredMessage> messages(GroupStore store, StreamAssignment stream) {
        List<StoredMessage> all = new ArrayList<>();
        try (MessageCursor messages = new StreamReader(store, stream.number()).scan(SubjectFilter.ALL, 1)) {
            while (messages.next()) {
                all.add(messages.message());
            }
        }
        return all;
    }

    /** A summary of the run's events, to show that it wasn't trivial. */
    String summary() {
        return "streams=" + byNumber.size() + " deleted=" + tombstoned.size() + " destroyed=" + destroyed + " acked="
                + acks
                + " installs=" + installs + " lost=" + lost.size() + " entries="
                + groups.values().stream().mapToInt(GroupInvariants::entries).sum();
    }

    private GroupInvariants of(GroupId group) {
        return groups.computeIfAbsent(group, key -> new GroupInvariants(violations));
    }

    // ---- groups

    @Override
    public void elected(SimulatedRaft<?, ?, ?> member, long term) {
        of(member.id()).elected(member, term);
    }

    @Override
    public void truncated(SimulatedRaft<?, ?, ?> member, long index) {
        of(member.id()).truncated(member, index);
    }

    @Override
    public void told(SimulatedRaft<?, ?, ?> member, boolean isSynced, String what) {
        of(member.id()).told(member, isSynced, what);
    }

    @Override
    public void applied(
            SimulatedRaft<?, ?, ?> member,
            Position position,
            List<? extends Command> commands,
            List<? extends Outcome<?, ?>> outcomes) {
        boolean isMeta = member.id().equals(ClusterMember.META);
        List<Bytes> replies = new ArrayList<>();
        for (Outcome<?, ?> outcome : outcomes) {
            replies.add(
                    isMeta
                            ? CallCodec.encode(new MetaResponse.Replied((MetaReply) outcome.reply()))
                            : StreamCodec.encode((StreamReply) outcome.reply()));
        }
        of(member.id()).applied(member, position, commands, replies);
        if (isMeta && position.index() > metaIndex) {
            metaIndex = position.index();
            for (int i = 0; i < commands.size(); i++) {
                committed((MetaCommand) commands.get(i), outcomes.get(i));
            }
        }
    }

    @Override
    public void installed(SimulatedRaft<?, ?, ?> member, long index) {
        installs++;
        of(member.id()).storesAreIdenticalAtOneIndex(member, index);
    }

    /** Checks that a new leader holds everything that was acknowledged. */
    @Override
    public void leading(SimulatedRaft<?, ?, ?> member, long term) {
        if (!of(member.id()).isNewest(term)) {
            return;
        }
        image.streams().in(member.id()).forEach(stream -> ackedPublishIsReadable(member, stream));
    }

    // ---- desired state

    private void committed(MetaCommand command, Outcome<?, ?> outcome) {
        if (command.unwrapped() instanceof MetaCommand.DeleteStream delete
                && outcome.reply() instanceof MetaReply.Done) {
            onlyWhatWasAskedForIsDeleted(delete.id());
        }
        for (Object effect : outcome.effects()) {
            MetaImage next = ((MetaEffect.ImageChanged) effect).image();
            for (Tombstone before : image.tombstones().values()) {
                Tombstone after = next.tombstones().get(before.id());
                boolean isDropped = isWantedElsewhere(next, before);
                for (PeerId peer : before.remaining()) {
                    if (!isDropped && (after == null || !after.remaining().contains(peer))) {
                        tombstoneGoesOnlyAfterDurableDestruction(before, peer);
                    }
                }
            }
            for (StreamAssignment stream : next.streams().values()) {
                recorded.computeIfAbsent(stream.group(), group -> new TreeMap<>())
                        .put(stream.number(), stream);
                byNumber.put(stream.number(), stream);
            }
            next.tombstones().values().forEach(tombstone -> tombstoned.add(tombstone.group()));
            image = next;
            imageWatcher.accept(next);
        }
    }

    /**
     * Whether another stream still uses the group, or has a tombstone in it. If so, the group has dropped just this
     * stream.
     */
    private static boolean isWantedElsewhere(MetaImage next, Tombstone dropped) {
        return next.streams().isInUse(dropped.group())
                || next.tombstones().values().stream()
                        .anyMatch(other -> other.number() != dropped.number()
                                && other.group().equals(dropped.group()));
    }

    private void onlyWhatWasAskedForIsDeleted(StreamId id) {
        byNumber.values().stream().filter(stream -> stream.id().equals(id)).forEach(stream -> {
            String name = stream.config().name();
            Set<StreamId> gone = deleted.computeIfAbsent(name, key -> new HashSet<>());
            gone.add(id);
            if (gone.size() > deletesAsked.getOrDefault(name, 0)) {
                violate("OnlyWhatWasAskedForIsDeleted", gone.size() + " streams named " + name);
            }
        });
    }

    private void tombstoneGoesOnlyAfterDurableDestruction(Tombstone tombstone, PeerId peer) {
        reported.computeIfAbsent(tombstone.group(), key -> new HashSet<>()).add(peer);
        SimulatedNode node = cluster.node(peer);
        boolean isHeld = node.disks().holds(tombstone.group())
                || node.memory().owners().contains(tombstone.group().toString());
        if (node.peer().equals(peer) && isHeld) {
            violate("TombstoneGoesOnlyAfterDurableDestruction", peer + " still holds " + tombstone);
        }
    }

    // ---- reconcilers

    @Override
    public void formed(SimulatedNode node, GroupId group) {
        if (group.equals(ClusterMember.META)) {
            return;
        }
        Map<Integer, StreamAssignment> streams = recorded.getOrDefault(group, Map.of());
        if (streams.values().stream()
                .noneMatch(stream -> stream.replicas().holders().contains(node.peer()))) {
            violate("OnlyMembersFormAGroup", node.peer() + " forms " + group + " of " + streams);
        }
        if (reported.getOrDefault(group, Set.of()).contains(node.peer())) {
            violate("ADeletedStreamIsNotFormedAgain", node.peer() + " forms " + streams);
        }
    }

    @Override
    public void destroying(SimulatedNode node, GroupId group) {
        destroyed++;
        if (!tombstoned.contains(group) || !image.streams().in(group).isEmpty()) {
            violate("NothingIsDestroyedWithoutItsTombstone", node.peer() + " destroys " + recorded.get(group));
        }
    }

    @Override
    public void diskLost(PeerId peer) {
        lost.add(peer);
    }

    /**
     * Whether the stream's data is lost, because a majority of its replicas' disks were lost or replaced by ones that
     * can't catch up. A shrinking group has two members for a while, and needs both.
     */
    boolean isLost(StreamAssignment stream) {
        if (stream.replicas().isMoving()
                && stream.replicas().holders().stream()
                        .anyMatch(peer ->
                                lost.stream().anyMatch(gone -> gone.node().equals(peer.node())))) {
            return true;
        }
        long gone = stream.peers().stream()
                .filter(peer -> lost.contains(peer) || stream.replicas().isRecovering(peer))
                .count();
        return 2 * gone >= stream.peers().size();
    }

    // ---- responses to clients

    void createAnswered(int number) {
        answeredCreates.add(number);
        answeredCreateIsRecorded(number);
    }

    private void answeredCreateIsRecorded(int number) {
        StreamAssignment stream = byNumber.get(number);
        boolean isDeleted = stream != null
                && deleted.getOrDefault(stream.config().name(), Set.of()).contains(stream.id());
        if (stream == null || !isDeleted && !image.streams().containsKey(number)) {
            violate("AnsweredCreateExists", "stream " + number + " " + stream);
        }
    }

    void deleteAsked(String name) {
        deletesAsked.merge(name, 1, Integer::sum);
    }

    /** Whether the stream's deletion was committed. */
    boolean isGone(StreamId id) {
        return image.streams().values().stream().noneMatch(stream -> stream.id().equals(id));
    }

    void deleteAnswered(StreamId id, long atNanos) {
        deletesAnsweredAt.putIfAbsent(id, atNanos);
    }

    void publishSent(int number, String payload) {
        sent.computeIfAbsent(number, key -> new HashSet<>()).add(payload);
    }

    /** @param sentAtNanos when the message was first sent */
    void publishAcked(int number, long sequence, String payload, long sentAtNanos) {
        acks++;
        String other = published.computeIfAbsent(number, key -> new TreeMap<>()).put(sequence, payload);
        if (other != null && !other.equals(payload)) {
            violate("SequenceHasOneMessage", number + "/" + sequence + " is " + other + " and " + payload);
        }
        StreamAssignment stream = byNumber.get(number);
        Long deletedAt = stream == null ? null : deletesAnsweredAt.get(stream.id());
        if (deletedAt != null && deletedAt < sentAtNanos) {
            violate("NothingIsAckedByADeletedStream", payload + " by " + stream);
        }
    }

    private void ackedPublishIsReadable(SimulatedRaft<?, ?, ?> member, StreamAssignment stream) {
        if (isLost(stream)) {
            return;
        }
        StreamReader reader = new StreamReader(member.store(), stream.number());
        published.getOrDefault(stream.number(), Map.of()).forEach((sequence, payload) -> {
            StoredMessage found = reader.find(sequence);
            if (found == null || !found.payload().utf8().equals(payload)) {
                violate(
                        "AckedPublishIsReadable",
                        "n" + member.node().id + " has " + found + " at " + sequence + " for " + payload);
            }
        });
    }

    // ---- final checks

    /** Null if the cluster has converged and nothing is in flight; otherwise what it is waiting for. */
    @Nullable
    String unsettled() {
        if (!image.tombstones().isEmpty()) {
            return "TombstonesGo: " + image.tombstones().values();
        }
        SimulatedRaft<?, ?, ?> meta = cluster.leader(ClusterMember.META).orElse(null);
        if (meta == null) {
            return "AGroupHasALeader: the meta group";
        }
        for (SimulatedNode node : cluster.nodes) {
            SimulatedRaft<?, ?, ?> member = node.member(ClusterMember.META);
            if (member == null || member.appliedIndex() != meta.appliedIndex()) {
                return "ReplicasCatchUp: n" + node.id + " of the meta group";
            }
        }
        for (StreamAssignment stream : image.streams().values()) {
            boolean isMoving =
                    stream.replicas().former() != null || stream.replicas().isMoving();
            if (isMoving && !isLost(stream)) {
                return "AMoveComesToItsEnd: " + stream;
            }
            String missing = isLost(stream) ? null : unserved(stream);
            if (missing != null) {
                return missing;
            }
        }
        return null;
    }

    private @Nullable String unserved(StreamAssignment stream) {
        SimulatedRaft<?, ?, ?> leader = cluster.leader(stream.group()).orElse(null);
        if (leader == null) {
            List<String> members = cluster.members(stream.group()).stream()
                    .map(member -> "n" + member.node().id + " " + member.leadership() + " applied "
                            + member.appliedIndex() + " committed " + member.commitIndex())
                    .toList();
            return "AGroupHasALeader: " + members + " of " + stream;
        }
        for (PeerId peer : stream.peers()) {
            SimulatedNode node = cluster.node(peer);
            SimulatedRaft<?, ?, ?> member = node.member(stream.group());
            if (member == null || member.appliedIndex() != leader.appliedIndex()) {
                return "AStreamRecordedIsFormed: " + peer + " of " + stream;
            }
        }
        if (!stream.config().equals(new StreamReader(leader.store(), stream.number()).config())) {
            return "WantedStateIsApplied: " + stream;
        }
        for (DesiredConsumer consumer : stream.consumers().values()) {
            if (new ConsumerReader(leader.store(), stream.number()).find(consumer.id()) == null) {
                return "WantedStateIsApplied: " + consumer;
            }
        }
        return null;
    }

    void atTheEnd() {
        answeredCreates.forEach(this::answeredCreateIsRecorded);
        for (SimulatedNode node : cluster.nodes) {
            nothingIsLeftBehind(node);
            for (StreamAssignment stream : image.streams().values()) {
                SimulatedRaft<?, ?, ?> member = node.member(stream.group());
                if (member != null && !isLost(stream)) {
                    of(stream.group()).storesAreIdenticalAtOneIndex(member, member.appliedIndex());
                    ackedPublishIsReadable(member, stream);
                    aStreamShowsOnlyWhatWasSentToIt(member.store(), stream);
                    aChainVerifies(member, stream);
                }
            }
        }
    }

    private void nothingIsLeftBehind(SimulatedNode node) {
        recorded.forEach((group, streams) -> aGroupForgetsWhoIsGone(node, group, streams.values()));
        for (GroupId group : node.host().onDisk()) {
            boolean isExplained =
                    group.equals(ClusterMember.META) || image.streams().isInUse(group);
            if (!isExplained) {
                violate("NothingIsLeftBehind", node.peer() + " holds " + recorded.get(group));
            }
        }
    }

    private void aGroupForgetsWhoIsGone(SimulatedNode node, GroupId group, Collection<StreamAssignment> everInIt) {
        SimulatedRaft<?, ?, ?> member = node.member(group);
        if (member == null || image.streams().in(group).stream().anyMatch(this::isLost)) {
            return;
        }
        Set<Integer> present = new HashSet<>();
        image.streams().in(group).forEach(stream -> present.add(stream.number()));
        image.streams().unsettled().stream()
                .filter(stream -> group.equals(stream.replicas().former()))
                .forEach(stream -> present.add(stream.number()));
        for (StreamAssignment stream : everInIt) {
            if (!present.contains(stream.number())
                    && new StreamReader(member.store(), stream.number()).config() != null) {
                violate("AGroupForgetsWhoIsGone", node.peer() + " holds " + stream);
            }
        }
    }

    private void aStreamShowsOnlyWhatWasSentToIt(GroupStore store, StreamAssignment stream) {
        Set<String> expected = sent.getOrDefault(stream.number(), Set.of());
        Set<String> seen = new HashSet<>();
        try (MessageCursor messages = new StreamReader(store, stream.number()).scan(SubjectFilter.ALL, 1)) {
            while (messages.next()) {
                String payload = messages.message().payload().utf8();
                if (!expected.contains(payload)) {
                    violate("AStreamShowsOnlyWhatWasSentToIt", payload + " in " + stream);
                }
                if (!seen.add(payload)) {
                    violate("PublishIsStoredOnce", payload + " in " + stream);
                }
            }
        }
    }

    /** The workloads remove no message from a tamper-evident stream, so its chain is whole. */
    private void aChainVerifies(SimulatedRaft<?, ?, ?> member, StreamAssignment stream) {
        if (!ChainRules.isChained(stream.config())) {
            return;
        }
        String replica = stream.config().name() + " on n" + member.node().id;
        ChainHead head = ChainHead.START;
        for (StoredMessage message : messages(member.store(), stream)) {
            long sequence = head.sequence() + 1;
            ChainLink expected = ChainLink.after(
                    head.hash(),
                    sequence,
                    message.timeNanos(),
                    Bytes.utf8(message.subject()),
                    message.headers(),
                    message.payload());
            if (message.sequence() != sequence || !expected.equals(ChainLink.of(message.headers()))) {
                violate("AChainVerifies", replica + " differs at sequence " + sequence);
            }
            head = new ChainHead(sequence, expected.hash());
        }
        if (!head.equals(ChainRow.read(member.store(), stream.number()))) {
            violate("AChainVerifies", replica + " doesn't show the head " + head);
        }
    }
}
