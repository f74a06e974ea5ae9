package io.tidemark.meta.command;

import io.tidemark.meta.command.proto.MetaProto;
import io.tidemark.meta.image.Successor;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the requests and responses between meta group members. */
public final class CallCodec {
    private CallCodec() {}

    public static Bytes encode(MetaRequest request) {
        MetaProto.Request.Builder message = MetaProto.Request.newBuilder();
        if (request instanceof MetaRequest.Propose propose) {
            message.setPropose(MetaCodec.commandMessage(propose.command())).setAsker(propose.asker());
        } else if (request instanceof MetaRequest.StepDown stepDown) {
            message.setStepDown(MetaProto.StepDown.newBuilder()
                    .setGroup(stepDown.group().toString())
                    .setPreferred(stepDown.wanted().preferred())
                    .addAllTags(stepDown.wanted().tags()));
        } else if (request instanceof MetaRequest.Dismiss dismiss) {
            message.setDismiss(dismiss.peer().toString());
        } else if (request instanceof MetaRequest.AwaitRevision await) {
            message.setAwaitRevision(await.revision());
        } else {
            message.setCurrentRevision(MetaProto.CurrentRevision.getDefaultInstance());
        }
        return MetaParts.bytes(message.build());
    }

    public static MetaRequest decodeRequest(Bytes bytes) {
        MetaProto.Request message = MetaParts.parse(MetaProto.Request.parser(), bytes);
        return switch (message.getKindCase()) {
            case PROPOSE -> new MetaRequest.Propose(MetaCodec.command(message.getPropose()), message.getAsker());
            case AWAIT_REVISION -> new MetaRequest.AwaitRevision(message.getAwaitRevision());
            case STEP_DOWN ->
                new MetaRequest.StepDown(
                        GroupId.parse(message.getStepDown().getGroup()),
                        new Successor(
                                message.getStepDown().getPreferred(),
                                message.getStepDown().getTagsList()));
            case DISMISS -> new MetaRequest.Dismiss(PeerId.parse(message.getDismiss()));
            case CURRENT_REVISION -> new MetaRequest.CurrentRevision();
            case KIND_NOT_SET -> throw new IllegalArgumentException("unknown meta request");
        };
    }

    public static Bytes encode(MetaResponse response) {
        MetaProto.Response.Builder message = MetaProto.Response.newBuilder();
        if (response instanceof MetaResponse.Replied replied) {
            message.setReply(MetaParts.replyMessage(replied.reply()));
        } else if (response instanceof MetaResponse.Revision revision) {
            message.setRevision(revision.revision());
        } else {
            message.setUnavailable(unavailableMessage((MetaResponse.Unavailable) response));
        }
        return MetaParts.bytes(message.build());
    }

    public static MetaResponse decodeResponse(Bytes bytes) {
        MetaProto.Response message = MetaParts.parse(MetaProto.Response.parser(), bytes);
        return switch (message.getKindCase()) {
            case REPLY -> new MetaResponse.Replied(MetaParts.reply(message.getReply()));
            case REVISION -> new MetaResponse.Revision(message.getRevision());
            case UNAVAILABLE -> unavailable(message.getUnavailable());
            case KIND_NOT_SET -> throw new IllegalArgumentException("unknown meta response");
        };
    }

    private static MetaProto.Unavailable unavailableMessage(MetaResponse.Unavailable unavailable) {
        PeerId leader = unavailable.leader();
        return MetaProto.Unavailable.newBuilder()
                .setReason(
                        switch (unavailable.reason()) {
                            case NOT_LEADER -> MetaProto.Unavailable.Reason.NOT_LEADER;
                            case OVERLOADED -> MetaProto.Unavailable.Reason.OVERLOADED;
                            case DISK_FULL -> MetaProto.Unavailable.Reason.DISK_FULL;
                            case NOT_HOSTED -> MetaProto.Unavailable.Reason.NOT_HOSTED;
                            case UNREACHABLE -> MetaProto.Unavailable.Reason.UNREACHABLE;
                            case UNKNOWN_OUTCOME -> MetaProto.Unavailable.Reason.UNKNOWN_OUTCOME;
                            case DEADLINE -> MetaProto.Unavailable.Reason.DEADLINE;
                        })
                .setMessage(unavailable.message())
                .setLeader(leader == null ? "" : leader.toString())
                .build();
    }

    private static MetaResponse.Unavailable unavailable(MetaProto.Unavailable message) {
        UnavailableException.Reason reason = switch (message.getReason()) {
            case NOT_LEADER -> UnavailableException.Reason.NOT_LEADER;
            case OVERLOADED -> UnavailableException.Reason.OVERLOADED;
            case DISK_FULL -> UnavailableException.Reason.DISK_FULL;
            case NOT_HOSTED -> UnavailableException.Reason.NOT_HOSTED;
            case UNREACHABLE -> UnavailableException.Reason.UNREACHABLE;
            case DEADLINE -> UnavailableException.Reason.DEADLINE;
            case UNKNOWN_OUTCOME, UNRECOGNIZED -> UnavailableException.Reason.UNKNOWN_OUTCOME;
        };
        @Nullable PeerId leader = message.getLeader().isEmpty() ? null : PeerId.parse(message.getLeader());
        return new MetaResponse.Unavailable(reason, message.getMessage(), leader);
    }
}
