package io.tidemark.meta.state;

import static io.tidemark.meta.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.Samples;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.RecoveryCommand.AppliedConfig;
import io.tidemark.meta.command.RecoveryCommand.DeclareLost;
import io.tidemark.meta.command.RecoveryCommand.RecoverGroup;
import io.tidemark.meta.command.RecoveryCommand.ReportRecovered;
import io.tidemark.meta.command.RecoveryCommand.RestoreMetadata;
import io.tidemark.meta.image.GroupRecovery;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.Recoveries;
import io.tidemark.meta.image.Replicas;
import io.tidemark.meta.image.StreamId;
import io.tidemark.raft.GroupId;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.config.DesiredConsumer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RecoveryChangesTest {
    private static final StreamId STREAM = new StreamId("stream-1");
    private static final DeclareLost LOSS = new DeclareLost(List.of(peer("n2"), peer("n3")));

    private final MetaMachineFixture machine = new MetaMachineFixture();

    @BeforeEach
    void createStream() {
        machine.apply(new MetaCommand.BootstrapCluster("11111111-1111-1111-1111-111111111111", Samples.node("n1")));
        List.of("n2", "n3").forEach(node -> machine.apply(new MetaCommand.PutNode(Samples.node(node))));
        machine.apply(Samples.createStream(1, Samples.replicated(Samples.stream("S", "s"), 3), "n1", "n2", "n3"));
    }

    @Test
    void aRecoveredGroupCountsOnlyItsSurvivors() {
        machine.apply(LOSS);
        assertThat(replicas().hasLostMajority()).isTrue();
        RecoverGroup recover = recover(Samples.group(1), 4);

        machine.apply(recover);
        long revision = machine.revision();
        machine.apply(LOSS);
        machine.apply(recover);

        assertThat(machine.revision()).as("repeated commands change nothing").isEqualTo(revision);
        assertThat(replicas().hasLostMajority()).isFalse();
        assertThat(replicas().members()).containsExactly(peer("n1"));
        assertThat(replicas().peers()).hasSize(3);
        assertThat(machine.image().recoveries())
                .isEqualTo(new Recoveries(0, Set.copyOf(LOSS.peers()), Map.of(Samples.group(1), recover.recovery())));
    }

    @Test
    void aRecoveryEndsWithTheReportOfItsOwnTerm() {
        machine.apply(LOSS);
        machine.apply(recover(Samples.group(1), 4));

        machine.apply(new ReportRecovered(Samples.group(1), 3));
        assertThat(machine.image().recoveries().pending()).hasSize(1);
        machine.apply(new ReportRecovered(Samples.group(1), 4));
        assertThat(machine.image().recoveries().pending()).isEmpty();
        assertThat(replicas().mayBootstrap(peer("n1"))).isFalse();
    }

    @Test
    void aPlanForEarlierReplicasIsRefused() {
        RecoverGroup early = recover(Samples.group(1), 4);
        machine.apply(LOSS);

        assertThat(machine.refusal(early)).isEqualTo(JetStreamApiError.NO_SUITABLE_PEERS);
    }

    @Test
    void anEmptyRecoveryBootstrapsANewGroup() {
        machine.apply(LOSS);

        machine.apply(recover(Samples.group(2), 0));

        assertThat(machine.image().stream(STREAM).orElseThrow().group()).isEqualTo(Samples.group(2));
        assertThat(replicas().initialMembers()).containsExactly(peer("n1"));
        assertThat(replicas().mayBootstrap(peer("n1"))).isTrue();
        assertThat(machine.image().tombstones())
                .as("the former group's data is kept")
                .isEmpty();
    }

    @Test
    void aDeletionWaitsForTheOnlySurvivorAndEndsItsRecovery() {
        machine.apply(LOSS);
        machine.apply(recover(Samples.group(1), 4));

        machine.apply(new MetaCommand.DeleteStream(STREAM));

        assertThat(machine.image().recoveries().pending()).isEmpty();
        assertThat(machine.image().tombstones().values()).singleElement().matches(tombstone -> !tombstone.isStopped());
    }

    @Test
    void restoredMetadataSkipsWhatStreamsHaveSeen() {
        DesiredConsumer consumer = new DesiredConsumer("c0ffee", Samples.consumer("C"), 5, 90);
        AppliedConfig applied = new AppliedConfig(STREAM, Samples.stream("S", "s", "t"), List.of(consumer));

        machine.apply(new RestoreMetadata(1, 100, 8, List.of(applied), new TreeMap<>(Map.of(1, Samples.group(9)))));

        StreamAssignment stream = machine.image().stream(STREAM).orElseThrow();
        assertThat(machine.revision()).isEqualTo(101);
        assertThat(machine.image().lastStreamNumber()).isEqualTo(8);
        assertThat(machine.image().recoveries().generation()).isEqualTo(1);
        assertThat(stream.config()).isEqualTo(Samples.replicated(applied.config(), 3));
        assertThat(stream.consumers().values()).containsExactly(consumer);
        assertThat(stream.group()).isEqualTo(Samples.group(9));
        assertThat(stream.replicas().former()).isEqualTo(Samples.group(1));
    }

    private Replicas replicas() {
        return machine.image().stream(STREAM).orElseThrow().replicas();
    }

    private RecoverGroup recover(GroupId into, long term) {
        return new RecoverGroup(
                Samples.group(1),
                replicas().revision(),
                new GroupRecovery(
                        into, term, List.of(peer("n1")), List.of(new GroupRecovery.RecoveredStream(1, 10, 11, true))));
    }
}
