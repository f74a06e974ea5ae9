package io.tidemark.meta.command;

import io.tidemark.meta.command.proto.MetaProto;
import io.tidemark.meta.image.MetaImage.Holding;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.MetaImage.Tombstone;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.ReleasedSubjects;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.Replicas.Phase;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.config.ConfigCodec;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StreamPlacement;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Encodes and decodes the rows of the meta tables. */
public final class RowCodec {
    private RowCodec() {}

    public static Bytes encode(ClusterRow row) {
        return MetaParts.bytes(MetaProto.ClusterRow.newBuilder()
                .setRevision(row.revision())
                .setClusterId(row.clusterId())
                .setFeatureLevel(row.featureLevel())
                .setLastStreamNumber(row.lastStreamNumber())
                .build());
    }

    public static ClusterRow decodeCluster(Bytes bytes) {
        MetaProto.ClusterRow row = MetaParts.parse(MetaProto.ClusterRow.parser(), bytes);
        return new ClusterRow(row.getRevision(), row.getClusterId(), row.getFeatureLevel(), row.getLastStreamNumber());
    }

    public static Bytes encode(NodeEntry node) {
        return MetaParts.bytes(MetaParts.nodeMessage(node));
    }

    public static NodeEntry decodeNode(Bytes bytes) {
        return MetaParts.node(MetaParts.parse(MetaProto.Node.parser(), bytes));
    }

    /** The stream's row, without its consumers, which have their own rows. */
    public static Bytes encode(StreamAssignment stream) {
        MetaProto.StreamRow.Builder row = MetaProto.StreamRow.newBuilder()
                .setId(stream.id().value())
                .setNumber(stream.number())
                .setGroup(stream.group().toString())
                .addAllPeers(MetaParts.texts(stream.peers()))
                .setAccount(stream.account())
                .setConfig(MetaParts.copy(ConfigCodec.encode(stream.config())))
                .setCreatedAtNanos(stream.createdAtNanos())
                .setRevision(stream.revision())
                .addAllFounders(MetaParts.texts(stream.replicas().initialMembers()))
                .addAllHealing(recoveryMessages(stream.replicas().recovery()))
                .setReplicasRevision(stream.replicas().revision())
                .addAllGivenUp(
                        stream.released().stream().map(RowCodec::givenUpMessage).toList())
                .setFormerGroup(MetaParts.text(stream.replicas().former()));
        Move move = stream.replicas().move();
        if (move != null) {
            row.setMove(moveMessage(move));
        }
        return MetaParts.bytes(row.build());
    }

    public static StreamAssignment decodeStream(Bytes bytes, DesiredConsumers consumers) {
        MetaProto.StreamRow row = MetaParts.parse(MetaProto.StreamRow.parser(), bytes);
        return new StreamAssignment(
                new StreamId(row.getId()),
                row.getNumber(),
                GroupId.parse(row.getGroup()),
                new Replicas(
                        MetaParts.peers(row.getPeersList()),
                        MetaParts.peers(row.getFoundersList()),
                        recovery(row.getHealingList()),
                        row.getReplicasRevision(),
                        MetaParts.group(row.getFormerGroup()),
                        row.hasMove() ? move(row.getMove()) : null),
                row.getAccount(),
                ConfigCodec.decodeStream(MetaParts.wrap(row.getConfig())),
                row.getCreatedAtNanos(),
                row.getRevision(),
                consumers,
                row.getGivenUpList().stream()
                        .map(loss -> new ReleasedSubjects(loss.getRevision(), loss.getSubjectsList()))
                        .toList());
    }

    public static Bytes encode(DesiredConsumer consumer) {
        return MetaParts.bytes(consumerMessage(consumer));
    }

    static MetaProto.ConsumerRow consumerMessage(DesiredConsumer consumer) {
        return MetaProto.ConsumerRow.newBuilder()
                .setId(consumer.id())
                .setConfig(MetaParts.copy(ConfigCodec.encode(consumer.config())))
                .setCreatedAtNanos(consumer.createdAtNanos())
                .setRevision(consumer.revision())
                .build();
    }

    public static DesiredConsumer decodeConsumer(Bytes bytes) {
        return consumer(MetaParts.parse(MetaProto.ConsumerRow.parser(), bytes));
    }

    static DesiredConsumer consumer(MetaProto.ConsumerRow row) {
        return new DesiredConsumer(
                row.getId(),
                ConfigCodec.decodeConsumer(MetaParts.wrap(row.getConfig())),
                row.getCreatedAtNanos(),
                row.getRevision());
    }

    public static Bytes encode(Tombstone tombstone) {
        return MetaParts.bytes(MetaProto.TombstoneRow.newBuilder()
                .setId(tombstone.id().value())
                .setNumber(tombstone.number())
                .setGroup(tombstone.group().toString())
                .addAllRemaining(MetaParts.texts(tombstone.remaining()))
                .setReplicas(tombstone.replicas())
                .setAccount(tombstone.held().account())
                .setName(tombstone.held().name())
                .addAllSubjects(tombstone.held().subjects())
                .build());
    }

    public static Tombstone decodeTombstone(Bytes bytes) {
        MetaProto.TombstoneRow row = MetaParts.parse(MetaProto.TombstoneRow.parser(), bytes);
        return new Tombstone(
                new StreamId(row.getId()),
                row.getNumber(),
                GroupId.parse(row.getGroup()),
                new Holding(row.getAccount(), row.getName(), row.getSubjectsList()),
                MetaParts.peers(row.getRemainingList()),
                row.getReplicas());
    }

    public static Bytes encode(StreamTemplate template) {
        return MetaParts.bytes(MetaParts.templateMessage(template));
    }

    public static StreamTemplate decodeTemplate(Bytes bytes) {
        return MetaParts.template(MetaParts.parse(MetaProto.Template.parser(), bytes));
    }

    public static Bytes encode(DeduplicationRow row) {
        return MetaParts.bytes(MetaProto.OnceRow.newBuilder()
                .setId(row.id())
                .setReply(MetaParts.replyMessage(row.reply()))
                .build());
    }

    public static DeduplicationRow decodeOnce(Bytes bytes) {
        MetaProto.OnceRow row = MetaParts.parse(MetaProto.OnceRow.parser(), bytes);
        return new DeduplicationRow(row.getId(), MetaParts.reply(row.getReply()));
    }

    private static List<MetaProto.HealingPeer> recoveryMessages(Map<PeerId, Phase> recovery) {
        return recovery.entrySet().stream()
                .map(entry -> MetaProto.HealingPeer.newBuilder()
                        .setPeer(entry.getKey().toString())
                        .setPhase(
                                switch (entry.getValue()) {
                                    case REMOVING -> MetaProto.HealingPeer.Phase.REMOVING;
                                    case REMOVED -> MetaProto.HealingPeer.Phase.REMOVED;
                                    case STAGING -> MetaProto.HealingPeer.Phase.STAGING;
                                    case JOINING -> MetaProto.HealingPeer.Phase.JOINING;
                                    case RETIRING -> MetaProto.HealingPeer.Phase.RETIRING;
                                    case RETIRED -> MetaProto.HealingPeer.Phase.RETIRED;
                                    case EXCLUDED -> MetaProto.HealingPeer.Phase.EXCLUDED;
                                })
                        .build())
                .toList();
    }

    private static Map<PeerId, Phase> recovery(List<MetaProto.HealingPeer> messages) {
        TreeMap<PeerId, Phase> recovery = new TreeMap<>();
        for (MetaProto.HealingPeer message : messages) {
            recovery.put(
                    PeerId.parse(message.getPeer()),
                    switch (message.getPhase()) {
                        case REMOVING -> Phase.REMOVING;
                        case REMOVED -> Phase.REMOVED;
                        case STAGING -> Phase.STAGING;
                        case JOINING -> Phase.JOINING;
                        case RETIRING -> Phase.RETIRING;
                        case RETIRED -> Phase.RETIRED;
                        case EXCLUDED -> Phase.EXCLUDED;
                        case UNRECOGNIZED -> throw new IllegalArgumentException("unknown phase of healing");
                    });
        }
        return recovery;
    }

    private static MetaProto.GivenUp givenUpMessage(ReleasedSubjects loss) {
        return MetaProto.GivenUp.newBuilder()
                .setRevision(loss.revision())
                .addAllSubjects(loss.subjects())
                .build();
    }

    private static MetaProto.Move moveMessage(Move move) {
        return MetaProto.Move.newBuilder()
                .setCause(MetaParts.causeMessage(move.cause()))
                .setBegunAtNanos(move.begunAtNanos())
                .addAllOriginPeers(MetaParts.texts(move.originPeers()))
                .setOriginCluster(move.originPlacement().cluster())
                .addAllOriginTags(move.originPlacement().tags())
                .addAllDivertedTo(MetaParts.texts(move.divertedTo()))
                .build();
    }

    private static Move move(MetaProto.Move message) {
        return new Move(
                MetaParts.cause(message.getCause()),
                message.getBegunAtNanos(),
                MetaParts.peers(message.getOriginPeersList()),
                new StreamPlacement(message.getOriginCluster(), message.getOriginTagsList()),
                MetaParts.peers(message.getDivertedToList()));
    }
}
