package io.tidemark.stream.command;

import io.tidemark.stream.command.StreamReply.ConsumerOutcome;
import io.tidemark.stream.command.StreamReply.FrameOutcome;
import io.tidemark.stream.command.StreamReply.MessageOutcome;
import io.tidemark.stream.command.proto.AppendedRecord;
import io.tidemark.stream.command.proto.CommittedRecord;
import io.tidemark.stream.command.proto.ConsumerOutcomeRecord;
import io.tidemark.stream.command.proto.Empty;
import io.tidemark.stream.command.proto.ExceptionalRecord;
import io.tidemark.stream.command.proto.FrameAppliedRecord;
import io.tidemark.stream.command.proto.ProgressedRecord;
import io.tidemark.stream.command.proto.RejectedRecord;
import io.tidemark.stream.command.proto.ReplyRecord;
import io.tidemark.stream.command.proto.UnknownProposerRecord;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;

/** Converts command replies to and from protobuf. */
final class ReplyMapping {
    private static final Empty EMPTY = Empty.getDefaultInstance();

    private ReplyMapping() {}

    static RejectedRecord write(Rejected rejected) {
        return RejectedRecord.newBuilder()
                .setErrorCode(rejected.error().errorCode())
                .setDetail(rejected.detail())
                .build();
    }

    static Rejected read(RejectedRecord record) {
        return JetStreamApiError.withCode(record.getErrorCode()).with(record.getDetail());
    }

    static ReplyRecord write(StreamReply reply) {
        ReplyRecord.Builder record = ReplyRecord.newBuilder();
        if (reply instanceof StreamReply.FrameApplied applied) {
            record.setFrameApplied(write(applied));
        } else if (reply instanceof StreamReply.Refused refused) {
            record.setRefused(write(refused.reason()));
        } else if (reply instanceof StreamReply.FrameGap gap) {
            record.setFrameGap(gap.expectedNumber());
        } else if (reply instanceof StreamReply.UnknownProposer unknown) {
            record.setUnknownProposer(UnknownProposerRecord.newBuilder().setLogTimeNanos(unknown.logTimeNanos()));
        } else if (reply instanceof StreamReply.UnknownStream) {
            record.setUnknownStream(EMPTY);
        } else if (reply instanceof StreamReply.Left) {
            record.setLeft(EMPTY);
        } else if (reply instanceof StreamReply.Progressed progressed) {
            record.setProgressed(write(progressed));
        } else {
            record.setDone(EMPTY);
        }
        return record.build();
    }

    static StreamReply read(ReplyRecord record) {
        return switch (record.getReplyCase()) {
            case DONE -> new StreamReply.Done();
            case REFUSED -> new StreamReply.Refused(read(record.getRefused()));
            case FRAME_APPLIED ->
                new StreamReply.FrameApplied(
                        record.getFrameApplied().getNumber(), readOutcome(record.getFrameApplied()));
            case FRAME_GAP -> new StreamReply.FrameGap(record.getFrameGap());
            case UNKNOWN_PROPOSER ->
                new StreamReply.UnknownProposer(record.getUnknownProposer().getLogTimeNanos());
            case UNKNOWN_STREAM -> new StreamReply.UnknownStream();
            case LEFT -> new StreamReply.Left();
            case PROGRESSED ->
                new StreamReply.Progressed(record.getProgressed().getConsumersList().stream()
                        .map(each -> new ConsumerOutcome(each.getKnown(), each.getRecordedList()))
                        .toList());
            case REPLY_NOT_SET -> throw new IllegalArgumentException("an unknown stream reply");
        };
    }

    private static FrameAppliedRecord write(StreamReply.FrameApplied applied) {
        FrameAppliedRecord.Builder record = FrameAppliedRecord.newBuilder().setNumber(applied.number());
        FrameOutcome outcome = applied.outcome();
        if (outcome instanceof FrameOutcome.Appended appended) {
            record.setAppended(write(appended));
        } else if (outcome instanceof FrameOutcome.Purged purged) {
            record.setPurged(purged.count());
            if (purged.rest() != null) {
                record.setRest(EntryMapping.write(purged.rest()));
            }
        } else if (outcome instanceof FrameOutcome.Deleted) {
            record.setDeleted(EMPTY);
        } else if (outcome instanceof FrameOutcome.ConsumerReset reset) {
            record.setReset(reset.sequence());
        } else {
            record.setDeclined(write(((FrameOutcome.Declined) outcome).reason()));
        }
        return record.build();
    }

    private static FrameOutcome readOutcome(FrameAppliedRecord record) {
        return switch (record.getOutcomeCase()) {
            case APPENDED ->
                new FrameOutcome.Appended(
                        record.getAppended().getFirstSequence(),
                        record.getAppended().getAccepted(),
                        record.getAppended().getExceptionsList().stream()
                                .map(ReplyMapping::read)
                                .toList());
            case PURGED ->
                new FrameOutcome.Purged(
                        record.getPurged(), record.hasRest() ? EntryMapping.read(record.getRest()) : null);
            case DELETED -> new FrameOutcome.Deleted();
            case RESET -> new FrameOutcome.ConsumerReset(record.getReset());
            case DECLINED -> new FrameOutcome.Declined(read(record.getDeclined()));
            case OUTCOME_NOT_SET -> throw new IllegalArgumentException("an unknown frame outcome");
        };
    }

    private static AppendedRecord write(FrameOutcome.Appended appended) {
        AppendedRecord.Builder record = AppendedRecord.newBuilder()
                .setFirstSequence(appended.firstSequence())
                .setAccepted(appended.accepted());
        for (MessageOutcome exceptional : appended.exceptions()) {
            ExceptionalRecord.Builder of = record.addExceptionsBuilder().setIndex(exceptional.index());
            if (exceptional instanceof MessageOutcome.Duplicate duplicate) {
                of.setDuplicate(duplicate.sequence());
            } else if (exceptional instanceof MessageOutcome.NotStored notStored) {
                of.setNotStored(write(notStored.reason()));
            } else if (exceptional instanceof MessageOutcome.Counted counted) {
                of.setCounted(counted.value());
            } else if (exceptional instanceof MessageOutcome.Staged) {
                of.setStaged(EMPTY);
            } else if (exceptional instanceof MessageOutcome.Committed committed) {
                of.setCommitted(CommittedRecord.newBuilder()
                        .setBatchId(committed.batchId())
                        .setCount(committed.count())
                        .setLastSequence(committed.lastSequence()));
            } else {
                of.setNotMine(EMPTY);
            }
        }
        return record.build();
    }

    private static MessageOutcome read(ExceptionalRecord record) {
        return switch (record.getReasonCase()) {
            case DUPLICATE -> new MessageOutcome.Duplicate(record.getIndex(), record.getDuplicate());
            case NOT_STORED -> new MessageOutcome.NotStored(record.getIndex(), read(record.getNotStored()));
            case NOT_MINE -> new MessageOutcome.NotMine(record.getIndex());
            case COUNTED -> new MessageOutcome.Counted(record.getIndex(), record.getCounted());
            case STAGED -> new MessageOutcome.Staged(record.getIndex());
            case COMMITTED ->
                new MessageOutcome.Committed(
                        record.getIndex(),
                        record.getCommitted().getBatchId(),
                        record.getCommitted().getCount(),
                        record.getCommitted().getLastSequence());
            case REASON_NOT_SET -> throw new IllegalArgumentException("an unknown exception in a frame");
        };
    }

    private static ProgressedRecord write(StreamReply.Progressed progressed) {
        ProgressedRecord.Builder record = ProgressedRecord.newBuilder();
        for (ConsumerOutcome outcome : progressed.consumers()) {
            record.addConsumers(
                    ConsumerOutcomeRecord.newBuilder().setKnown(outcome.known()).addAllRecorded(outcome.recorded()));
        }
        return record.build();
    }
}
