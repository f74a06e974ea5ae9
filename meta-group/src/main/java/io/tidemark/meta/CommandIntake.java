package io.tidemark.meta;

import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.command.MetaRequest;
import io.tidemark.meta.command.MetaResponse;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.StreamId;
import io.tidemark.meta.leader.NodeLoads;
import io.tidemark.meta.leader.Placement;
import io.tidemark.meta.leader.PlacementPolicy;
import io.tidemark.meta.leader.Reservations;
import io.tidemark.meta.leader.SharedGroups;
import io.tidemark.meta.leader.Takeover;
import io.tidemark.meta.state.MetaTables;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.raft.UnavailableException.Reason;
import io.tidemark.storage.View;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamPlacement;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Preprocesses commands on the meta leader before they are proposed: runs the checks that the state machine doesn't
 * run, and chooses the nodes for a stream. Reads this node's image. Thread-safe.
 */
final class CommandIntake {
    /** A node that has answered within this time counts as alive. */
    private static final long ALIVE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final String ALL_ACCOUNTS = "";

    private final Supplier<PeerId> self;
    private final MetaLink link;
    private final RandomGenerator random;
    private final MetaGroup.Mode mode;
    private final PlacementPolicy policy;
    private final Supplier<MetaImage> images;
    private final ArrivingNodes gathering;
    private final SourceCycles cycles;
    final AccountReservationCheck claims;
    private final Executor imageThread;

    /** The number of groups for new streams that are proposed but not in the image yet. */
    private final AtomicInteger comingGroups = new AtomicInteger();

    /** Covers all accounts, because they share the nodes' storage. Guarded by itself. */
    private final ProposedStreams comingReservations = new ProposedStreams();

    CommandIntake(
            Supplier<PeerId> self,
            MetaLink link,
            RandomGenerator random,
            MetaGroup.Mode mode,
            PlacementPolicy policy,
            Supplier<MetaImage> images,
            Executor imageThread,
            ArrivingNodes gathering) {
        this.imageThread = imageThread;
        this.self = self;
        this.link = link;
        this.random = random;
        this.mode = mode;
        this.policy = policy;
        this.images = images;
        this.gathering = gathering;
        cycles = new SourceCycles(images);
        claims = new AccountReservationCheck(self, images);
    }

    /**
     * Validates and completes the command, and proposes it if it passes.
     *
     * @param asker see {@link MetaRequest.Propose}
     */
    CompletableFuture<MetaResponse> propose(Group<MetaCommand, MetaReply> member, MetaCommand command, String asker) {
        Supplier<CompletableFuture<MetaResponse>> proposal = () -> complete(member, command, asker);
        MetaCommand inner = command.unwrapped();
        if (OfflineStreams.isChanged(image(), live(), inner)) {
            return refusal(JetStreamApiError.STREAM_OFFLINE.rejected());
        }
        if (inner instanceof MetaCommand.CreateStream create) {
            boolean isNew =
                    image().stream(create.account(), create.config().name()).isEmpty();
            return cycles.propose(
                    create.account(),
                    create.config(),
                    isNew ? () -> claims.propose(create.account(), create.config(), proposal) : proposal);
        }
        if (inner instanceof MetaCommand.UpdateStream update) {
            return find(update.id())
                    .map(stream -> cycles.propose(
                            stream.account(),
                            update.config(),
                            () -> claims.propose(stream.account(), update.config(), proposal)))
                    .orElseGet(proposal);
        }
        return proposal.get();
    }

    private CompletableFuture<MetaResponse> complete(
            Group<MetaCommand, MetaReply> member, MetaCommand command, String asker) {
        StreamConfig config = configOf(command.unwrapped()).orElse(null);
        if (config == null || Reservations.reserved(config) == 0) {
            return complete(member, command, asker, 0);
        }
        synchronized (comingReservations) {
            long others = comingReservations.beyond(image(), ALL_ACCOUNTS).stream()
                    .mapToLong(Reservations::reserved)
                    .reduce(0, Reservations::sum);
            return comingReservations.add(ALL_ACCOUNTS, config, complete(member, command, asker, others));
        }
    }

    /** The stream config of a command that may reserve storage. */
    private Optional<StreamConfig> configOf(MetaCommand command) {
        if (command instanceof MetaCommand.CreateStream create) {
            return Optional.of(create.config());
        }
        if (command instanceof MetaCommand.UpdateStream update) {
            return Optional.of(update.config());
        }
        return command instanceof MetaCommand.PlaceStream place
                ? Optional.ofNullable(place.config()).or(() -> find(place.id()).map(StreamAssignment::config))
                : Optional.empty();
    }

    /** @param reserving the bytes that earlier commands in flight may reserve */
    private CompletableFuture<MetaResponse> complete(
            Group<MetaCommand, MetaReply> member, MetaCommand command, String asker, long reserving) {
        if (command.unwrapped() instanceof MetaCommand.UpdateStream update && !hasRoomFor(update)) {
            return now(new MetaResponse.Replied(
                    new MetaReply.Refused(StoreLimits.exceeded(update.config().storage()))));
        }
        if (command.unwrapped() instanceof MetaCommand.UpdateStream update) {
            return updated(member, command, update, asker, reserving);
        }
        if (command.unwrapped() instanceof MetaCommand.PlaceStream place) {
            return placed(member, command, place, "", reserving);
        }
        if (command.unwrapped() instanceof MetaCommand.PutNode put) {
            return takenIn(member, put.node()).map(CommandIntake::now).orElseGet(() -> proposed(member, command));
        }
        if (!(command.unwrapped() instanceof MetaCommand.CreateStream create)
                || !create.peers().isEmpty()) {
            return proposed(member, command);
        }
        return created(member, command, create, asker, reserving);
    }

    private CompletableFuture<MetaResponse> created(
            Group<MetaCommand, MetaReply> member,
            MetaCommand command,
            MetaCommand.CreateStream create,
            String asker,
            long reserving) {
        int coming = comingGroups.get(); // read before the image, which may include them by now
        if (!image().nodes().containsKey(self.get().node())) {
            return CompletableFuture.failedFuture(new UnavailableException(
                    UnavailableException.Reason.NOT_LEADER, "the leader hasn't entered its cluster yet"));
        }
        // If the name is in use, the placement is irrelevant, and that rejection takes precedence over a placement
        // error.
        Optional<List<PeerId>> peers = image().stream(
                        create.account(), create.config().name())
                .map(StreamAssignment::peers)
                .or(() -> Placement.choose(image(), staying(), heeded(create.config()), asker, policy));
        if (peers.isEmpty() && mayGather(create.config())) {
            return notYet(create.config());
        }
        if (peers.isEmpty()) {
            return now(new MetaResponse.Replied(new MetaReply.Refused(tooFewNodes(create.config()))));
        }
        GroupId joins = SharedGroups.choose(image(), staying(), heeded(create.config()), peers.get(), policy)
                .orElse(null);
        boolean isNew = image().stream(create.account(), create.config().name()).isEmpty();
        List<PeerId> carriers = joins == null
                ? peers.get()
                : image().streams().in(joins).stream()
                        .findFirst()
                        .map(StreamAssignment::peers)
                        .orElse(List.of());
        if (isNew && !haveRoom(carriers, create.config(), reserving)) {
            return stillReserving();
        }
        boolean needsGroup = joins == null && isNew;
        if (needsGroup && coming > 0 && !SharedGroups.haveSpare(image(), peers.get(), coming, policy)) {
            return CompletableFuture.failedFuture(new UnavailableException(
                    Reason.NOT_HOSTED, "the groups that the stream may share are being made", self.get()));
        }
        Optional<Rejected> full = needsGroup
                ? refuseLoad(peers.get(), peers.get(), 1).or(() -> refuseShare(peers.get(), create.account()))
                : Optional.empty();
        if (full.isPresent()) {
            return refusal(full.get());
        }
        MetaCommand placed = new MetaCommand.CreateStream(
                create.id(),
                create.group(),
                peers.get(),
                create.account(),
                create.config(),
                create.maxStreams(),
                joins,
                create.template());
        CompletableFuture<MetaResponse> answer =
                proposed(member, command instanceof MetaCommand.Deduplicated once ? once.with(placed) : placed);
        if (needsGroup) {
            comingGroups.incrementAndGet();
            answer.whenCompleteAsync((response, failure) -> comingGroups.decrementAndGet(), imageThread);
        }
        return answer;
    }

    private CompletableFuture<MetaResponse> updated(
            Group<MetaCommand, MetaReply> member,
            MetaCommand command,
            MetaCommand.UpdateStream update,
            String leader,
            long reserving) {
        StreamConfig next = update.config();
        StreamConfig before = find(update.id()).map(StreamAssignment::config).orElse(next);
        List<PeerId> peers = find(update.id()).map(StreamAssignment::peers).orElse(List.of());
        long more = Reservations.reserved(next) - Reservations.reserved(before);
        if (!Reservations.haveRoom(image(), peers, next.storage(), more, reserving)) {
            return stillReserving();
        }
        boolean scales = next.replicas() != before.replicas();
        StreamPlacement placement = heeded(next).placement();
        boolean relocates = !placement.equals(before.placement()) && !placement.equals(StreamPlacement.ANYWHERE);
        if (scales && relocates) {
            return refusal(JetStreamApiError.MOVE_AND_SCALE.rejected());
        }
        if (!scales && !relocates) {
            return proposed(member, command);
        }
        Move.MoveTarget target = new Move.MoveTarget(scales ? Move.Cause.SCALE : Move.Cause.RELOCATION, "");
        return placed(member, command, new MetaCommand.PlaceStream(update.id(), next, target), leader, reserving);
    }

    private CompletableFuture<MetaResponse> placed(
            Group<MetaCommand, MetaReply> member,
            MetaCommand command,
            MetaCommand.PlaceStream place,
            String leader,
            long reserving) {
        StreamAssignment stream = find(place.id()).orElse(null);
        if (stream == null) {
            return refusal(JetStreamApiError.STREAM_NOT_FOUND.rejected());
        }
        if (command instanceof MetaCommand.Deduplicated once && isDone(member, once)) {
            // Apply has the stored reply. If validated here, the duplicate would be rejected because of the move that
            // the original started.
            return proposed(member, once);
        }
        Move.MoveTarget target = place.target();
        Move move = stream.replicas().move();
        Optional<JetStreamApiError> conflict = move == null ? Optional.empty() : move.refuse(target.cause());
        if (conflict.isPresent()) {
            return refusal(conflict.get().rejected());
        }
        boolean mayDivert = move != null && move.cause() != Move.Cause.WHOLE_GROUP;
        if (stream.replicas().isDiverted() || !mayDivert && stream.replicas().areMembersChanging()) {
            return stillMoving();
        }
        StreamConfig config = Objects.requireNonNullElse(place.config(), stream.config());
        List<PeerId> peers = Placement.change(image(), staying(), stream, heeded(config), target, leader, policy)
                .orElse(null);
        if (peers == null) {
            return noPeers(stream, config, target);
        }
        GroupId apart = target.cause() == Move.Cause.WHOLE_GROUP ? null : GroupId.drawn(random);
        boolean needsGroup = apart != null
                && image().streams().in(stream.group()).size() > 1
                && !Set.copyOf(peers).equals(Set.copyOf(stream.peers()));
        List<PeerId> newcomers =
                peers.stream().filter(peer -> !stream.peers().contains(peer)).toList();
        Optional<Rejected> full = refuseLoad(
                        needsGroup ? peers : newcomers, newcomers, Placement.moving(image(), stream, target))
                .or(() -> needsGroup ? refuseShare(peers, stream.account()) : Optional.empty());
        if (full.isPresent()) {
            return refusal(full.get());
        }
        if (!haveRoom(newcomers, config, reserving)) {
            return stillReserving();
        }
        MetaCommand complete = new MetaCommand.PlaceStream(
                place.id(), place.config(), peers, stream.replicas().revision(), target, apart);
        return proposed(member, command instanceof MetaCommand.Deduplicated once ? once.with(complete) : complete)
                .thenCompose(response -> isOvertaken(response) ? stillMoving() : now(response));
    }

    /** The rejection if a node can't take the additional load: one more group, or {@code streams} more streams. */
    private Optional<Rejected> refuseLoad(List<PeerId> gettingGroup, List<PeerId> gettingStreams, int streams) {
        NodeLoads loads = new NodeLoads(image());
        return loads.refuseStreams(gettingStreams, streams).or(() -> loads.refuseGroup(gettingGroup));
    }

    private Optional<Rejected> refuseShare(List<PeerId> gettingGroup, String account) {
        return new NodeLoads(image()).refuseShare(gettingGroup, account);
    }

    private boolean haveRoom(List<PeerId> peers, StreamConfig config, long reserving) {
        return Reservations.haveRoom(image(), peers, config.storage(), Reservations.reserved(config), reserving);
    }

    private CompletableFuture<MetaResponse> stillReserving() {
        return CompletableFuture.failedFuture(new UnavailableException(
                Reason.NOT_HOSTED, "other streams may be taking the room that this one asks for", self.get()));
    }

    private static boolean isDone(Group<MetaCommand, MetaReply> member, MetaCommand.Deduplicated command) {
        try (View view = member.localView()) {
            return MetaTables.wasDone(view, command);
        }
    }

    /** Whether apply found that the replicas had changed since the peers were chosen. */
    private static boolean isOvertaken(MetaResponse response) {
        return response instanceof MetaResponse.Replied replied
                && replied.reply().isRefusedWith(JetStreamApiError.NO_SUITABLE_PEERS);
    }

    private CompletableFuture<MetaResponse> noPeers(
            StreamAssignment stream, StreamConfig config, Move.MoveTarget target) {
        boolean isOneFreeSoon = stream.replicas().recovery().entrySet().stream()
                .anyMatch(peer -> peer.getValue() == Replicas.Phase.RETIRED
                        && live().contains(peer.getKey().node()));
        if (isOneFreeSoon) {
            return stillMoving();
        }
        if (target.leaving().isEmpty()) {
            return mayGather(config) ? notYet(config) : refusal(tooFewNodes(config));
        }
        return refusal(
                target.cause() == Move.Cause.RELOCATION
                        ? tooFewNodes(config.withPlacement(config.placement().and(target.tags())))
                        : JetStreamApiError.PEER_REMAP.rejected());
    }

    private static CompletableFuture<MetaResponse> stillMoving() {
        return CompletableFuture.failedFuture(
                new UnavailableException(Reason.NOT_HOSTED, "the stream's replicas are being moved or repaired"));
    }

    private static CompletableFuture<MetaResponse> notYet(StreamConfig config) {
        return CompletableFuture.failedFuture(new UnavailableException(
                Reason.NOT_HOSTED, "too few nodes for " + config.replicas() + " replicas are here yet"));
    }

    private static CompletableFuture<MetaResponse> refusal(Rejected reason) {
        return now(new MetaResponse.Replied(new MetaReply.Refused(reason)));
    }

    private Optional<StreamAssignment> find(StreamId id) {
        return image().stream(id);
    }

    /** The response that refuses the node; empty if the node may join. */
    private Optional<MetaResponse> takenIn(Group<MetaCommand, MetaReply> member, NodeEntry node) {
        PeerId owner = Takeover.ownerBefore(image(), node);
        if (owner == null) {
            return Optional.empty();
        }
        if (link.isAlive(owner) || hasAnswered(member, owner)) {
            return Optional.of(new MetaResponse.Unavailable(
                    Reason.NOT_HOSTED,
                    "a node " + node.name() + " with another store is alive: give this one a server_name of its own, or"
                            + " stop the other",
                    null));
        }
        List<String> lost = Takeover.lost(image(), owner);
        return lost.isEmpty()
                ? Optional.empty()
                : Optional.of(new MetaResponse.Replied(
                        new MetaReply.Refused(JetStreamApiError.NO_SUITABLE_PEERS.with("node " + node.name()
                                + " had another store, without which the streams " + String.join(", ", lost)
                                + " have no majority. Start it on that store, or give the store up:"
                                + " nats server cluster peer-remove " + node.name()))));
    }

    /** Whether that node's meta group member has answered this leader within the last few seconds. */
    private static boolean hasAnswered(Group<MetaCommand, MetaReply> member, PeerId node) {
        return member.status().members().stream()
                .anyMatch(one ->
                        one.peer().id().equals(node) && one.activeNanos() >= 0 && one.activeNanos() < ALIVE_NANOS);
    }

    /** Broadcasts the commit at once, because every node acts on a change and the reply waits for their images. */
    private static CompletableFuture<MetaResponse> proposed(Group<MetaCommand, MetaReply> member, MetaCommand command) {
        return member.propose(command).thenApply(reply -> {
            if (reply.revision() > 0) {
                member.broadcastCommit();
            }
            return new MetaResponse.Replied(reply);
        });
    }

    private boolean hasRoomFor(MetaCommand.UpdateStream update) {
        MetaImage image = image();
        return image.stream(update.id()).stream()
                .allMatch(stream -> Reservations.haveRoom(image, stream, update.config()));
    }

    /**
     * Whether the nodes that the stream needs may still appear: some cluster nodes are down, others are linked but not
     * registered yet, or the cluster has just changed. In that case the lack of nodes is a retryable error.
     */
    private boolean mayGather(StreamConfig config) {
        if (mode == MetaGroup.Mode.STANDALONE || isHindered(config)) {
            return false;
        }
        Set<String> known = new HashSet<>(link.storing());
        known.addAll(image().nodes().keySet());
        return gathering.isOpen() || known.size() >= config.replicas();
    }

    /** Whether the cluster has enough nodes, but too few of them are eligible for the stream. */
    private boolean isHindered(StreamConfig config) {
        return config.replicas() <= image().nodes().size()
                && Placement.suitable(image(), heeded(config), policy) < config.replicas();
    }

    private Rejected tooFewNodes(StreamConfig config) {
        if (mode == MetaGroup.Mode.STANDALONE) {
            return isHindered(config)
                    ? StoreLimits.exceeded(config.storage())
                    : Rejected.of(JetStreamApiError.REPLICAS_NOT_SUPPORTED);
        }
        return JetStreamApiError.NO_SUITABLE_PEERS.with(
                "no suitable peers for placement" + Placement.obstacles(image(), config, policy));
    }

    /** A standalone node hosts every stream, regardless of its placement constraints. */
    private StreamConfig heeded(StreamConfig config) {
        return mode == MetaGroup.Mode.STANDALONE ? config.withPlacement(StreamPlacement.ANYWHERE) : config;
    }

    /** The names of the reachable nodes, including this one. */
    Set<String> live() {
        Set<String> live = new HashSet<>(link.connected());
        live.add(self.get().node());
        return live;
    }

    /** The live nodes that aren't shutting down. */
    private Set<String> staying() {
        Set<String> staying = live();
        staying.removeAll(link.leaving());
        return staying;
    }

    private MetaImage image() {
        return images.get();
    }

    private static CompletableFuture<MetaResponse> now(MetaResponse response) {
        return CompletableFuture.completedFuture(response);
    }
}
