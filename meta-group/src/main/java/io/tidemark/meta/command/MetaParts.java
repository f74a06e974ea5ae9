package io.tidemark.meta.command;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.tidemark.meta.command.proto.MetaProto;
import io.tidemark.meta.image.Capacity;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.Move;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.ConfigCodec;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Protobuf conversions that the command, row and call codecs share. */
final class MetaParts {
    private MetaParts() {}

    static String text(@Nullable GroupId group) {
        return group == null ? "" : group.toString();
    }

    static @Nullable GroupId group(String text) {
        return text.isEmpty() ? null : GroupId.parse(text);
    }

    static MetaProto.MoveCause causeMessage(Move.Cause cause) {
        return switch (cause) {
            case WHOLE_GROUP -> MetaProto.MoveCause.WHOLE_GROUP;
            case SCALE -> MetaProto.MoveCause.SCALE;
            case RELOCATION -> MetaProto.MoveCause.RELOCATION;
            case PEER_REMOVAL -> MetaProto.MoveCause.PEER_REMOVAL;
        };
    }

    static Move.Cause cause(MetaProto.MoveCause message) {
        return switch (message) {
            case WHOLE_GROUP -> Move.Cause.WHOLE_GROUP;
            case SCALE -> Move.Cause.SCALE;
            case RELOCATION -> Move.Cause.RELOCATION;
            case PEER_REMOVAL -> Move.Cause.PEER_REMOVAL;
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown cause of a move");
        };
    }

    static MetaProto.Node nodeMessage(NodeEntry node) {
        MetaProto.Node.Builder message = MetaProto.Node.newBuilder()
                .setPeer(node.raft().id().toString())
                .setRaftAddress(node.raft().address())
                .setKind(
                        switch (node.raft().kind()) {
                            case VOTER -> MetaProto.PeerKind.VOTER;
                            case LISTENER -> MetaProto.PeerKind.LISTENER;
                        })
                .setRouteAddress(node.routeAddress())
                .setClientAddress(node.clientAddress())
                .setFeatureLevel(node.featureLevel())
                .addAllTags(node.tags());
        if (!node.capacity().equals(Capacity.UNKNOWN)) {
            message.setCapacity(MetaProto.Capacity.newBuilder()
                    .setGroups(node.capacity().groups())
                    .setStreams(node.capacity().streams()));
        }
        if (!node.limits().equals(StoreLimits.UNLIMITED)) {
            message.setLimits(limitsMessage(node.limits()));
        }
        return message.build();
    }

    private static MetaProto.StoreLimits limitsMessage(StoreLimits limits) {
        MetaProto.StoreLimits.Builder message = MetaProto.StoreLimits.newBuilder();
        if (limits.memoryBytes() != Long.MAX_VALUE) {
            message.setMemoryBytes(limits.memoryBytes());
        }
        if (limits.fileBytes() != Long.MAX_VALUE) {
            message.setFileBytes(limits.fileBytes());
        }
        return message.build();
    }

    private static StoreLimits limits(MetaProto.StoreLimits message) {
        return new StoreLimits(
                message.hasMemoryBytes() ? message.getMemoryBytes() : Long.MAX_VALUE,
                message.hasFileBytes() ? message.getFileBytes() : Long.MAX_VALUE);
    }

    static NodeEntry node(MetaProto.Node message) {
        PeerId id = PeerId.parse(message.getPeer());
        Peer.Kind kind = switch (message.getKind()) {
            case VOTER -> Peer.Kind.VOTER;
            case LISTENER -> Peer.Kind.LISTENER;
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown peer kind");
        };
        return new NodeEntry(
                id.node(),
                new Peer(id, message.getRaftAddress(), kind),
                message.getRouteAddress(),
                message.getClientAddress(),
                message.getFeatureLevel(),
                limits(message.getLimits()),
                message.getTagsList(),
                message.hasCapacity()
                        ? new Capacity(
                                message.getCapacity().getGroups(),
                                message.getCapacity().getStreams())
                        : Capacity.UNKNOWN);
    }

    static MetaProto.Template templateMessage(StreamTemplate template) {
        return MetaProto.Template.newBuilder()
                .setId(template.id())
                .setAccount(template.account())
                .setName(template.name())
                .setConfig(copy(ConfigCodec.encode(template.config())))
                .setMaxStreams(template.maxStreams())
                .setInactiveThresholdNanos(template.inactiveThresholdNanos())
                .build();
    }

    static StreamTemplate template(MetaProto.Template message) {
        return new StreamTemplate(
                message.getId(),
                message.getAccount(),
                message.getName(),
                ConfigCodec.decodeStream(wrap(message.getConfig())),
                message.getMaxStreams(),
                message.getInactiveThresholdNanos());
    }

    static MetaProto.Reply replyMessage(MetaReply reply) {
        MetaProto.Reply.Builder message = MetaProto.Reply.newBuilder();
        if (reply instanceof MetaReply.Done done) {
            message.setDone(MetaProto.Done.newBuilder().setRevision(done.revision()));
        } else if (reply instanceof MetaReply.Put put) {
            message.setPut(MetaProto.Put.newBuilder()
                    .setRevision(put.revision())
                    .setStream(put.stream())
                    .setConsumerId(put.consumerId())
                    .setCreated(put.created()));
        } else {
            Rejected reason = ((MetaReply.Refused) reply).reason();
            message.setRefused(MetaProto.Refused.newBuilder()
                    .setErrorCode(reason.error().errorCode())
                    .setDetail(reason.detail()));
        }
        return message.build();
    }

    static MetaReply reply(MetaProto.Reply message) {
        return switch (message.getKindCase()) {
            case DONE -> new MetaReply.Done(message.getDone().getRevision());
            case PUT ->
                new MetaReply.Put(
                        message.getPut().getRevision(),
                        message.getPut().getStream(),
                        message.getPut().getConsumerId(),
                        message.getPut().getCreated());
            case REFUSED ->
                new MetaReply.Refused(new Rejected(
                        JetStreamApiError.withCode(message.getRefused().getErrorCode()),
                        message.getRefused().getDetail()));
            case KIND_NOT_SET -> throw new IllegalArgumentException("unknown meta reply");
        };
    }

    static List<String> texts(List<PeerId> peers) {
        return peers.stream().map(PeerId::toString).toList();
    }

    static List<PeerId> peers(List<String> texts) {
        return texts.stream().map(PeerId::parse).toList();
    }

    static Bytes bytes(Message message) {
        return Bytes.wrap(message.toByteArray());
    }

    static ByteString copy(Bytes bytes) {
        return ByteString.copyFrom(bytes.buffer());
    }

    static Bytes wrap(ByteString bytes) {
        return Bytes.wrap(bytes.toByteArray());
    }

    static <T> T parse(Parser<T> parser, Bytes bytes) {
        try {
            return parser.parseFrom(bytes.array(), bytes.offset(), bytes.size());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("not meta bytes: " + bytes, e);
        }
    }
}
