package io.tidemark.stream.command;

import io.tidemark.stream.command.StreamRequest.Ack;
import io.tidemark.stream.command.StreamRequest.MessageSelector;
import io.tidemark.stream.command.StreamRequest.PullSpec;
import io.tidemark.stream.command.proto.AckRecord;
import io.tidemark.stream.command.proto.AcksRecord;
import io.tidemark.stream.command.proto.BorrowRecord;
import io.tidemark.stream.command.proto.DescribeConsumersRecord;
import io.tidemark.stream.command.proto.DescribeStreamRecord;
import io.tidemark.stream.command.proto.FlowControlRecord;
import io.tidemark.stream.command.proto.GiveBackRecord;
import io.tidemark.stream.command.proto.PullRecord;
import io.tidemark.stream.command.proto.PullSpecRecord;
import io.tidemark.stream.command.proto.RequestRecord;
import io.tidemark.stream.command.proto.SelectorRecord;
import io.tidemark.stream.command.proto.UnpinRecord;
import io.tidemark.stream.model.StoredNumbers;
import java.util.ArrayList;
import java.util.List;

/** Converts gateways' requests to a stream leader to and from protobuf. */
final class RequestMapping {
    private static final List<Ack.AckKind> ACK_NUMBERS = List.of(
            Ack.AckKind.ACK,
            Ack.AckKind.NAK,
            Ack.AckKind.TERMINATE,
            Ack.AckKind.IN_PROGRESS,
            Ack.AckKind.NEXT,
            Ack.AckKind.OTHER);
    private static final List<MessageSelector.Kind> SELECTOR_NUMBERS = List.of(
            MessageSelector.Kind.AT,
            MessageSelector.Kind.LAST,
            MessageSelector.Kind.NEXT,
            MessageSelector.Kind.SINCE,
            MessageSelector.Kind.LAST_OF_EACH,
            MessageSelector.Kind.AWAITED);

    private RequestMapping() {}

    static RequestRecord write(StreamRequest request) {
        RequestRecord.Builder record = RequestRecord.newBuilder().setStream(request.stream());
        if (request instanceof StreamRequest.Submit submit) {
            record.setSubmit(EntryMapping.write(submit.frame()));
        } else if (request instanceof StreamRequest.Propose propose) {
            record.setPropose(EntryMapping.write(new StreamEntry(propose.stream(), propose.command())));
        } else if (request instanceof StreamRequest.Acks acks) {
            AcksRecord.Builder of = AcksRecord.newBuilder().setConsumer(acks.consumer());
            writeAcks(acks.acks(), of);
            record.setAcks(of);
        } else if (request instanceof StreamRequest.Pull pull) {
            record.setPull(PullRecord.newBuilder()
                    .setConsumer(pull.consumer())
                    .setReply(pull.reply())
                    .setSpec(write(pull.spec())));
        } else if (request instanceof StreamRequest.FlowControl flow) {
            record.setFlowControl(FlowControlRecord.newBuilder()
                    .setConsumer(flow.consumer())
                    .setReplySubject(flow.replySubject())
                    .setLastStream(flow.lastStream())
                    .setLastConsumer(flow.lastConsumer()));
        } else if (request instanceof StreamRequest.Unpin unpin) {
            record.setUnpin(
                    UnpinRecord.newBuilder().setConsumer(unpin.consumer()).setGroup(unpin.group()));
        } else if (request instanceof StreamRequest.AcquireLease acquireLease) {
            record.setBorrow(BorrowRecord.newBuilder()
                    .setConsumer(acquireLease.consumer())
                    .setNode(acquireLease.node()));
        } else if (request instanceof StreamRequest.ReturnLease back) {
            record.setGiveBack(GiveBackRecord.newBuilder()
                    .setConsumer(back.consumer())
                    .setLoan(back.lease())
                    .setDelivered(back.delivered())
                    .setLast(back.last()));
        } else if (request instanceof StreamRequest.DescribeStream describe) {
            record.setDescribeStream(write(describe));
        } else if (request instanceof StreamRequest.DescribeConsumers describe) {
            record.setDescribeConsumers(DescribeConsumersRecord.newBuilder()
                    .setAtLeastRevision(describe.atLeastRevision())
                    .addAllNames(describe.names()));
        } else {
            record.setReadMessages(write(((StreamRequest.ReadMessages) request).selector()));
        }
        return record.build();
    }

    static StreamRequest read(RequestRecord record) {
        int stream = record.getStream();
        return switch (record.getRequestCase()) {
            case SUBMIT -> new StreamRequest.Submit(stream, EntryMapping.read(record.getSubmit()));
            case PROPOSE ->
                new StreamRequest.Propose(
                        stream, EntryMapping.read(record.getPropose()).command());
            case ACKS -> new StreamRequest.Acks(stream, record.getAcks().getConsumer(), readAcks(record.getAcks()));
            case PULL ->
                new StreamRequest.Pull(
                        stream,
                        record.getPull().getConsumer(),
                        record.getPull().getReply(),
                        read(record.getPull().getSpec()));
            case FLOW_CONTROL ->
                new StreamRequest.FlowControl(
                        stream,
                        record.getFlowControl().getConsumer(),
                        record.getFlowControl().getReplySubject(),
                        record.getFlowControl().getLastStream(),
                        record.getFlowControl().getLastConsumer());
            case UNPIN ->
                new StreamRequest.Unpin(
                        stream,
                        record.getUnpin().getConsumer(),
                        record.getUnpin().getGroup());
            case BORROW ->
                new StreamRequest.AcquireLease(
                        stream,
                        record.getBorrow().getConsumer(),
                        record.getBorrow().getNode());
            case GIVE_BACK -> read(stream, record.getGiveBack());
            case DESCRIBE_STREAM -> read(stream, record.getDescribeStream());
            case DESCRIBE_CONSUMERS ->
                new StreamRequest.DescribeConsumers(
                        stream,
                        record.getDescribeConsumers().getAtLeastRevision(),
                        record.getDescribeConsumers().getNamesList());
            case READ_MESSAGES -> new StreamRequest.ReadMessages(stream, read(record.getReadMessages()));
            case REQUEST_NOT_SET -> throw new IllegalArgumentException("an unknown stream request");
        };
    }

    private static StreamRequest read(int stream, GiveBackRecord record) {
        return new StreamRequest.ReturnLease(
                stream, record.getConsumer(), record.getLoan(), record.getDelivered(), record.getLast());
    }

    /** Encodes each run of consecutive, otherwise equal acks as one record. */
    private static void writeAcks(List<Ack> acks, AcksRecord.Builder into) {
        for (int from = 0; from < acks.size(); ) {
            Ack first = acks.get(from);
            int more = 0;
            while (from + more + 1 < acks.size() && isNext(first, acks.get(from + more + 1), more + 1)) {
                more++;
            }
            into.addAcks(write(first).setMore(more));
            from += more + 1;
        }
    }

    private static boolean isNext(Ack first, Ack next, int distance) {
        return next.streamSequence() == first.streamSequence() + distance
                && next.consumerSequence() == first.consumerSequence() + distance
                && next.kind() == first.kind()
                && next.deliveredCount() == first.deliveredCount()
                && next.delayNanos() == first.delayNanos()
                && next.reason().equals(first.reason())
                && next.reply().isEmpty()
                && first.reply().isEmpty()
                && next.next() == null
                && first.next() == null;
    }

    private static List<Ack> readAcks(AcksRecord record) {
        List<Ack> acks = new ArrayList<>();
        for (AckRecord each : record.getAcksList()) {
            Ack first = read(each);
            acks.add(first);
            for (int i = 1; i <= each.getMore(); i++) {
                acks.add(new Ack(
                        first.kind(),
                        first.streamSequence() + i,
                        first.consumerSequence() + i,
                        first.deliveredCount(),
                        first.delayNanos(),
                        first.reason(),
                        first.reply(),
                        first.next()));
            }
        }
        return acks;
    }

    private static AckRecord.Builder write(Ack ack) {
        AckRecord.Builder record = AckRecord.newBuilder()
                .setKind(ACK_NUMBERS.indexOf(ack.kind()))
                .setStreamSequence(ack.streamSequence())
                .setConsumerSequence(ack.consumerSequence())
                .setDeliveredCount(ack.deliveredCount())
                .setDelayNanos(ack.delayNanos())
                .setReason(ack.reason())
                .setReply(ack.reply());
        PullSpec next = ack.next();
        if (next != null) {
            record.setNext(write(next));
        }
        return record;
    }

    private static Ack read(AckRecord record) {
        return new Ack(
                StoredNumbers.value(ACK_NUMBERS, record.getKind()),
                record.getStreamSequence(),
                record.getConsumerSequence(),
                record.getDeliveredCount(),
                record.getDelayNanos(),
                record.getReason(),
                record.getReply(),
                record.hasNext() ? read(record.getNext()) : null);
    }

    private static PullSpecRecord write(PullSpec spec) {
        return PullSpecRecord.newBuilder()
                .setBatch(spec.batch())
                .setExpiresNanos(spec.expiresNanos())
                .setNoWait(spec.noWait())
                .setMaxBytes(spec.maxBytes())
                .setIdleHeartbeatNanos(spec.idleHeartbeatNanos())
                .setPriority(spec.claim().priority())
                .setGroup(spec.claim().group())
                .setMinPending(spec.claim().minPending())
                .setMinAckPending(spec.claim().minAckPending())
                .setPinId(spec.claim().pinId())
                .setIsPlain(spec.claim().isPlain())
                .setMalformed(spec.malformed())
                .build();
    }

    private static PullSpec read(PullSpecRecord record) {
        return new PullSpec(
                record.getBatch(),
                record.getExpiresNanos(),
                record.getNoWait(),
                record.getMaxBytes(),
                record.getIdleHeartbeatNanos(),
                new StreamRequest.PriorityFields(
                        record.getGroup(),
                        record.getPriority(),
                        record.getMinPending(),
                        record.getMinAckPending(),
                        record.getPinId(),
                        record.getIsPlain()),
                record.getMalformed());
    }

    private static DescribeStreamRecord write(StreamRequest.DescribeStream request) {
        DescribeStreamRecord.Builder record = DescribeStreamRecord.newBuilder()
                .setAtLeastRevision(request.atLeastRevision())
                .setDeletedDetails(request.deletedDetails())
                .setSubjectsOffset(request.subjectsOffset());
        String filter = request.subjectsFilter();
        if (filter != null) {
            record.setSubjectsFilter(filter);
        }
        return record.build();
    }

    private static StreamRequest read(int stream, DescribeStreamRecord record) {
        return new StreamRequest.DescribeStream(
                stream,
                record.getAtLeastRevision(),
                record.getDeletedDetails(),
                record.hasSubjectsFilter() ? record.getSubjectsFilter() : null,
                record.getSubjectsOffset());
    }

    private static SelectorRecord write(MessageSelector selector) {
        return SelectorRecord.newBuilder()
                .setKind(SELECTOR_NUMBERS.indexOf(selector.kind()))
                .setSequence(selector.sequence())
                .setTimeNanos(selector.timeNanos())
                .addAllSubjects(selector.subjects())
                .setBatch(selector.batch())
                .setMaxBytes(selector.maxBytes())
                .setUpToSequence(selector.upToSequence())
                .setUpToTimeNanos(selector.upToTimeNanos())
                .build();
    }

    private static MessageSelector read(SelectorRecord record) {
        return new MessageSelector(
                StoredNumbers.value(SELECTOR_NUMBERS, record.getKind()),
                record.getSequence(),
                record.getTimeNanos(),
                record.getSubjectsList(),
                record.getBatch(),
                record.getMaxBytes(),
                record.getUpToSequence(),
                record.getUpToTimeNanos());
    }
}
