package io.tidemark.stream.command;

import io.tidemark.stream.command.ConsumerProgress.Delivery;
import io.tidemark.stream.command.ConsumerProgress.Settlement;
import io.tidemark.stream.command.proto.ConsumerProgressRecord;
import io.tidemark.stream.command.proto.DeliveryRecord;
import io.tidemark.stream.command.proto.ProgressRecord;
import io.tidemark.stream.command.proto.SettlementRecord;
import io.tidemark.stream.model.StoredNumbers;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts consumer deliveries and settlements to and from protobuf. A run of consecutive sequences shares one record.
 */
final class ProgressMapping {
    private static final List<Settlement.Kind> SETTLEMENT_NUMBERS = List.of(
            Settlement.Kind.ACK,
            Settlement.Kind.TERMINATE,
            Settlement.Kind.NAK,
            Settlement.Kind.GIVE_UP,
            Settlement.Kind.TAKE_BACK,
            Settlement.Kind.POSITION,
            Settlement.Kind.SET_ASIDE);

    private ProgressMapping() {}

    static ProgressRecord write(StreamCommand.RecordProgress command) {
        ProgressRecord.Builder record = ProgressRecord.newBuilder().setJudgedAlone(command.validatedIndependently());
        for (ConsumerProgress consumer : command.consumers()) {
            ConsumerProgressRecord.Builder of = record.addConsumersBuilder()
                    .setConsumerId(consumer.consumerId())
                    .setResets(consumer.resets());
            writeSettlements(consumer.settlements(), of);
            writeDeliveries(consumer.deliveries(), of);
        }
        return record.build();
    }

    /** Encodes each run of consecutive, otherwise equal settlements as one record. */
    private static void writeSettlements(List<Settlement> settlements, ConsumerProgressRecord.Builder into) {
        for (int from = 0; from < settlements.size(); ) {
            Settlement first = settlements.get(from);
            int more = 0;
            while (from + more + 1 < settlements.size() && isNext(first, settlements.get(from + more + 1), more + 1)) {
                more++;
            }
            into.addSettlements(SettlementRecord.newBuilder()
                    .setKind(SETTLEMENT_NUMBERS.indexOf(first.kind()))
                    .setStreamSequence(first.streamSequence())
                    .setDelayNanos(first.delayNanos())
                    .setMore(more)
                    .setReason(first.reason())
                    .setConsumerSequence(first.consumerSequence()));
            from += more + 1;
        }
    }

    private static boolean isNext(Settlement first, Settlement next, int distance) {
        return next.kind() == first.kind()
                && next.streamSequence() == first.streamSequence() + distance
                && next.delayNanos() == first.delayNanos()
                && next.reason().equals(first.reason())
                && next.consumerSequence() == first.consumerSequence();
    }

    private static void writeDeliveries(List<Delivery> deliveries, ConsumerProgressRecord.Builder into) {
        for (int from = 0; from < deliveries.size(); ) {
            Delivery first = deliveries.get(from);
            int more = 0;
            while (from + more + 1 < deliveries.size() && isNext(first, deliveries.get(from + more + 1), more + 1)) {
                more++;
            }
            into.addDeliveries(DeliveryRecord.newBuilder()
                    .setStreamSequence(first.streamSequence())
                    .setConsumerSequence(first.consumerSequence())
                    .setCount(first.count())
                    .setMore(more));
            from += more + 1;
        }
    }

    private static boolean isNext(Delivery first, Delivery next, int distance) {
        return next.streamSequence() == first.streamSequence() + distance
                && next.consumerSequence() == first.consumerSequence() + distance
                && next.count() == first.count();
    }

    static StreamCommand.RecordProgress read(ProgressRecord record) {
        List<ConsumerProgress> consumers = new ArrayList<>(record.getConsumersCount());
        for (ConsumerProgressRecord of : record.getConsumersList()) {
            List<Settlement> settlements = new ArrayList<>();
            for (SettlementRecord each : of.getSettlementsList()) {
                Settlement.Kind kind = StoredNumbers.value(SETTLEMENT_NUMBERS, each.getKind());
                for (int i = 0; i <= each.getMore(); i++) {
                    settlements.add(new Settlement(
                            kind,
                            each.getStreamSequence() + i,
                            each.getDelayNanos(),
                            each.getReason(),
                            each.getConsumerSequence()));
                }
            }
            List<Delivery> deliveries = new ArrayList<>();
            for (DeliveryRecord each : of.getDeliveriesList()) {
                for (int i = 0; i <= each.getMore(); i++) {
                    deliveries.add(new Delivery(
                            each.getStreamSequence() + i, each.getConsumerSequence() + i, each.getCount()));
                }
            }
            consumers.add(new ConsumerProgress(of.getConsumerId(), settlements, deliveries, of.getResets()));
        }
        return new StreamCommand.RecordProgress(consumers, record.getJudgedAlone());
    }
}
