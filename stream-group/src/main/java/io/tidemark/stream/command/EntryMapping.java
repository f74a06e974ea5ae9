package io.tidemark.stream.command;

import io.tidemark.stream.command.StreamEffect.SequenceRange;
import io.tidemark.stream.command.proto.CloseIfUnusedRecord;
import io.tidemark.stream.command.proto.ConfigureRecord;
import io.tidemark.stream.command.proto.DeleteRecord;
import io.tidemark.stream.command.proto.DropRecord;
import io.tidemark.stream.command.proto.Empty;
import io.tidemark.stream.command.proto.EntryRecord;
import io.tidemark.stream.command.proto.FrameRecord;
import io.tidemark.stream.command.proto.FreeRecord;
import io.tidemark.stream.command.proto.HandedOnRecord;
import io.tidemark.stream.command.proto.MarkInactiveRecord;
import io.tidemark.stream.command.proto.PlaceRecord;
import io.tidemark.stream.command.proto.PurgeRecord;
import io.tidemark.stream.command.proto.PutConsumerRecord;
import io.tidemark.stream.command.proto.RangeRecord;
import io.tidemark.stream.command.proto.ReceiveRecord;
import io.tidemark.stream.command.proto.RemoveConsumerRecord;
import io.tidemark.stream.command.proto.RemoveExpiredRecord;
import io.tidemark.stream.command.proto.ResetConsumerRecord;
import io.tidemark.stream.command.proto.ResetRecord;
import io.tidemark.stream.command.proto.TakeRecord;
import io.tidemark.stream.model.StoredNumbers;
import io.tidemark.stream.model.ZoneOffsets;
import io.tidemark.stream.model.config.ConfigCodec;
import io.tidemark.stream.model.message.MessageBlock;
import java.util.ArrayList;
import java.util.List;

/** Converts log entries to and from protobuf. */
final class EntryMapping {
    private static final List<FrameOperation.Erase> ERASE_NUMBERS =
            List.of(FrameOperation.Erase.OVERWRITE, FrameOperation.Erase.UNLINK);
    private static final List<ApplyVersion> RULES_NUMBERS =
            List.of(ApplyVersion.UP_TO_FORMAT_5, ApplyVersion.FORMAT_6, ApplyVersion.FORMAT_7, ApplyVersion.FORMAT_8);
    private static final Empty EMPTY = Empty.getDefaultInstance();

    private EntryMapping() {}

    static EntryRecord write(StreamEntry entry) {
        EntryRecord.Builder record =
                EntryRecord.newBuilder().setStream(entry.stream()).setRules(RULES_NUMBERS.indexOf(entry.rules()));
        entry.zones().forEach(zone -> record.addZones(ProtoBytes.wrap(zone.encode())));
        StreamCommand command = entry.command();
        switch (command.kind()) {
            case FRAME -> record.setFrame(write((StreamCommand.Frame) command));
            case RECORD_PROGRESS ->
                record.setRecordProgress(ProgressMapping.write((StreamCommand.RecordProgress) command));
            case CONFIGURE -> record.setConfigure(write((StreamCommand.Configure) command));
            case PUT_CONSUMER -> record.setPutConsumer(write((StreamCommand.PutConsumer) command));
            case REMOVE_CONSUMER -> record.setRemoveConsumer(write((StreamCommand.RemoveConsumer) command));
            case REMOVE_EXPIRED ->
                record.setRemoveExpired(RemoveExpiredRecord.newBuilder()
                        .setCutoffNanos(((StreamCommand.RemoveExpired) command).cutoffNanos()));
            case FREE -> record.setFree(record((StreamCommand.Maintain) command));
            case MARK_INACTIVE ->
                record.setMarkInactive(MarkInactiveRecord.newBuilder()
                        .setConsumerId(((StreamCommand.MarkInactive) command).consumerId()));
            case PLACE -> record.setPlace(write((StreamCommand.AppendAtSequences) command));
            case TAKE -> record.setTake(write((StreamCommand.AppendSourced) command));
            case RECEIVE -> record.setReceive(write((StreamCommand.ReceiveDeadLetters) command));
            case HANDED_ON ->
                record.setHandedOn(HandedOnRecord.newBuilder()
                        .setTarget(((StreamCommand.DeadLettersForwarded) command).target())
                        .setLastNumber(((StreamCommand.DeadLettersForwarded) command).lastNumber())
                        .setRefused(((StreamCommand.DeadLettersForwarded) command).isRefused()));
            case RESET_CONSUMER -> record.setResetConsumer(write((StreamCommand.ResetConsumer) command));
            case CLOSE_IF_UNUSED ->
                record.setCloseIfUnused(CloseIfUnusedRecord.newBuilder()
                        .setLastSequence(((StreamCommand.CloseIfUnused) command).lastSequence()));
            case LEAVE -> record.setLeave(EMPTY);
            case DROP ->
                record.setDrop(DropRecord.newBuilder().setMetaRevision(((StreamCommand.Drop) command).metaRevision()));
        }
        return record.build();
    }

    static StreamEntry read(EntryRecord record) {
        List<ZoneOffsets> zones = new ArrayList<>();
        record.getZonesList().forEach(zone -> zones.add(ZoneOffsets.decode(ProtoBytes.unwrap(zone))));
        return new StreamEntry(
                record.getStream(), readCommand(record), StoredNumbers.value(RULES_NUMBERS, record.getRules()), zones);
    }

    private static StreamCommand readCommand(EntryRecord record) {
        return switch (record.getCommandCase()) {
            case FRAME -> read(record.getFrame());
            case RECORD_PROGRESS -> ProgressMapping.read(record.getRecordProgress());
            case CONFIGURE -> read(record.getConfigure());
            case PUT_CONSUMER -> read(record.getPutConsumer());
            case REMOVE_CONSUMER ->
                new StreamCommand.RemoveConsumer(
                        record.getRemoveConsumer().getConsumerId(),
                        record.getRemoveConsumer().getMetaRevision());
            case REMOVE_EXPIRED ->
                new StreamCommand.RemoveExpired(record.getRemoveExpired().getCutoffNanos());
            case FREE ->
                new StreamCommand.Maintain(
                        record.getFree().getLimit(),
                        record.getFree().getZonesList(),
                        record.getFree().hasRoomBytes() ? record.getFree().getRoomBytes() : Long.MAX_VALUE);
            case MARK_INACTIVE ->
                new StreamCommand.MarkInactive(record.getMarkInactive().getConsumerId());
            case PLACE -> read(record.getPlace());
            case TAKE -> read(record.getTake());
            case RECEIVE -> read(record.getReceive());
            case HANDED_ON ->
                new StreamCommand.DeadLettersForwarded(
                        record.getHandedOn().getTarget(),
                        record.getHandedOn().getLastNumber(),
                        record.getHandedOn().getRefused());
            case RESET_CONSUMER ->
                new StreamCommand.ResetConsumer(
                        record.getResetConsumer().getConsumerId(),
                        record.getResetConsumer().getNextSequence(),
                        record.getResetConsumer().getConsumerSequence());
            case CLOSE_IF_UNUSED ->
                new StreamCommand.CloseIfUnused(record.getCloseIfUnused().getLastSequence());
            case LEAVE -> new StreamCommand.Leave();
            case DROP -> new StreamCommand.Drop(record.getDrop().getMetaRevision());
            case COMMAND_NOT_SET -> throw new IllegalArgumentException("a stream entry without a known command");
        };
    }

    static FrameRecord write(StreamCommand.Frame frame) {
        FrameRecord.Builder record = FrameRecord.newBuilder()
                .setGateway(frame.proposer().gateway())
                .setLoop(frame.proposer().loop())
                .setCounter(frame.proposer().counter())
                .setNumber(frame.number())
                .setWindow(frame.window())
                .setOpenUntilNanos(frame.openUntilNanos());
        FrameOperation operation = frame.operation();
        if (operation instanceof FrameOperation.Append append) {
            record.setAppend(ProtoBytes.wrap(append.block().bytes()))
                    .setKnowsFeatures(append.knowsFeatures())
                    .setTooMany(append.tooMany())
                    .addAllChains(append.chains());
        } else if (operation instanceof FrameOperation.Purge purge) {
            record.setPurge(write(purge));
        } else if (operation instanceof FrameOperation.Delete delete) {
            record.setDelete(DeleteRecord.newBuilder()
                    .setSequence(delete.sequence())
                    .setErase(ERASE_NUMBERS.indexOf(delete.erase())));
        } else if (operation instanceof FrameOperation.ResetConsumer reset) {
            record.setReset(ResetRecord.newBuilder()
                    .setConsumerId(reset.consumerId())
                    .setSequence(reset.sequence())
                    .setFreesSkipped(reset.freesSkipped()));
        } else {
            record.setNothing(ReplyMapping.write(((FrameOperation.Nothing) operation).reason()));
        }
        return record.build();
    }

    static PurgeRecord write(FrameOperation.Purge purge) {
        return PurgeRecord.newBuilder()
                .setFilter(purge.filter())
                .setBeforeSequence(purge.beforeSequence())
                .setKeep(purge.keep())
                .setInSteps(purge.inSteps())
                .setFromSubject(purge.fromSubject())
                .build();
    }

    static FrameOperation.Purge read(PurgeRecord record) {
        return new FrameOperation.Purge(
                record.getFilter(),
                record.getBeforeSequence(),
                record.getKeep(),
                record.getInSteps(),
                record.getFromSubject());
    }

    static StreamCommand.Frame read(FrameRecord record) {
        FrameOperation operation = switch (record.getOperationCase()) {
            case APPEND ->
                new FrameOperation.Append(
                        MessageBlock.parse(ProtoBytes.unwrap(record.getAppend())),
                        record.getKnowsFeatures(),
                        record.getTooMany(),
                        record.getChainsList());
            case PURGE -> read(record.getPurge());
            case DELETE ->
                new FrameOperation.Delete(
                        record.getDelete().getSequence(),
                        StoredNumbers.value(ERASE_NUMBERS, record.getDelete().getErase()));
            case RESET ->
                new FrameOperation.ResetConsumer(
                        record.getReset().getConsumerId(),
                        record.getReset().getSequence(),
                        record.getReset().getFreesSkipped());
            case NOTHING -> new FrameOperation.Nothing(ReplyMapping.read(record.getNothing()));
            case OPERATION_NOT_SET -> throw new IllegalArgumentException("a frame without a known operation");
        };
        return new StreamCommand.Frame(
                new ProposerId(record.getGateway(), record.getLoop(), record.getCounter()),
                record.getNumber(),
                record.getWindow(),
                record.getOpenUntilNanos(),
                operation);
    }

    private static ConfigureRecord write(StreamCommand.Configure command) {
        return ConfigureRecord.newBuilder()
                .setStreamId(command.streamId())
                .setConfig(ProtoBytes.wrap(ConfigCodec.encode(command.config())))
                .setCreatedAtNanos(command.createdAtNanos())
                .setMetaRevision(command.metaRevision())
                .build();
    }

    private static StreamCommand.Configure read(ConfigureRecord record) {
        return new StreamCommand.Configure(
                record.getStreamId(),
                ConfigCodec.decodeStream(ProtoBytes.unwrap(record.getConfig())),
                record.getCreatedAtNanos(),
                record.getMetaRevision());
    }

    private static PutConsumerRecord write(StreamCommand.PutConsumer command) {
        return PutConsumerRecord.newBuilder()
                .setConsumerId(command.consumerId())
                .setConfig(ProtoBytes.wrap(ConfigCodec.encode(command.config())))
                .setCreatedAtNanos(command.createdAtNanos())
                .setMetaRevision(command.metaRevision())
                .build();
    }

    private static StreamCommand.PutConsumer read(PutConsumerRecord record) {
        return new StreamCommand.PutConsumer(
                record.getConsumerId(),
                ConfigCodec.decodeConsumer(ProtoBytes.unwrap(record.getConfig())),
                record.getCreatedAtNanos(),
                record.getMetaRevision());
    }

    private static RemoveConsumerRecord write(StreamCommand.RemoveConsumer command) {
        return RemoveConsumerRecord.newBuilder()
                .setConsumerId(command.consumerId())
                .setMetaRevision(command.metaRevision())
                .build();
    }

    private static TakeRecord write(StreamCommand.AppendSourced command) {
        return TakeRecord.newBuilder()
                .setSource(command.source())
                .setPrevious(command.previous())
                .setMessages(ProtoBytes.wrap(command.messages().bytes()))
                .setLastSequence(command.lastSequence())
                .setOrigin(command.origin())
                .setHeedsLimits(command.heedsLimits())
                .build();
    }

    private static StreamCommand.AppendSourced read(TakeRecord record) {
        return new StreamCommand.AppendSourced(
                record.getSource(),
                record.getPrevious(),
                MessageBlock.parse(ProtoBytes.unwrap(record.getMessages())),
                record.getLastSequence(),
                record.getOrigin(),
                record.getHeedsLimits());
    }

    private static ResetConsumerRecord write(StreamCommand.ResetConsumer command) {
        return ResetConsumerRecord.newBuilder()
                .setConsumerId(command.consumerId())
                .setNextSequence(command.nextSequence())
                .setConsumerSequence(command.consumerSequence())
                .build();
    }

    private static PlaceRecord write(StreamCommand.AppendAtSequences command) {
        return PlaceRecord.newBuilder()
                .setMessages(ProtoBytes.wrap(command.messages().bytes()))
                .setLastSequence(command.lastSequence())
                .addAllPlaces(write(command.places()))
                .setHeedsLimits(command.heedsLimits())
                .build();
    }

    private static StreamCommand.AppendAtSequences read(PlaceRecord record) {
        return new StreamCommand.AppendAtSequences(
                MessageBlock.parse(ProtoBytes.unwrap(record.getMessages())),
                read(record.getPlacesList()),
                record.getLastSequence(),
                record.getHeedsLimits());
    }

    private static ReceiveRecord write(StreamCommand.ReceiveDeadLetters command) {
        return ReceiveRecord.newBuilder()
                .setSender(command.sender())
                .addAllNumbers(write(command.numbers()))
                .setMessages(ProtoBytes.wrap(command.messages().bytes()))
                .build();
    }

    private static StreamCommand.ReceiveDeadLetters read(ReceiveRecord record) {
        return new StreamCommand.ReceiveDeadLetters(
                record.getSender(),
                read(record.getNumbersList()),
                MessageBlock.parse(ProtoBytes.unwrap(record.getMessages())));
    }

    private static List<RangeRecord> write(List<SequenceRange> ranges) {
        return ranges.stream()
                .map(range -> RangeRecord.newBuilder()
                        .setFirst(range.first())
                        .setCount((int) (range.last() - range.first() + 1))
                        .build())
                .toList();
    }

    private static List<SequenceRange> read(List<RangeRecord> records) {
        return records.stream()
                .map(range -> new SequenceRange(range.getFirst(), range.getFirst() + range.getCount() - 1))
                .toList();
    }

    private static FreeRecord.Builder record(StreamCommand.Maintain free) {
        FreeRecord.Builder record =
                FreeRecord.newBuilder().setLimit(free.limit()).addAllZones(free.zones());
        return free.roomBytes() == Long.MAX_VALUE ? record : record.setRoomBytes(free.roomBytes());
    }
}
