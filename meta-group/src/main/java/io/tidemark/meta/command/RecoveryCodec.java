package io.tidemark.meta.command;

import io.tidemark.meta.command.RecoveryCommand.AppliedConfig;
import io.tidemark.meta.command.RecoveryCommand.DeclareLost;
import io.tidemark.meta.command.RecoveryCommand.RecoverGroup;
import io.tidemark.meta.command.RecoveryCommand.ReportRecovered;
import io.tidemark.meta.command.RecoveryCommand.RestoreMetadata;
import io.tidemark.meta.command.proto.MetaProto;
import io.tidemark.meta.image.GroupRecovery;
import io.tidemark.meta.image.GroupRecovery.RecoveredStream;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.GroupId;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.config.ConfigCodec;
import java.util.TreeMap;

/** Encodes and decodes the commands and rows of recoveries. */
public final class RecoveryCodec {
    private RecoveryCodec() {}

    static void set(MetaProto.Command.Builder message, RecoveryCommand command) {
        if (command instanceof DeclareLost lost) {
            message.setDeclareLost(MetaProto.DeclareLost.newBuilder().addAllPeers(MetaParts.texts(lost.peers())));
        } else if (command instanceof RestoreMetadata restore) {
            MetaProto.RestoreMetadata.Builder fields = message.getRestoreMetadataBuilder()
                    .setGeneration(restore.generation())
                    .setMinRevision(restore.minRevision())
                    .setLastStreamNumber(restore.lastStreamNumber());
            restore.configs().forEach(config -> fields.addConfigs(message(config)));
            restore.splits()
                    .forEach((stream, group) ->
                            fields.addSplitsBuilder().setStream(stream).setGroup(group.toString()));
        } else if (command instanceof RecoverGroup recover) {
            message.getRecoverGroupBuilder()
                    .setGroup(recover.group().toString())
                    .setReplicasRevision(recover.replicasRevision())
                    .setRecovery(message(recover.recovery()));
        } else {
            ReportRecovered report = (ReportRecovered) command;
            message.getReportRecoveredBuilder()
                    .setGroup(report.group().toString())
                    .setTerm(report.term());
        }
    }

    static DeclareLost command(MetaProto.DeclareLost message) {
        return new DeclareLost(MetaParts.peers(message.getPeersList()));
    }

    static RestoreMetadata command(MetaProto.RestoreMetadata message) {
        TreeMap<Integer, GroupId> splits = new TreeMap<>();
        message.getSplitsList().forEach(split -> splits.put(split.getStream(), GroupId.parse(split.getGroup())));
        return new RestoreMetadata(
                message.getGeneration(),
                message.getMinRevision(),
                message.getLastStreamNumber(),
                message.getConfigsList().stream().map(RecoveryCodec::config).toList(),
                splits);
    }

    static RecoverGroup command(MetaProto.RecoverGroup message) {
        return new RecoverGroup(
                GroupId.parse(message.getGroup()), message.getReplicasRevision(), recovery(message.getRecovery()));
    }

    static ReportRecovered command(MetaProto.ReportRecovered message) {
        return new ReportRecovered(GroupId.parse(message.getGroup()), message.getTerm());
    }

    public static Bytes encode(AppliedConfig config) {
        return MetaParts.bytes(message(config));
    }

    public static AppliedConfig decodeConfig(Bytes bytes) {
        return config(MetaParts.parse(MetaProto.AppliedConfig.parser(), bytes));
    }

    private static MetaProto.AppliedConfig message(AppliedConfig config) {
        return MetaProto.AppliedConfig.newBuilder()
                .setId(config.id().value())
                .setConfig(MetaParts.copy(ConfigCodec.encode(config.config())))
                .addAllConsumers(config.consumers().stream()
                        .map(RowCodec::consumerMessage)
                        .toList())
                .build();
    }

    private static AppliedConfig config(MetaProto.AppliedConfig message) {
        return new AppliedConfig(
                new StreamId(message.getId()),
                ConfigCodec.decodeStream(MetaParts.wrap(message.getConfig())),
                message.getConsumersList().stream().map(RowCodec::consumer).toList());
    }

    public static Bytes encode(GroupRecovery recovery) {
        return MetaParts.bytes(message(recovery));
    }

    public static GroupRecovery decodeRecovery(Bytes bytes) {
        return recovery(MetaParts.parse(MetaProto.GroupRecovery.parser(), bytes));
    }

    private static MetaProto.GroupRecovery message(GroupRecovery recovery) {
        MetaProto.GroupRecovery.Builder message = MetaProto.GroupRecovery.newBuilder()
                .setGroup(recovery.group().toString())
                .setTerm(recovery.term())
                .addAllMembers(MetaParts.texts(recovery.members()));
        for (RecoveredStream stream : recovery.streams()) {
            message.addStreamsBuilder()
                    .setNumber(stream.number())
                    .setLastSequence(stream.lastSequence())
                    .setLastTimeNanos(stream.lastTimeNanos())
                    .setMayLackMessages(stream.mayLackMessages());
        }
        return message.build();
    }

    private static GroupRecovery recovery(MetaProto.GroupRecovery message) {
        return new GroupRecovery(
                GroupId.parse(message.getGroup()),
                message.getTerm(),
                MetaParts.peers(message.getMembersList()),
                message.getStreamsList().stream()
                        .map(stream -> new RecoveredStream(
                                stream.getNumber(),
                                stream.getLastSequence(),
                                stream.getLastTimeNanos(),
                                stream.getMayLackMessages()))
                        .toList());
    }
}
