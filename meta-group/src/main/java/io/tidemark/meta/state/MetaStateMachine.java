package io.tidemark.meta.state;

import io.tidemark.meta.command.MetaCodec;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaEffect;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.meta.command.RecoveryCommand;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.MetaImage.Tombstone;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Outcome;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.Position;
import io.tidemark.raft.ReplicatedStateMachine;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.ConsumerConfig;
import io.tidemark.stream.model.config.ConsumerConfigRules;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfigRules;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The replicated state machine that holds the cluster's desired state. A rejected command changes nothing. A command
 * whose result is already in place also changes nothing, and replies with the current revision.
 */
public final class MetaStateMachine implements ReplicatedStateMachine<MetaCommand, MetaReply, MetaEffect> {
    /** A cache of the rows. */
    private MetaImage image = MetaImage.EMPTY;

    private CommandDeduplication repeats = new CommandDeduplication(0);

    private volatile MetaImage opened = MetaImage.EMPTY;
    private final TakenSubjects taken = new TakenSubjects();

    @Override
    public MetaCommand decode(Bytes bytes) {
        return MetaCodec.decodeCommand(bytes);
    }

    @Override
    public void open(GroupStore store) {
        image = MetaTables.image(store);
        opened = image;
        repeats = new CommandDeduplication(image.revision());
        taken.follow(image.streams());
    }

    /** The image as of the last time the store was opened. Later images arrive as effects. Any thread. */
    public MetaImage opened() {
        return opened;
    }

    /** Every node acts on the newest image. */
    @Override
    public boolean isAwaitedOnFollowers() {
        return true;
    }

    @Override
    public Outcome<MetaReply, MetaEffect> apply(Position position, MetaCommand command, WriteBatch batch) {
        return switch (command.kind()) {
            case FOUND -> found((MetaCommand.BootstrapCluster) command, batch);
            case PUT_NODE -> putNode(((MetaCommand.PutNode) command).node(), batch);
            case REMOVE_NODE -> removeNode((MetaCommand.RemoveNode) command, batch);
            case CREATE_STREAM -> createStream(position, (MetaCommand.CreateStream) command, batch);
            case UPDATE_STREAM -> updateStream((MetaCommand.UpdateStream) command, batch);
            case PLACE_STREAM -> placeStream(position, (MetaCommand.PlaceStream) command, batch);
            case CANCEL_MOVE -> cancelMove((MetaCommand.CancelMove) command, batch);
            case REPORT_HALTED -> reportHalted((MetaCommand.ReportHalted) command, batch);
            case DELETE_STREAM -> deleteStream((MetaCommand.DeleteStream) command, batch);
            case PUT_CONSUMER -> putConsumer(position, (MetaCommand.PutConsumer) command, batch);
            case DELETE_CONSUMER -> deleteConsumer((MetaCommand.DeleteConsumer) command, batch);
            case REPORT_DESTROYED -> reportDestroyed((MetaCommand.ReportDestroyed) command, batch);
            case REPORT_DAMAGED -> reportDamaged((MetaCommand.ReportDamaged) command, batch);
            case ADVANCE_RECOVERY -> advanceRecovery((MetaCommand.AdvanceRecovery) command, batch);
            case REPORT_APPLIED -> reportApplied((MetaCommand.ReportApplied) command, batch);
            case REPORT_DROPPED -> reportDropped((MetaCommand.ReportDropped) command, batch);
            case REPORT_SETTLED -> reportSettled((MetaCommand.ReportSettled) command, batch);
            case DECLARE_LOST, RESTORE_METADATA, RECOVER_GROUP, REPORT_RECOVERED ->
                recover((RecoveryCommand) command, batch);
            case CREATE_TEMPLATE -> createTemplate(((MetaCommand.CreateTemplate) command).template(), batch);
            case DELETE_TEMPLATE -> deleteTemplate((MetaCommand.DeleteTemplate) command, batch);
            case ONCE -> once(position, (MetaCommand.Deduplicated) command, batch);
            case RAISE_FEATURE_LEVEL -> raiseFeatureLevel((MetaCommand.RaiseFeatureLevel) command, batch);
        };
    }

    private Outcome<MetaReply, MetaEffect> once(Position position, MetaCommand.Deduplicated command, WriteBatch batch) {
        if (!CommandDeduplication.canTell(command, image.revision())) {
            return refused(JetStreamApiError.SYSTEM_UNAVAILABLE);
        }
        Optional<MetaReply> answered = repeats.find(batch, command, image.revision());
        if (answered.isPresent()) {
            return Outcome.of(answered.get());
        }
        Outcome<MetaReply, MetaEffect> outcome = apply(position, command.command(), batch);
        if (!outcome.effects().isEmpty()) {
            repeats.remember(batch, command, image.revision(), outcome.reply());
        }
        return outcome;
    }

    private Outcome<MetaReply, MetaEffect> recover(RecoveryCommand command, WriteBatch batch) {
        Change change = new Change(image, batch);
        return switch (new RecoveryChanges(image, change).apply(command)) {
            case CHANGED -> done(change);
            case UNCHANGED -> unchanged();
            case OUTDATED -> refused(JetStreamApiError.NO_SUITABLE_PEERS.with("its replicas have changed meanwhile"));
        };
    }

    private Outcome<MetaReply, MetaEffect> found(MetaCommand.BootstrapCluster command, WriteBatch batch) {
        if (!image.clusterId().isEmpty()) {
            return refused(JetStreamApiError.BAD_REQUEST);
        }
        Change change = new Change(image, batch);
        change.clusterId(command.clusterId());
        change.featureLevel(command.initialMember().featureLevel());
        change.putNode(command.initialMember());
        return done(change);
    }

    private Outcome<MetaReply, MetaEffect> putNode(NodeEntry node, WriteBatch batch) {
        NodeEntry present = image.nodes().get(node.name());
        if (node.equals(present)) {
            return unchanged();
        }
        Change change = new Change(image, batch);
        if (change.wasRemoved(node.raft().id()) || node.featureLevel() < image.featureLevel()) {
            return refused(JetStreamApiError.SERVER_NOT_MEMBER);
        }
        if (present != null && !present.raft().id().equals(node.raft().id())) {
            change.replacePeer(present.raft().id(), node.raft().id());
        }
        change.putNode(node);
        return done(change);
    }

    private Outcome<MetaReply, MetaEffect> removeNode(MetaCommand.RemoveNode command, WriteBatch batch) {
        Change change = new Change(image, batch);
        if (change.wasRemoved(command.peer())) {
            return unchanged();
        }
        change.removePeer(command.peer());
        change.loseCopies(command.peer());
        return done(change);
    }

    private Outcome<MetaReply, MetaEffect> createStream(
            Position position, MetaCommand.CreateStream command, WriteBatch batch) {
        StreamConfig config = command.config();
        Optional<StreamAssignment> present = image.stream(command.account(), config.name());
        if (present.isPresent()) {
            return StreamConfigRules.isSame(present.get().config(), config)
                    ? present(present.get(), "")
                    : refused(JetStreamApiError.STREAM_NAME_IN_USE);
        }
        Optional<Rejected> reason = AssetRules.refuseNewStream(
                        image, taken, command.account(), config, command.maxStreams())
                .or(() -> AssetRules.refuseByTemplate(image, command));
        if (reason.isPresent()) {
            return refused(reason.get());
        }
        List<PeerId> peers = present(command.peers());
        if (peers.size() < command.peers().size()) {
            return refused(JetStreamApiError.NO_SUITABLE_PEERS.with("a chosen node has left the cluster"));
        }
        Change change = new Change(image, batch);
        Optional<StreamAssignment> neighbour = neighbour(command);
        StreamAssignment stream = new StreamAssignment(
                command.id(),
                change.nextStreamNumber(),
                neighbour.map(StreamAssignment::group).orElse(command.group()),
                neighbour.map(StreamAssignment::replicas).orElseGet(() -> Replicas.bootstrap(peers, change.revision())),
                command.account(),
                config,
                position.timeNanos(),
                change.revision(),
                DesiredConsumers.NONE,
                List.of());
        change.putStream(stream);
        return created(change, stream, "");
    }

    /** One of the streams in the group that the new stream joins; a group disappears with its last stream. */
    private Optional<StreamAssignment> neighbour(MetaCommand.CreateStream command) {
        GroupId joins = command.joins();
        return joins == null
                ? Optional.empty()
                : image.streams().in(joins).stream().findFirst().filter(stream -> stream.mayBeJoined(command.config()));
    }

    /**
     * The current peer ids of the chosen nodes, because a node may have lost its disk since it was chosen. Removed
     * nodes are omitted.
     */
    private List<PeerId> present(List<PeerId> chosen) {
        return chosen.stream()
                .map(peer -> image.nodes().get(peer.node()))
                .filter(Objects::nonNull)
                .map(node -> node.raft().id())
                .toList();
    }

    private Outcome<MetaReply, MetaEffect> updateStream(MetaCommand.UpdateStream command, WriteBatch batch) {
        Optional<StreamAssignment> present = find(command.id());
        if (present.isEmpty()) {
            return refused(JetStreamApiError.STREAM_NOT_FOUND);
        }
        StreamAssignment stream = present.get();
        StreamConfig config = command.config();
        if (stream.config().equals(config)) {
            return present(stream, "");
        }
        if (config.replicas() != stream.config().replicas()) {
            return refused(
                    JetStreamApiError.STREAM_INVALID_CONFIG.with("num_replicas has changed meanwhile: try again"));
        }
        Optional<Rejected> reason = AssetRules.refuseUpdate(taken, stream, config);
        if (reason.isPresent()) {
            return refused(reason.get());
        }
        Change change = new Change(image, batch);
        change.putStream(stream.with(StreamConfigRules.stored(config), change.revision()));
        return updated(change, stream, "");
    }

    private Outcome<MetaReply, MetaEffect> placeStream(
            Position position, MetaCommand.PlaceStream command, WriteBatch batch) {
        Optional<StreamAssignment> present = find(command.id());
        if (present.isEmpty()) {
            return refused(JetStreamApiError.STREAM_NOT_FOUND);
        }
        StreamAssignment stream = present.get();
        if (stream.replicas().revision() != command.replicasRevision()
                || present(command.peers()).size() < command.peers().size()) {
            return refused(JetStreamApiError.NO_SUITABLE_PEERS.with(
                    "the stream's replicas or the cluster's nodes have changed meanwhile: try again"));
        }
        StreamConfig config = command.config();
        Optional<Rejected> reason = config == null ? Optional.empty() : AssetRules.refuseUpdate(taken, stream, config);
        if (reason.isPresent()) {
            return refused(reason.get());
        }
        Change change = new Change(image, batch);
        StreamAssignment placed =
                config == null ? stream : stream.with(StreamConfigRules.stored(config), change.revision());
        GroupId apart = command.apart();
        boolean stays = Set.copyOf(stream.peers()).equals(Set.copyOf(command.peers()));
        if (apart == null || stays || !change.isShared(stream.group())) {
            if (!stays && Moves.isAwaited(image, stream)) {
                return refused(JetStreamApiError.NO_SUITABLE_PEERS.with(
                        "another stream is leaving the stream's group: try again"));
            }
            change.putStream(placed);
            change.putReplicas(stream, Moves.begun(stream, command, position.timeNanos(), change.revision()));
            return updated(change, stream, "");
        }
        if (stream.replicas().former() != null
                || stream.replicas().recovery().values().stream().anyMatch(phase -> phase != Replicas.Phase.RETIRED)) {
            return refused(JetStreamApiError.NO_SUITABLE_PEERS.with(
                    "a copy of the stream is being repaired or moved: try again"));
        }
        Replicas split = stream.replicas().splitFrom(stream.group(), change.revision());
        StreamAssignment own = stream.with(
                image.featureLevel() >= 7 ? split.ledFirstBy(command.peers().get(0)) : split);
        change.putStream(placed.in(apart, Moves.begun(own, command, position.timeNanos(), change.revision())));
        return updated(change, stream, "");
    }

    private Outcome<MetaReply, MetaEffect> cancelMove(MetaCommand.CancelMove command, WriteBatch batch) {
        StreamAssignment stream = find(command.id()).orElse(null);
        if (stream == null) {
            return refused(JetStreamApiError.STREAM_NOT_FOUND);
        }
        Move move = stream.replicas().move();
        if (move == null || move.cause() == Move.Cause.WHOLE_GROUP) {
            return refused(JetStreamApiError.RECONFIGURATION_NOT_IN_PROGRESS);
        }
        StreamConfig before =
                stream.config().withReplicas(move.originPeers().size()).withPlacement(move.originPlacement());
        Change change = new Change(image, batch);
        change.putStream(stream.with(before, change.revision())
                .with(stream.replicas().during(move.diverted(move.originPeers()), change.revision())));
        return updated(change, stream, "");
    }

    private Outcome<MetaReply, MetaEffect> reportHalted(MetaCommand.ReportHalted command, WriteBatch batch) {
        StreamAssignment stream = find(command.id()).orElse(null);
        if (stream == null
                || !stream.replicas().isDiverted()
                || stream.replicas().revision() != command.replicasRevision()) {
            return unchanged();
        }
        Change change = new Change(image, batch);
        change.putReplicas(stream, Moves.resumed(image, stream.replicas(), change.revision()));
        return done(change);
    }

    private Outcome<MetaReply, MetaEffect> deleteStream(MetaCommand.DeleteStream command, WriteBatch batch) {
        Optional<StreamAssignment> stream = find(command.id());
        if (stream.isEmpty()) {
            return refused(JetStreamApiError.STREAM_NOT_FOUND);
        }
        Change change = new Change(image, batch);
        change.removeStream(stream.get());
        return done(change);
    }

    private Outcome<MetaReply, MetaEffect> createTemplate(StreamTemplate template, WriteBatch batch) {
        StreamTemplate present = image.templates().of(template.account()).get(template.name());
        if (present != null && present.withId(template.id()).equals(template)) {
            return unchanged();
        }
        Optional<Rejected> reason = AssetRules.refuseNewTemplate(image, template);
        if (reason.isPresent()) {
            return refused(reason.get());
        }
        Change change = new Change(image, batch);
        change.putTemplate(template);
        return done(change);
    }

    private Outcome<MetaReply, MetaEffect> deleteTemplate(MetaCommand.DeleteTemplate command, WriteBatch batch) {
        StreamTemplate template = image.templates().of(command.account()).get(command.name());
        if (template == null || !template.id().equals(command.id())) {
            return refused(JetStreamApiError.TEMPLATE_NOT_FOUND);
        }
        Change change = new Change(image, batch);
        change.removeTemplate(template);
        return done(change);
    }

    private Outcome<MetaReply, MetaEffect> putConsumer(
            Position position, MetaCommand.PutConsumer command, WriteBatch batch) {
        Optional<StreamAssignment> stream = find(command.stream());
        if (stream.isEmpty()) {
            return refused(JetStreamApiError.STREAM_NOT_FOUND);
        }
        DesiredConsumer present = stream.get().consumers().get(command.config().name());
        return present == null
                ? createConsumer(position, stream.get(), command, batch)
                : updateConsumer(stream.get(), present, command, batch);
    }

    private Outcome<MetaReply, MetaEffect> createConsumer(
            Position position, StreamAssignment stream, MetaCommand.PutConsumer command, WriteBatch batch) {
        if (command.action() == MetaCommand.PutConsumer.Action.UPDATE) {
            return refused(JetStreamApiError.CONSUMER_DOES_NOT_EXIST);
        }
        if (command.action() == MetaCommand.PutConsumer.Action.PAUSE) {
            return refused(JetStreamApiError.CONSUMER_NOT_FOUND);
        }
        Optional<Rejected> reason = AssetRules.refuseNewConsumer(stream, command.config(), command.maxConsumers())
                .or(() -> AssetRules.refuseDeadLetters(image, stream, null, command.config()));
        if (reason.isPresent()) {
            return refused(reason.get());
        }
        Change change = new Change(image, batch);
        change.putConsumer(
                stream, new DesiredConsumer(command.id(), command.config(), position.timeNanos(), change.revision()));
        return created(change, stream, command.id());
    }

    private Outcome<MetaReply, MetaEffect> updateConsumer(
            StreamAssignment stream, DesiredConsumer present, MetaCommand.PutConsumer command, WriteBatch batch) {
        ConsumerConfig config = command.action() == MetaCommand.PutConsumer.Action.PAUSE
                ? ConsumerConfigRules.paused(present.config(), command.config().pauseUntilNanos())
                : ConsumerConfigRules.paused(command.config(), present.config().pauseUntilNanos());
        boolean creates = command.action() == MetaCommand.PutConsumer.Action.CREATE;
        boolean same =
                present.config().equals(config) || creates && ConsumerConfigRules.isSame(present.config(), config);
        if (!same && creates) {
            return refused(JetStreamApiError.CONSUMER_EXISTS);
        }
        if (same && config.inactiveThresholdNanos() == 0) {
            return present(stream, present.id());
        }
        if (movesUnseen(present, command)) {
            return refused(JetStreamApiError.CONSUMER_NAME_IN_USE);
        }
        Optional<Rejected> reason = ConsumerConfigRules.checkUpdate(present.config(), config)
                .or(() -> AssetRules.refuseSharing(stream, config))
                .or(() -> AssetRules.refuseDeadLetters(image, stream, present.config(), config));
        if (reason.isPresent()) {
            return refused(reason.get());
        }
        // A create that finds an identical consumer also raises its revision, so that a removal for inactivity that is
        // in flight fails its revision check.
        Change change = new Change(image, batch);
        change.putConsumer(
                stream, new DesiredConsumer(present.id(), config, present.createdAtNanos(), change.revision()));
        return updated(change, stream, present.id());
    }

    private static boolean movesUnseen(DesiredConsumer present, MetaCommand.PutConsumer command) {
        String subject = present.config().push().deliverSubject();
        return command.seenRevision() != MetaCommand.PutConsumer.ANY
                && command.seenRevision() != present.revision()
                && present.config().isPush()
                && !subject.equals(command.config().push().deliverSubject());
    }

    private Outcome<MetaReply, MetaEffect> deleteConsumer(MetaCommand.DeleteConsumer command, WriteBatch batch) {
        Optional<StreamAssignment> stream = find(command.stream());
        if (stream.isEmpty()) {
            return refused(JetStreamApiError.STREAM_NOT_FOUND);
        }
        DesiredConsumer consumer = stream.get().consumers().withId(command.consumerId());
        if (consumer == null) {
            return refused(JetStreamApiError.CONSUMER_NOT_FOUND);
        }
        if (command.ifRevision() != 0 && command.ifRevision() != consumer.revision()) {
            return refused(JetStreamApiError.CONSUMER_EXISTS);
        }
        Change change = new Change(image, batch);
        change.removeConsumer(stream.get(), consumer.config().name());
        return done(change);
    }

    private Outcome<MetaReply, MetaEffect> reportDestroyed(MetaCommand.ReportDestroyed command, WriteBatch batch) {
        Tombstone tombstone = image.tombstones().get(command.id());
        if (tombstone == null || !tombstone.remaining().contains(command.peer())) {
            return unchanged();
        }
        Change change = new Change(image, batch);
        change.destroyed(tombstone, command.peer());
        return done(change);
    }

    private Outcome<MetaReply, MetaEffect> reportDropped(MetaCommand.ReportDropped command, WriteBatch batch) {
        Tombstone tombstone = image.tombstones().get(command.id());
        // A group that has lost its last stream in the meantime is destroyed instead, and all its members must still
        // report that.
        if (tombstone == null || !image.streams().isInUse(tombstone.group())) {
            return unchanged();
        }
        Change change = new Change(image, batch);
        change.dropped(tombstone);
        return done(change);
    }

    private Outcome<MetaReply, MetaEffect> reportSettled(MetaCommand.ReportSettled command, WriteBatch batch) {
        Optional<StreamAssignment> stream = find(command.id());
        if (stream.isEmpty() || stream.get().replicas().former() == null) {
            return unchanged();
        }
        Change change = new Change(image, batch);
        change.settle(stream.get());
        return done(change);
    }

    private Outcome<MetaReply, MetaEffect> reportDamaged(MetaCommand.ReportDamaged command, WriteBatch batch) {
        Optional<StreamAssignment> stream = find(command.id());
        if (stream.isEmpty()) {
            return refused(JetStreamApiError.STREAM_NOT_FOUND);
        }
        Replicas replicas = stream.get().replicas();
        Optional<String> reason = replicas.refuseRepair(command.peer(), command.replicasRevision());
        if (reason.isPresent()) {
            return refused(JetStreamApiError.NO_SUITABLE_PEERS.with(reason.get()));
        }
        Change change = new Change(image, batch);
        change.putReplicas(stream.get(), replicas.with(command.peer(), Replicas.Phase.REMOVING, change.revision()));
        return done(change);
    }

    private Outcome<MetaReply, MetaEffect> advanceRecovery(MetaCommand.AdvanceRecovery command, WriteBatch batch) {
        Optional<StreamAssignment> stream = find(command.id());
        Replicas.Phase phase = stream.map(known -> known.replicas().recovery().get(command.peer()))
                .orElse(null);
        if (stream.isEmpty() || phase == null || stream.get().replicas().revision() != command.replicasRevision()) {
            return unchanged();
        }
        Change change = new Change(image, batch);
        // A node that has left the cluster won't stage its replica again.
        boolean isGone = image.featureLevel() >= 7
                && !image.isMember(command.peer())
                && (phase == Replicas.Phase.REMOVED || phase == Replicas.Phase.EXCLUDED);
        change.putReplicas(
                stream.get(),
                stream.get()
                        .replicas()
                        .with(command.peer(), isGone ? Replicas.Phase.EXCLUDED : phase.next(), change.revision()));
        return done(change);
    }

    private Outcome<MetaReply, MetaEffect> reportApplied(MetaCommand.ReportApplied command, WriteBatch batch) {
        Optional<StreamAssignment> stream = find(command.id());
        StreamAssignment applied =
                stream.map(known -> known.applied(command.wantedRevision())).orElse(null);
        if (applied == null || applied.equals(stream.get())) {
            return unchanged();
        }
        Change change = new Change(image, batch);
        change.putStream(applied);
        return done(change);
    }

    private Outcome<MetaReply, MetaEffect> raiseFeatureLevel(MetaCommand.RaiseFeatureLevel command, WriteBatch batch) {
        if (command.level() <= image.featureLevel()) {
            return unchanged();
        }
        if (image.nodes().values().stream().anyMatch(node -> node.featureLevel() < command.level())) {
            return refused(JetStreamApiError.BAD_REQUEST);
        }
        Change change = new Change(image, batch);
        change.featureLevel(command.level());
        return done(change);
    }

    private Optional<StreamAssignment> find(StreamId id) {
        return image.stream(id);
    }

    private Outcome<MetaReply, MetaEffect> done(Change change) {
        return changed(change, new MetaReply.Done(change.revision()));
    }

    private Outcome<MetaReply, MetaEffect> created(Change change, StreamAssignment stream, String consumerId) {
        return changed(change, new MetaReply.Put(change.revision(), stream.number(), consumerId, true));
    }

    private Outcome<MetaReply, MetaEffect> updated(Change change, StreamAssignment stream, String consumerId) {
        return changed(change, new MetaReply.Put(change.revision(), stream.number(), consumerId, false));
    }

    /** The reply if the requested state is already in place. */
    private Outcome<MetaReply, MetaEffect> present(StreamAssignment stream, String consumerId) {
        return Outcome.of(new MetaReply.Put(image.revision(), stream.number(), consumerId, false));
    }

    private Outcome<MetaReply, MetaEffect> changed(Change change, MetaReply reply) {
        image = change.commit();
        taken.follow(image.streams());
        return new Outcome<>(reply, List.of(new MetaEffect.ImageChanged(image)));
    }

    private Outcome<MetaReply, MetaEffect> unchanged() {
        return Outcome.of(new MetaReply.Done(image.revision()));
    }

    private static Outcome<MetaReply, MetaEffect> refused(JetStreamApiError error) {
        return refused(Rejected.of(error));
    }

    private static Outcome<MetaReply, MetaEffect> refused(Rejected reason) {
        return Outcome.of(new MetaReply.Refused(reason));
    }
}
