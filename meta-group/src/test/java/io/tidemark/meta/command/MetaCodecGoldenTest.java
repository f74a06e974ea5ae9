package io.tidemark.meta.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.meta.Samples;
import io.tidemark.meta.image.GroupRecovery;
import io.tidemark.meta.image.MetaImage.Holding;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.Tombstone;
import io.tidemark.meta.image.Move;
import io.tidemark.meta.image.StreamId;
import io.tidemark.meta.image.Successor;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.model.config.StreamTemplate;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class MetaCodecGoldenTest {
    private static final StreamId STREAM = new StreamId("5d3a");
    private static final List<MetaCommand> COMMANDS = List.of(
            new MetaCommand.BootstrapCluster("11111111-1111-1111-1111-111111111111", Samples.node("n1")),
            new MetaCommand.PutNode(Samples.node("n2")),
            new MetaCommand.RemoveNode(Samples.peer("n2")),
            Samples.createStream(7, Samples.stream("ORDERS", "orders.>"), "n1", "n2", "n3"),
            new MetaCommand.UpdateStream(STREAM, Samples.stream("ORDERS", "orders.*")),
            new MetaCommand.DeleteStream(STREAM),
            Samples.putConsumer(
                    7, "c0ffee", Samples.consumer("worker", "orders.eu"), MetaCommand.PutConsumer.Action.UPDATE),
            new MetaCommand.DeleteConsumer(STREAM, "c0ffee", 12),
            new MetaCommand.ReportDestroyed(STREAM, Samples.peer("n3")),
            new MetaCommand.RaiseFeatureLevel(2),
            new MetaCommand.ReportDamaged(STREAM, Samples.peer("n3"), 12),
            new MetaCommand.AdvanceRecovery(STREAM, Samples.peer("n3"), 13),
            new MetaCommand.ReportApplied(STREAM, 14),
            new MetaCommand.Deduplicated("feed", 15, new MetaCommand.DeleteStream(STREAM)),
            new MetaCommand.PlaceStream(
                    STREAM,
                    Samples.stream("ORDERS", "orders.*"),
                    List.of(Samples.peer("n1")),
                    16,
                    new Move.MoveTarget(Move.Cause.WHOLE_GROUP, "n3"),
                    null),
            new MetaCommand.ReportDropped(STREAM),
            new MetaCommand.ReportSettled(STREAM),
            new MetaCommand.PlaceStream(
                    STREAM,
                    Samples.stream("ORDERS", "orders.*"),
                    List.of(Samples.peer("n1")),
                    16,
                    new Move.MoveTarget(Move.Cause.WHOLE_GROUP, ""),
                    Samples.group(8)),
            new MetaCommand.PlaceStream(STREAM, null, new Move.MoveTarget(Move.Cause.RELOCATION, "n3", List.of("ssd"))),
            new MetaCommand.CancelMove(STREAM),
            new MetaCommand.ReportHalted(STREAM, 17),
            new RecoveryCommand.DeclareLost(List.of(Samples.peer("n2"), Samples.peer("n3"))),
            new RecoveryCommand.RestoreMetadata(
                    1,
                    18,
                    9,
                    List.of(new RecoveryCommand.AppliedConfig(
                            STREAM,
                            Samples.stream("ORDERS", "orders.*"),
                            List.of(new DesiredConsumer("c0ffee", Samples.consumer("worker"), 5, 18)))),
                    new TreeMap<>(Map.of(7, Samples.group(8)))),
            new RecoveryCommand.RecoverGroup(
                    Samples.group(7),
                    19,
                    new GroupRecovery(
                            Samples.group(7),
                            4,
                            List.of(Samples.peer("n1")),
                            List.of(new GroupRecovery.RecoveredStream(7, 10, 11, true)))),
            new RecoveryCommand.ReportRecovered(Samples.group(7), 4),
            new MetaCommand.CreateTemplate(
                    new StreamTemplate("beef", Samples.ACCOUNT, "T", Samples.stream("_", "t.*"), 20, 21)),
            new MetaCommand.DeleteTemplate(Samples.ACCOUNT, "T", "beef"),
            new MetaCommand.CreateStream(
                    STREAM,
                    Samples.group(7),
                    List.of(Samples.peer("n1")),
                    Samples.ACCOUNT,
                    StreamTemplate.ownedBy("T", Samples.stream("T_a", "t.a")),
                    0,
                    null,
                    new MetaCommand.CreateStream.FromTemplate("beef", 20)));

    @Test
    void commandsKeepTheirBytes() throws IOException {
        String written = COMMANDS.stream()
                .map(command -> command.kind() + " "
                        + HexFormat.of().formatHex(command.encode().toArray()))
                .collect(Collectors.joining("\n"));

        assertThat(written).isEqualTo(golden("meta-commands.txt"));
    }

    @Test
    void aNodesLimitsAreReadBack() {
        NodeEntry plain = Samples.node("n1");
        for (StoreLimits limits : List.of(
                StoreLimits.UNLIMITED, new StoreLimits(0, Long.MAX_VALUE), new StoreLimits(Long.MAX_VALUE, 7))) {
            NodeEntry node = new NodeEntry(
                    plain.name(),
                    plain.raft(),
                    plain.routeAddress(),
                    plain.clientAddress(),
                    plain.featureLevel(),
                    limits,
                    List.of("az:1"));

            assertThat(RowCodec.decodeNode(RowCodec.encode(node))).isEqualTo(node);
        }
    }

    @Test
    void everyKindIsReadBack() {
        Set<MetaCommand.Kind> seen = new HashSet<>();
        for (MetaCommand command : COMMANDS) {
            assertThat(MetaCodec.decodeCommand(command.encode())).isEqualTo(command);
            seen.add(command.kind());
        }

        assertThat(seen).containsExactlyInAnyOrder(MetaCommand.Kind.values());
    }

    @Test
    void aTombstoneKeepsItsBytes() throws IOException {
        Tombstone tombstone = new Tombstone(
                STREAM,
                7,
                Samples.group(7),
                new Holding(Samples.ACCOUNT, "ORDERS", List.of("orders.>", "returns")),
                List.of(Samples.peer("n1"), Samples.peer("n3")),
                3);

        Bytes written = RowCodec.encode(tombstone);

        assertThat(RowCodec.decodeTombstone(written)).isEqualTo(tombstone);
        assertThat(HexFormat.of().formatHex(written.toArray())).isEqualTo(golden("meta-tombstone.txt"));
    }

    @Test
    void aOnceRowKeepsItsBytes() throws IOException {
        DeduplicationRow row = new DeduplicationRow("feed", new MetaReply.Put(16, 7, "c0ffee", true));

        Bytes written = RowCodec.encode(row);

        assertThat(RowCodec.decodeOnce(written)).isEqualTo(row);
        assertThat(HexFormat.of().formatHex(written.toArray())).isEqualTo(golden("meta-once.txt"));
    }

    @Test
    void aOnceCommandCannotBeNested() {
        MetaCommand once = new MetaCommand.Deduplicated("feed", 15, new MetaCommand.DeleteStream(STREAM));

        assertThatThrownBy(() -> new MetaCommand.Deduplicated("food", 15, once))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void requestsAndResponsesAreReadBack() {
        List<MetaRequest> requests = List.of(
                new MetaRequest.Propose(COMMANDS.get(3), "n2"),
                new MetaRequest.AwaitRevision(17),
                new MetaRequest.Dismiss(Samples.peer("n2")),
                new MetaRequest.StepDown(Samples.group(7), new Successor("n2", List.of("ssd"))),
                new MetaRequest.CurrentRevision());
        for (MetaRequest request : requests) {
            assertThat(CallCodec.decodeRequest(CallCodec.encode(request))).isEqualTo(request);
        }
        List<MetaResponse> responses = List.of(
                new MetaResponse.Replied(new MetaReply.Done(3)),
                new MetaResponse.Replied(new MetaReply.Put(4, 2, "c0ffee", true)),
                new MetaResponse.Replied(new MetaReply.Refused(JetStreamApiError.NO_SUITABLE_PEERS.with("none"))),
                new MetaResponse.Revision(17),
                new MetaResponse.Unavailable(UnavailableException.Reason.NOT_LEADER, "no", Samples.peer("n2")),
                new MetaResponse.Unavailable(UnavailableException.Reason.DEADLINE, "late", null));
        for (MetaResponse response : responses) {
            assertThat(CallCodec.decodeResponse(CallCodec.encode(response))).isEqualTo(response);
        }
    }

    @Test
    void otherBytesAreRefused() {
        assertThatThrownBy(() -> MetaCodec.decodeCommand(Bytes.utf8("no command")))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> MetaCodec.decodeCommand(Bytes.EMPTY)).isInstanceOf(IllegalArgumentException.class);
    }

    private static String golden(String name) throws IOException {
        try (InputStream in = MetaCodecGoldenTest.class.getResourceAsStream("/golden/" + name)) {
            return new String(Objects.requireNonNull(in, name).readAllBytes(), StandardCharsets.US_ASCII).strip();
        }
    }
}
