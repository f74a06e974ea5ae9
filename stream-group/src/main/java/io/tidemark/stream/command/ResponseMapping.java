package io.tidemark.stream.command;

import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.stream.command.proto.AcceptedRecord;
import io.tidemark.stream.command.proto.ConsumerStatusRecord;
import io.tidemark.stream.command.proto.ConsumerStatusesRecord;
import io.tidemark.stream.command.proto.GroupStatusRecord;
import io.tidemark.stream.command.proto.LentRecord;
import io.tidemark.stream.command.proto.MemberRecord;
import io.tidemark.stream.command.proto.MessagesRecord;
import io.tidemark.stream.command.proto.NotNowRecord;
import io.tidemark.stream.command.proto.OriginStatusRecord;
import io.tidemark.stream.command.proto.ResponseRecord;
import io.tidemark.stream.command.proto.StateRecord;
import io.tidemark.stream.command.proto.StoredMessageRecord;
import io.tidemark.stream.command.proto.StreamStatusRecord;
import io.tidemark.stream.command.proto.SubjectCountRecord;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.model.config.ConfigCodec;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamOrigins;
import io.tidemark.stream.model.config.StreamSource;
import io.tidemark.stream.model.message.StoredMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts a stream leader's responses to and from protobuf. */
final class ResponseMapping {
    private ResponseMapping() {}

    static ResponseRecord write(StreamResponse response) {
        ResponseRecord.Builder record = ResponseRecord.newBuilder();
        if (response instanceof StreamResponse.Replied replied) {
            record.setReplied(ReplyMapping.write(replied.reply()));
        } else if (response instanceof StreamResponse.Refused refused) {
            record.setRefused(ReplyMapping.write(refused.reason()));
        } else if (response instanceof StreamResponse.NotNow notNow) {
            record.setNotNow(NotNowRecord.newBuilder()
                    .setReason(notNow.reason().name())
                    .setDetail(notNow.detail())
                    .setLeader(text(notNow.leader())));
        } else if (response instanceof StreamResponse.StreamStatus status) {
            record.setStreamStatus(write(status));
        } else if (response instanceof StreamResponse.ConsumerStatuses statuses) {
            ConsumerStatusesRecord.Builder of =
                    ConsumerStatusesRecord.newBuilder().setGroup(write(statuses.group()));
            statuses.consumers().forEach(status -> of.addConsumers(write(status)));
            record.setConsumerStatuses(of);
        } else if (response instanceof StreamResponse.Messages messages) {
            record.setMessages(write(messages));
        } else if (response instanceof StreamResponse.Leased leased) {
            record.setLent(write(leased));
        } else {
            record.setAccepted(AcceptedRecord.newBuilder().setLendable(response instanceof StreamResponse.Leasable));
        }
        return record.build();
    }

    static StreamResponse read(ResponseRecord record) {
        return switch (record.getResponseCase()) {
            case REPLIED -> new StreamResponse.Replied(ReplyMapping.read(record.getReplied()));
            case ACCEPTED ->
                record.getAccepted().getLendable() ? new StreamResponse.Leasable() : new StreamResponse.Accepted();
            case LENT -> read(record.getLent());
            case REFUSED -> new StreamResponse.Refused(ReplyMapping.read(record.getRefused()));
            case NOT_NOW ->
                new StreamResponse.NotNow(
                        UnavailableException.Reason.valueOf(record.getNotNow().getReason()),
                        record.getNotNow().getDetail(),
                        peer(record.getNotNow().getLeader()));
            case STREAM_STATUS -> read(record.getStreamStatus());
            case CONSUMER_STATUSES ->
                new StreamResponse.ConsumerStatuses(
                        record.getConsumerStatuses().getConsumersList().stream()
                                .map(ResponseMapping::read)
                                .toList(),
                        read(record.getConsumerStatuses().getGroup()));
            case MESSAGES -> read(record.getMessages());
            case RESPONSE_NOT_SET -> throw new IllegalArgumentException("an unknown stream response");
        };
    }

    private static LentRecord write(StreamResponse.Leased leased) {
        return LentRecord.newBuilder()
                .setLoan(leased.lease())
                .setAccount(leased.account())
                .setStreamName(leased.streamName())
                .setConfig(ProtoBytes.wrap(ConfigCodec.encode(leased.config())))
                .setConsumerSequence(leased.consumerSequence())
                .setFrom(leased.from())
                .setLast(leased.last())
                .setPending(leased.pending())
                .setGone(leased.gone())
                .build();
    }

    private static StreamResponse read(LentRecord record) {
        return new StreamResponse.Leased(
                record.getLoan(),
                record.getAccount(),
                record.getStreamName(),
                ConfigCodec.decodeConsumer(ProtoBytes.unwrap(record.getConfig())),
                record.getConsumerSequence(),
                record.getFrom(),
                record.getLast(),
                record.getPending(),
                record.getGone());
    }

    private static StreamStatusRecord write(StreamResponse.StreamStatus status) {
        StreamState state = status.state();
        StreamStatusRecord.Builder record = StreamStatusRecord.newBuilder()
                .setConfig(ProtoBytes.wrap(ConfigCodec.encode(status.config())))
                .setCreatedAtNanos(status.createdAtNanos())
                .setState(StateRecord.newBuilder()
                        .setMessages(state.messages())
                        .setBytes(state.bytes())
                        .setFirstSequence(state.firstSequence())
                        .setFirstTimeNanos(state.firstTimeNanos())
                        .setLastSequence(state.lastSequence())
                        .setLastTimeNanos(state.lastTimeNanos())
                        .setSubjectCount(state.subjectCount())
                        .setDeletedCount(state.deletedCount()))
                .setConsumerCount(status.consumerCount())
                .addAllDeleted(status.deleted())
                .setSubjectsTotal(status.subjectsTotal())
                .setGroup(write(status.group()));
        for (StreamResponse.OriginStatus origin : status.origins()) {
            record.addOrigins(OriginStatusRecord.newBuilder()
                    .setLag(origin.lag())
                    .setSilentNanos(origin.silentNanos())
                    .setLastSequence(origin.lastSequence())
                    .setError(origin.error()));
        }
        for (Map.Entry<String, Long> entry : new TreeMap<>(status.subjects()).entrySet()) {
            record.addSubjects(
                    SubjectCountRecord.newBuilder().setSubject(entry.getKey()).setCount(entry.getValue()));
        }
        return record.build();
    }

    private static StreamResponse read(StreamStatusRecord record) {
        StateRecord state = record.getState();
        SortedMap<String, Long> subjects = new TreeMap<>();
        record.getSubjectsList().forEach(each -> subjects.put(each.getSubject(), each.getCount()));
        StreamConfig config = ConfigCodec.decodeStream(ProtoBytes.unwrap(record.getConfig()));
        return new StreamResponse.StreamStatus(
                config,
                record.getCreatedAtNanos(),
                new StreamState(
                        state.getMessages(),
                        state.getBytes(),
                        state.getFirstSequence(),
                        state.getFirstTimeNanos(),
                        state.getLastSequence(),
                        state.getLastTimeNanos(),
                        state.getSubjectCount(),
                        state.getDeletedCount()),
                record.getConsumerCount(),
                record.getDeletedList(),
                subjects,
                record.getSubjectsTotal(),
                read(record.getGroup()),
                origins(config.origins(), record.getOriginsList()));
    }

    private static List<StreamResponse.OriginStatus> origins(StreamOrigins origins, List<OriginStatusRecord> records) {
        StreamSource mirror = origins.mirror();
        List<StreamSource> sources = mirror == null ? origins.sources() : List.of(mirror);
        List<StreamResponse.OriginStatus> statuses = new ArrayList<>();
        for (int i = 0; i < Math.min(sources.size(), records.size()); i++) {
            OriginStatusRecord record = records.get(i);
            statuses.add(new StreamResponse.OriginStatus(
                    sources.get(i),
                    mirror != null,
                    record.getLag(),
                    record.getSilentNanos(),
                    record.getLastSequence(),
                    record.getError()));
        }
        return statuses;
    }

    private static GroupStatusRecord write(GroupStatus status) {
        GroupStatusRecord.Builder record = GroupStatusRecord.newBuilder()
                .setRole(status.leadership().role().name())
                .setTerm(status.leadership().term())
                .setLeader(text(status.leadership().leader()))
                .setLeaderSinceNanos(status.leaderSinceNanos())
                .setCommitIndex(status.commitIndex())
                .setAppliedIndex(status.appliedIndex());
        for (GroupStatus.Member member : status.members()) {
            record.addMembers(MemberRecord.newBuilder()
                    .setPeer(member.peer().id().toString())
                    .setAddress(member.peer().address())
                    .setListener(member.peer().kind() == Peer.Kind.LISTENER)
                    .setCurrent(member.current())
                    .setOffline(member.offline())
                    .setLag(member.lag())
                    .setActiveNanos(member.activeNanos()));
        }
        return record.build();
    }

    private static GroupStatus read(GroupStatusRecord record) {
        return new GroupStatus(
                new Leadership(Leadership.Role.valueOf(record.getRole()), record.getTerm(), peer(record.getLeader())),
                record.getLeaderSinceNanos(),
                record.getCommitIndex(),
                record.getAppliedIndex(),
                record.getMembersList().stream().map(ResponseMapping::read).toList());
    }

    private static GroupStatus.Member read(MemberRecord record) {
        Peer peer = new Peer(
                PeerId.parse(record.getPeer()),
                record.getAddress(),
                record.getListener() ? Peer.Kind.LISTENER : Peer.Kind.VOTER);
        return new GroupStatus.Member(
                peer, record.getCurrent(), record.getOffline(), record.getLag(), record.getActiveNanos());
    }

    private static ConsumerStatusRecord write(StreamResponse.ConsumerStatus status) {
        return ConsumerStatusRecord.newBuilder()
                .setConsumerId(status.consumerId())
                .setConfig(ProtoBytes.wrap(ConfigCodec.encode(status.config())))
                .setCreatedAtNanos(status.createdAtNanos())
                .setDeliveredConsumerSequence(status.deliveredConsumerSequence())
                .setDeliveredStreamSequence(status.deliveredStreamSequence())
                .setLastDeliveredAtNanos(status.lastDeliveredAtNanos())
                .setFloorConsumerSequence(status.floorConsumerSequence())
                .setFloorStreamSequence(status.floorStreamSequence())
                .setLastAckedAtNanos(status.lastAckedAtNanos())
                .setNumAckPending(status.numAckPending())
                .setNumRedelivered(status.numRedelivered())
                .setNumWaiting(status.numWaiting())
                .setNumPending(status.numPending())
                .setPushBound(status.pushBound())
                .setPinnedId(status.pin().clientId())
                .setPinnedAtNanos(status.pin().sinceNanos())
                .build();
    }

    private static StreamResponse.ConsumerStatus read(ConsumerStatusRecord record) {
        return new StreamResponse.ConsumerStatus(
                record.getConsumerId(),
                ConfigCodec.decodeConsumer(ProtoBytes.unwrap(record.getConfig())),
                record.getCreatedAtNanos(),
                record.getDeliveredConsumerSequence(),
                record.getDeliveredStreamSequence(),
                record.getLastDeliveredAtNanos(),
                record.getFloorConsumerSequence(),
                record.getFloorStreamSequence(),
                record.getLastAckedAtNanos(),
                record.getNumAckPending(),
                record.getNumRedelivered(),
                record.getNumWaiting(),
                record.getNumPending(),
                record.getPushBound(),
                new StreamResponse.Pin(record.getPinnedId(), record.getPinnedAtNanos()));
    }

    private static MessagesRecord write(StreamResponse.Messages messages) {
        MessagesRecord.Builder record = MessagesRecord.newBuilder()
                .setPending(messages.pending())
                .setLastSequence(messages.lastSequence())
                .setUpToSequence(messages.upToSequence());
        for (StoredMessage message : messages.messages()) {
            record.addMessages(StoredMessageRecord.newBuilder()
                    .setSequence(message.sequence())
                    .setTimeNanos(message.timeNanos())
                    .setSubject(message.subject())
                    .setHeaders(ProtoBytes.wrap(message.headers()))
                    .setPayload(ProtoBytes.wrap(message.payload())));
        }
        return record.build();
    }

    private static StreamResponse read(MessagesRecord record) {
        return new StreamResponse.Messages(
                record.getMessagesList().stream()
                        .map(each -> new StoredMessage(
                                each.getSequence(),
                                each.getTimeNanos(),
                                each.getSubject(),
                                ProtoBytes.unwrap(each.getHeaders()),
                                ProtoBytes.unwrap(each.getPayload())))
                        .toList(),
                record.getPending(),
                record.getLastSequence(),
                record.getUpToSequence());
    }

    private static String text(@Nullable PeerId peer) {
        return peer == null ? "" : peer.toString();
    }

    private static @Nullable PeerId peer(String text) {
        return text.isEmpty() ? null : PeerId.parse(text);
    }
}
