package io.tidemark.meta.command;

import io.tidemark.meta.command.proto.MetaProto;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.config.ConfigCodec;

/** Encodes and decodes meta commands as they are stored in the log. */
public final class MetaCodec {
    private MetaCodec() {}

    public static Bytes encode(MetaCommand command) {
        return MetaParts.bytes(commandMessage(command));
    }

    /** Throws {@link IllegalArgumentException} if the bytes aren't a command that this version knows. */
    public static MetaCommand decodeCommand(Bytes bytes) {
        return command(MetaParts.parse(MetaProto.Command.parser(), bytes));
    }

    static MetaProto.Command commandMessage(MetaCommand command) {
        MetaProto.Command.Builder message = MetaProto.Command.newBuilder();
        switch (command.kind()) {
            case FOUND -> message.setFound(foundMessage((MetaCommand.BootstrapCluster) command));
            case PUT_NODE ->
                message.setPutNode(MetaProto.PutNode.newBuilder()
                        .setNode(MetaParts.nodeMessage(((MetaCommand.PutNode) command).node())));
            case REMOVE_NODE ->
                message.setRemoveNode(MetaProto.RemoveNode.newBuilder()
                        .setPeer(((MetaCommand.RemoveNode) command).peer().toString()));
            case CREATE_STREAM -> message.setCreateStream(createStreamMessage((MetaCommand.CreateStream) command));
            case UPDATE_STREAM -> message.setUpdateStream(updateStreamMessage((MetaCommand.UpdateStream) command));
            case DELETE_STREAM ->
                message.setDeleteStream(MetaProto.DeleteStream.newBuilder()
                        .setId(((MetaCommand.DeleteStream) command).id().value()));
            case PUT_CONSUMER -> message.setPutConsumer(putConsumerMessage((MetaCommand.PutConsumer) command));
            case DELETE_CONSUMER ->
                message.setDeleteConsumer(deleteConsumerMessage((MetaCommand.DeleteConsumer) command));
            case REPORT_DESTROYED ->
                message.setReportDestroyed(reportDestroyedMessage((MetaCommand.ReportDestroyed) command));
            case REPORT_DAMAGED -> message.setReportDamaged(reportDamagedMessage((MetaCommand.ReportDamaged) command));
            case ADVANCE_RECOVERY ->
                message.setAdvanceHealing(advanceRecoveryMessage((MetaCommand.AdvanceRecovery) command));
            case REPORT_APPLIED ->
                message.setReportApplied(MetaProto.ReportApplied.newBuilder()
                        .setId(((MetaCommand.ReportApplied) command).id().value())
                        .setWantedRevision(((MetaCommand.ReportApplied) command).wantedRevision()));
            case PLACE_STREAM -> message.setPlaceStream(placeStreamMessage((MetaCommand.PlaceStream) command));
            case REPORT_DROPPED ->
                message.setReportDropped(MetaProto.ReportDropped.newBuilder()
                        .setId(((MetaCommand.ReportDropped) command).id().value()));
            case REPORT_SETTLED ->
                message.setReportSettled(MetaProto.ReportSettled.newBuilder()
                        .setId(((MetaCommand.ReportSettled) command).id().value()));
            case CANCEL_MOVE ->
                message.setCancelMove(MetaProto.CancelMove.newBuilder()
                        .setId(((MetaCommand.CancelMove) command).id().value()));
            case REPORT_HALTED ->
                message.setReportHalted(MetaProto.ReportHalted.newBuilder()
                        .setId(((MetaCommand.ReportHalted) command).id().value())
                        .setReplicasRevision(((MetaCommand.ReportHalted) command).replicasRevision()));
            case DECLARE_LOST, RESTORE_METADATA, RECOVER_GROUP, REPORT_RECOVERED ->
                RecoveryCodec.set(message, (RecoveryCommand) command);
            case CREATE_TEMPLATE ->
                message.setCreateTemplate(MetaParts.templateMessage(((MetaCommand.CreateTemplate) command).template()));
            case DELETE_TEMPLATE ->
                message.setDeleteTemplate(deleteTemplateMessage((MetaCommand.DeleteTemplate) command));
            case ONCE -> message.setOnce(onceMessage((MetaCommand.Deduplicated) command));
            case RAISE_FEATURE_LEVEL ->
                message.setRaiseFeatureLevel(MetaProto.RaiseFeatureLevel.newBuilder()
                        .setLevel(((MetaCommand.RaiseFeatureLevel) command).level()));
        }
        return message.build();
    }

    static MetaCommand command(MetaProto.Command message) {
        return switch (message.getKindCase()) {
            case FOUND ->
                new MetaCommand.BootstrapCluster(
                        message.getFound().getClusterId(),
                        MetaParts.node(message.getFound().getFounder()));
            case PUT_NODE ->
                new MetaCommand.PutNode(MetaParts.node(message.getPutNode().getNode()));
            case REMOVE_NODE ->
                new MetaCommand.RemoveNode(PeerId.parse(message.getRemoveNode().getPeer()));
            case CREATE_STREAM -> createStream(message.getCreateStream());
            case UPDATE_STREAM ->
                new MetaCommand.UpdateStream(
                        new StreamId(message.getUpdateStream().getId()),
                        ConfigCodec.decodeStream(
                                MetaParts.wrap(message.getUpdateStream().getConfig())));
            case DELETE_STREAM ->
                new MetaCommand.DeleteStream(
                        new StreamId(message.getDeleteStream().getId()));
            case PUT_CONSUMER -> putConsumer(message.getPutConsumer());
            case DELETE_CONSUMER ->
                new MetaCommand.DeleteConsumer(
                        new StreamId(message.getDeleteConsumer().getStream()),
                        message.getDeleteConsumer().getConsumerId(),
                        message.getDeleteConsumer().getIfRevision());
            case REPORT_DESTROYED ->
                new MetaCommand.ReportDestroyed(
                        new StreamId(message.getReportDestroyed().getId()),
                        PeerId.parse(message.getReportDestroyed().getPeer()));
            case REPORT_DAMAGED ->
                new MetaCommand.ReportDamaged(
                        new StreamId(message.getReportDamaged().getId()),
                        PeerId.parse(message.getReportDamaged().getPeer()),
                        message.getReportDamaged().getReplicasRevision());
            case ADVANCE_HEALING ->
                new MetaCommand.AdvanceRecovery(
                        new StreamId(message.getAdvanceHealing().getId()),
                        PeerId.parse(message.getAdvanceHealing().getPeer()),
                        message.getAdvanceHealing().getReplicasRevision());
            case REPORT_APPLIED ->
                new MetaCommand.ReportApplied(
                        new StreamId(message.getReportApplied().getId()),
                        message.getReportApplied().getWantedRevision());
            case PLACE_STREAM -> placeStream(message.getPlaceStream());
            case REPORT_DROPPED ->
                new MetaCommand.ReportDropped(
                        new StreamId(message.getReportDropped().getId()));
            case REPORT_SETTLED ->
                new MetaCommand.ReportSettled(
                        new StreamId(message.getReportSettled().getId()));
            case CANCEL_MOVE ->
                new MetaCommand.CancelMove(new StreamId(message.getCancelMove().getId()));
            case REPORT_HALTED ->
                new MetaCommand.ReportHalted(
                        new StreamId(message.getReportHalted().getId()),
                        message.getReportHalted().getReplicasRevision());
            case ONCE ->
                new MetaCommand.Deduplicated(
                        message.getOnce().getId(),
                        message.getOnce().getSeenRevision(),
                        command(message.getOnce().getCommand()));
            case RAISE_FEATURE_LEVEL ->
                new MetaCommand.RaiseFeatureLevel(message.getRaiseFeatureLevel().getLevel());
            case DECLARE_LOST -> RecoveryCodec.command(message.getDeclareLost());
            case RESTORE_METADATA -> RecoveryCodec.command(message.getRestoreMetadata());
            case RECOVER_GROUP -> RecoveryCodec.command(message.getRecoverGroup());
            case REPORT_RECOVERED -> RecoveryCodec.command(message.getReportRecovered());
            case CREATE_TEMPLATE -> new MetaCommand.CreateTemplate(MetaParts.template(message.getCreateTemplate()));
            case DELETE_TEMPLATE ->
                new MetaCommand.DeleteTemplate(
                        message.getDeleteTemplate().getAccount(),
                        message.getDeleteTemplate().getName(),
                        message.getDeleteTemplate().getId());
            case KIND_NOT_SET -> throw new IllegalArgumentException("unknown meta command");
        };
    }

    private static MetaProto.PlaceStream placeStreamMessage(MetaCommand.PlaceStream place) {
        return MetaProto.PlaceStream.newBuilder()
                .setId(place.id().value())
                .setConfig(MetaParts.copy(place.config() == null ? Bytes.EMPTY : ConfigCodec.encode(place.config())))
                .addAllPeers(MetaParts.texts(place.peers()))
                .setReplicasRevision(place.replicasRevision())
                .setCause(MetaParts.causeMessage(place.target().cause()))
                .setLeaving(place.target().leaving())
                .addAllTags(place.target().tags())
                .setApart(MetaParts.text(place.apart()))
                .build();
    }

    private static MetaCommand placeStream(MetaProto.PlaceStream message) {
        return new MetaCommand.PlaceStream(
                new StreamId(message.getId()),
                message.getConfig().isEmpty() ? null : ConfigCodec.decodeStream(MetaParts.wrap(message.getConfig())),
                MetaParts.peers(message.getPeersList()),
                message.getReplicasRevision(),
                new Move.MoveTarget(MetaParts.cause(message.getCause()), message.getLeaving(), message.getTagsList()),
                MetaParts.group(message.getApart()));
    }

    private static MetaProto.Found foundMessage(MetaCommand.BootstrapCluster found) {
        return MetaProto.Found.newBuilder()
                .setClusterId(found.clusterId())
                .setFounder(MetaParts.nodeMessage(found.initialMember()))
                .build();
    }

    private static MetaProto.CreateStream createStreamMessage(MetaCommand.CreateStream create) {
        MetaProto.CreateStream.Builder message = MetaProto.CreateStream.newBuilder()
                .setId(create.id().value())
                .setGroup(create.group().toString())
                .addAllPeers(MetaParts.texts(create.peers()))
                .setAccount(create.account())
                .setConfig(MetaParts.copy(ConfigCodec.encode(create.config())))
                .setMaxStreams(create.maxStreams())
                .setJoins(MetaParts.text(create.joins()));
        MetaCommand.CreateStream.FromTemplate template = create.template();
        if (template != null) {
            message.getTemplateBuilder().setId(template.id()).setMaxStreams(template.maxStreams());
        }
        return message.build();
    }

    private static MetaProto.DeleteTemplate deleteTemplateMessage(MetaCommand.DeleteTemplate delete) {
        return MetaProto.DeleteTemplate.newBuilder()
                .setAccount(delete.account())
                .setName(delete.name())
                .setId(delete.id())
                .build();
    }

    private static MetaCommand.CreateStream createStream(MetaProto.CreateStream message) {
        return new MetaCommand.CreateStream(
                new StreamId(message.getId()),
                GroupId.parse(message.getGroup()),
                MetaParts.peers(message.getPeersList()),
                message.getAccount(),
                ConfigCodec.decodeStream(MetaParts.wrap(message.getConfig())),
                message.getMaxStreams(),
                MetaParts.group(message.getJoins()),
                message.hasTemplate()
                        ? new MetaCommand.CreateStream.FromTemplate(
                                message.getTemplate().getId(),
                                message.getTemplate().getMaxStreams())
                        : null);
    }

    private static MetaProto.UpdateStream updateStreamMessage(MetaCommand.UpdateStream update) {
        return MetaProto.UpdateStream.newBuilder()
                .setId(update.id().value())
                .setConfig(MetaParts.copy(ConfigCodec.encode(update.config())))
                .build();
    }

    private static MetaProto.PutConsumer putConsumerMessage(MetaCommand.PutConsumer put) {
        MetaProto.PutConsumer.Builder message = MetaProto.PutConsumer.newBuilder()
                .setStream(put.stream().value())
                .setId(put.id())
                .setConfig(MetaParts.copy(ConfigCodec.encode(put.config())))
                .setAction(
                        switch (put.action()) {
                            case CREATE_OR_UPDATE -> MetaProto.PutConsumer.Action.CREATE_OR_UPDATE;
                            case CREATE -> MetaProto.PutConsumer.Action.CREATE;
                            case UPDATE -> MetaProto.PutConsumer.Action.UPDATE;
                            case PAUSE -> MetaProto.PutConsumer.Action.PAUSE;
                        })
                .setMaxConsumers(put.maxConsumers());
        if (put.seenRevision() != MetaCommand.PutConsumer.ANY) {
            message.setSeenRevision(put.seenRevision());
        }
        return message.build();
    }

    private static MetaCommand.PutConsumer putConsumer(MetaProto.PutConsumer message) {
        return new MetaCommand.PutConsumer(
                new StreamId(message.getStream()),
                message.getId(),
                ConfigCodec.decodeConsumer(MetaParts.wrap(message.getConfig())),
                switch (message.getAction()) {
                    case CREATE_OR_UPDATE -> MetaCommand.PutConsumer.Action.CREATE_OR_UPDATE;
                    case CREATE -> MetaCommand.PutConsumer.Action.CREATE;
                    case UPDATE -> MetaCommand.PutConsumer.Action.UPDATE;
                    case PAUSE -> MetaCommand.PutConsumer.Action.PAUSE;
                    case UNRECOGNIZED -> throw new IllegalArgumentException("unknown consumer action");
                },
                message.getMaxConsumers(),
                message.hasSeenRevision() ? message.getSeenRevision() : MetaCommand.PutConsumer.ANY);
    }

    private static MetaProto.DeleteConsumer deleteConsumerMessage(MetaCommand.DeleteConsumer delete) {
        return MetaProto.DeleteConsumer.newBuilder()
                .setStream(delete.stream().value())
                .setConsumerId(delete.consumerId())
                .setIfRevision(delete.ifRevision())
                .build();
    }

    private static MetaProto.Once onceMessage(MetaCommand.Deduplicated once) {
        return MetaProto.Once.newBuilder()
                .setId(once.id())
                .setSeenRevision(once.seenRevision())
                .setCommand(commandMessage(once.command()))
                .build();
    }

    private static MetaProto.ReportDestroyed reportDestroyedMessage(MetaCommand.ReportDestroyed report) {
        return MetaProto.ReportDestroyed.newBuilder()
                .setId(report.id().value())
                .setPeer(report.peer().toString())
                .build();
    }

    private static MetaProto.ReportDamaged reportDamagedMessage(MetaCommand.ReportDamaged report) {
        return MetaProto.ReportDamaged.newBuilder()
                .setId(report.id().value())
                .setPeer(report.peer().toString())
                .setReplicasRevision(report.replicasRevision())
                .build();
    }

    private static MetaProto.AdvanceHealing advanceRecoveryMessage(MetaCommand.AdvanceRecovery advance) {
        return MetaProto.AdvanceHealing.newBuilder()
                .setId(advance.id().value())
                .setPeer(advance.peer().toString())
                .setReplicasRevision(advance.replicasRevision())
                .build();
    }
}
