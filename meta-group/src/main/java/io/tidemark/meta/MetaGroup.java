package io.tidemark.meta;

import io.tidemark.meta.command.CallCodec;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaEffect;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.command.MetaRequest;
import io.tidemark.meta.command.MetaResponse;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.leader.PlacementPolicy;
import io.tidemark.meta.state.MetaStateMachine;
import io.tidemark.meta.state.MetaTables;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupHost;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupListener;
import io.tidemark.raft.GroupSpec;
import io.tidemark.raft.Outcome;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.Position;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.View;
import io.tidemark.stream.model.JetStreamApiError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's member of the meta group, which also forwards requests to the group's leader. Public methods may be
 * called from any thread. Callbacks run on the meta thread, a single thread that is passed to the constructor.
 */
public final class MetaGroup {
    private static final Logger LOG = LoggerFactory.getLogger(MetaGroup.class);

    private final GroupHost host;
    private final MetaLink link;
    private final ScheduledExecutorService thread;
    private final MetaClient client;
    private final PlacementPolicy policy;
    private final ImageFeed feed;
    private final LeadershipTransfers handOvers;
    private final CommandIntake intake;
    private final ChangePropagation arrival;
    private final List<Runnable> leadershipWatchers = new ArrayList<>();
    private volatile @Nullable Group<MetaCommand, MetaReply> group;
    private volatile boolean current;

    /** How the node is configured; determines the error for an impossible number of replicas. */
    public enum Mode {
        STANDALONE,
        CLUSTERED
    }

    public MetaGroup(
            GroupHost host,
            MetaLink link,
            ScheduledExecutorService thread,
            RandomGenerator random,
            Mode mode,
            PlacementPolicy policy) {
        this.host = host;
        this.link = link;
        this.thread = thread;
        this.client = new MetaChanges(this, random);
        this.policy = policy;
        this.handOvers = new LeadershipTransfers(host::transferLeadership, thread);
        this.feed = new ImageFeed(thread);
        ArrivingNodes gathering = new ArrivingNodes(thread);
        this.intake = new CommandIntake(host::self, link, random, mode, policy, feed::image, thread, gathering);
        this.arrival = new ChangePropagation(feed, link, thread, this::connectedPeers);
        watchLeadership(gathering::changed);
        feed.watch(image -> gathering.nodesAre(image.nodes().keySet()));
    }

    /** The id of the meta group in the given cluster. */
    public static GroupId groupId(String clusterId) {
        return new GroupId(UUID.fromString(clusterId));
    }

    /**
     * Starts this node's member. Completes when the image of its stored state is published.
     *
     * @param initialMembers the first members if the group is being bootstrapped; empty for an existing group
     */
    public CompletableFuture<Void> start(GroupId id, List<Peer> initialMembers) {
        MetaStateMachine machine = new MetaStateMachine();
        return host.start(new GroupSpec<>(id, "meta", initialMembers, machine, new Listener(machine)))
                .thenComposeAsync(
                        started -> {
                            group = started;
                            return feed.reaches(publishOpened(machine)).thenApply(revision -> null);
                        },
                        thread);
    }

    /** Destroys this node's member and resets the image, when this cluster is abandoned in favour of another. */
    public CompletableFuture<Void> abandon(GroupId id) {
        group = null;
        current = false;
        feed.reset();
        return host.destroy(id);
    }

    /**
     * Discards this node's corrupt member, so that an empty one can be started and caught up by snapshot. Its data is
     * dropped only after a majority of the others has removed it from the group; until then they may rely on the
     * entries it has acknowledged.
     *
     * @return the group's revision at that point
     */
    public CompletableFuture<Long> giveUp(GroupId id, Supplier<List<PeerId>> others) {
        return new Submission(new MetaRequest.Dismiss(self()), this, link, thread, others)
                .start()
                .thenCompose(out -> host.leave(id).thenApply(dropped -> ((MetaResponse.Revision) out).revision()));
    }

    public PeerId self() {
        return host.self();
    }

    /** Empty before {@link #start}. */
    public Optional<Group<MetaCommand, MetaReply>> group() {
        return Optional.ofNullable(group);
    }

    public boolean leads() {
        Group<MetaCommand, MetaReply> member = group;
        return member != null && member.leadership().isLeader();
    }

    /** Null if no leader is known. */
    public @Nullable PeerId leader() {
        Group<MetaCommand, MetaReply> member = group;
        return member == null ? null : member.leadership().leader();
    }

    /** The reason why this node refuses a link to the given node; empty if it accepts. Any thread. */
    public Optional<String> refuseLink(PeerId node) {
        Group<MetaCommand, MetaReply> member = group;
        if (member == null) {
            return Optional.empty();
        }
        try (View view = member.localView()) {
            return MetaTables.wasRemoved(view, node)
                    ? Optional.of("the cluster has given up this store of node "
                            + node.node()
                            + ": it was replaced, or removed. Start the node with an empty store directory")
                    : Optional.empty();
        }
    }

    /** True if a stream was ever created, as far as this member knows. */
    public boolean everHeldStream() {
        Group<MetaCommand, MetaReply> member = group;
        if (member == null) {
            return false;
        }
        try (View view = member.localView()) {
            return MetaTables.everHeldStream(view);
        }
    }

    /** Calls {@code changed} on the meta thread after every change of leadership. */
    public void watchLeadership(Runnable changed) {
        thread.execute(() -> leadershipWatchers.add(changed));
    }

    /** Handles a request from another node's member, sent with {@link MetaLink#call}. */
    public CompletableFuture<Bytes> handle(Bytes request) {
        return answer(CallCodec.decodeRequest(request)).thenApply(CallCodec::encode);
    }

    /** Submits the command to the leader; the reply has the guarantees described in {@link MetaClient}. */
    public CompletableFuture<MetaReply> submit(MetaCommand command) {
        return submit(command, this::connectedPeers);
    }

    /** The same for a node that isn't in the image yet; {@code others} supplies the peers to contact. */
    public CompletableFuture<MetaReply> submit(MetaCommand command, Supplier<List<PeerId>> others) {
        return submit(new MetaRequest.Propose(command, self().node()), others);
    }

    /** The same for an update of a stream that should keep its leader. */
    CompletableFuture<MetaReply> submit(MetaCommand command, String leader) {
        return submit(new MetaRequest.Propose(command, leader), this::connectedPeers);
    }

    private CompletableFuture<MetaReply> submit(MetaRequest.Propose request, Supplier<List<PeerId>> others) {
        MetaCommand command = request.command();
        Submission submission = new Submission(request, this, link, thread, others);
        return submission
                .start()
                .thenApply(response -> validate(command, ((MetaResponse.Replied) response).reply(), submission))
                .thenCompose(arrival::seen)
                .thenCompose(reply -> arrival.formerOwnersStopped(command, reply));
    }

    /** Sets the account budgets that this node enforces when it is the leader. */
    public void setAccountBudgets(AccountBudgets budgets) {
        intake.claims.judgeBy(budgets);
    }

    /** The client for changes by name, used by the API. */
    public MetaClient client() {
        return client;
    }

    /** See {@link MetaClient#image}. */
    public MetaImage image() {
        return feed.image();
    }

    /** Calls {@code listener} with the current image and then with each new one, in order, on one thread. */
    public void watch(Consumer<MetaImage> listener) {
        feed.watch(listener);
    }

    /** Completes on the meta thread once the image meets the condition. A caller that stops waiting completes the future. */
    public CompletableFuture<MetaImage> shows(Predicate<MetaImage> condition) {
        return feed.shows(condition);
    }

    /** Handles a request to this node's member, local or remote. */
    CompletableFuture<MetaResponse> answer(MetaRequest request) {
        if (request instanceof MetaRequest.AwaitRevision await) {
            return arrival.awaitRevision(await.revision());
        }
        if (request instanceof MetaRequest.StepDown stepDown) {
            return StepDowns.answer(host, handOvers, image(), stepDown).exceptionally(MetaGroup::refusal);
        }
        Group<MetaCommand, MetaReply> member = group;
        if (member == null) {
            return now(new MetaResponse.Unavailable(Reason.NOT_HOSTED, "no meta group here", null));
        }
        if (!member.leadership().isLeader()) {
            return now(new MetaResponse.Unavailable(
                    Reason.NOT_LEADER,
                    "not the meta leader",
                    member.leadership().leader()));
        }
        if (request instanceof MetaRequest.Dismiss dismiss) {
            return dismiss(member, dismiss.peer()).exceptionally(MetaGroup::refusal);
        }
        CompletableFuture<MetaResponse> answer = request instanceof MetaRequest.Propose propose
                ? intake.propose(member, propose.command(), propose.asker())
                : member.read().thenApply(MetaGroup::revisionOf);
        return answer.exceptionally(MetaGroup::refusal);
    }

    /** Sends the request to one node's member, which may be the local one, without retries. */
    CompletableFuture<MetaResponse> ask(PeerId node, MetaRequest request) {
        return node.equals(self())
                ? answer(request)
                : link.call(node, CallCodec.encode(request)).thenApply(CallCodec::decodeResponse);
    }

    /** The {@code UnavailableException} that caused the failure; null for any other kind of failure. */
    static @Nullable UnavailableException unavailable(Throwable failure) {
        return UnavailableException.causeOf(failure) instanceof UnavailableException unavailable ? unavailable : null;
    }

    public LeadershipTransfers handOvers() {
        return handOvers;
    }

    public PlacementPolicy policy() {
        return policy;
    }

    /**
     * Removes the peer from the group. It stays out until it runs an empty member, because only a member that answers
     * is added again.
     */
    private CompletableFuture<MetaResponse> dismiss(Group<MetaCommand, MetaReply> member, PeerId peer) {
        List<Peer> members = host.committedMembers(member.id()).orElse(List.of());
        if (members.isEmpty() || peer.equals(self())) {
            return now(new MetaResponse.Unavailable(Reason.OVERLOADED, "the meta group's members are changing", null));
        }
        List<Peer> rest =
                members.stream().filter(other -> !other.id().equals(peer)).toList();
        CompletableFuture<Void> out = rest.equals(members)
                ? CompletableFuture.completedFuture(null)
                : host.changeMembers(member.id(), members, rest);
        return out.thenCompose(committed -> member.read()).thenApply(MetaGroup::revisionOf);
    }

    private static MetaResponse revisionOf(View view) {
        try (view) {
            return new MetaResponse.Revision(MetaTables.revision(view));
        }
    }

    private static MetaResponse refusal(Throwable failure) {
        UnavailableException refusal = unavailable(failure);
        if (refusal == null) {
            throw new CompletionException(failure);
        }
        return new MetaResponse.Unavailable(refusal.reason(), String.valueOf(refusal.getMessage()), refusal.leader());
    }

    /**
     * If a delete finds nothing after an attempt with an unknown outcome, that attempt succeeded. If a retry finds the stream offline, the outcome is still unknown.
     */
    private MetaReply validate(MetaCommand command, MetaReply reply, Submission submission) {
        if (submission.outcomeUnknown() && reply.isRefusedWith(JetStreamApiError.STREAM_OFFLINE)) {
            throw new UnavailableException(Reason.UNKNOWN_OUTCOME, "the stream has gone offline");
        }
        boolean deletes = Set.of(MetaCommand.Kind.DELETE_STREAM, MetaCommand.Kind.DELETE_CONSUMER)
                .contains(command.unwrapped().kind());
        return deletes
                        && submission.outcomeUnknown()
                        && (reply.isRefusedWith(JetStreamApiError.STREAM_NOT_FOUND)
                                || reply.isRefusedWith(JetStreamApiError.CONSUMER_NOT_FOUND))
                ? new MetaReply.Done(image().revision())
                : reply;
    }

    /** See {@link MetaClient#isOffline}. */
    boolean isOffline(StreamAssignment stream) {
        return OfflineStreams.isOffline(stream.replicas(), intake.live());
    }

    /** See {@link MetaClient#isCurrent}. */
    public boolean isCurrent() {
        return current;
    }

    /** See {@link MetaClient#caughtUp}. */
    public CompletableFuture<Long> caughtUp() {
        return new Submission(new MetaRequest.CurrentRevision(), this, link, thread, this::connectedPeers)
                .start()
                .thenCompose(response -> arrival.imageHas(((MetaResponse.Revision) response).revision()))
                .thenApply(revision -> {
                    current = true;
                    return revision;
                });
    }

    private List<PeerId> connectedPeers() {
        Set<String> connected = link.connected();
        return image().nodes().values().stream()
                .map(NodeEntry::raft)
                .map(Peer::id)
                .filter(peer -> connected.contains(peer.node()) && !peer.equals(self()))
                .toList();
    }

    private long publishOpened(MetaStateMachine machine) {
        MetaImage opened = machine.opened();
        feed.publish(opened);
        return opened.revision();
    }

    private static CompletableFuture<MetaResponse> now(MetaResponse response) {
        return CompletableFuture.completedFuture(response);
    }

    private void leadershipChanged() {
        thread.execute(() -> leadershipWatchers.forEach(Runnable::run));
    }

    /** Passes events from the group's threads to the meta thread. */
    private final class Listener implements GroupListener<MetaReply, MetaEffect> {
        private final MetaStateMachine machine;

        Listener(MetaStateMachine machine) {
            this.machine = machine;
        }

        @Override
        public void applied(Position position, List<Outcome<MetaReply, MetaEffect>> outcomes) {
            for (Outcome<MetaReply, MetaEffect> outcome : outcomes) {
                for (MetaEffect effect : outcome.effects()) {
                    feed.publish(((MetaEffect.ImageChanged) effect).image());
                }
            }
        }

        @Override
        public void leading(long term) {
            LOG.info("leading the meta group term={}", term);
            leadershipChanged();
        }

        @Override
        public void following(long term, @Nullable PeerId leader) {
            LOG.info("following in the meta group term={} leader={}", term, leader);
            leadershipChanged();
        }

        @Override
        public void replaced() {
            publishOpened(machine);
        }

        @Override
        public void failed(Throwable cause) {
            LOG.error("this node's member of the meta group has stopped", cause);
        }
    }
}
