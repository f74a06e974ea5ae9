package io.tidemark.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.log.StaleDirectoryDetector;
import io.tidemark.raft.ratis.proto.Introduction;
import io.tidemark.raft.ratis.transport.HandshakeListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StaleDirectoryDetectorTest {
    private static final PeerId COPY = PeerId.parse("copy~00000001");
    private static final PeerId WITNESS = PeerId.parse("witness~00000001");
    private static final GroupId ONE = new GroupId(new UUID(1, 1));
    private static final GroupId OTHER = new GroupId(new UUID(2, 2));

    @TempDir
    private Path directory;

    private final Map<PeerId, TestNode> nodes = new HashMap<>();

    @AfterEach
    void close() {
        nodes.values().forEach(TestNode::close);
    }

    private StaleDirectoryDetector start(PeerId node) throws IOException {
        return new StaleDirectoryDetector(
                Files.createDirectories(directory.resolve(node.node())), node, () -> "c", Runnable::run);
    }

    private static Introduction toCopy(StaleDirectoryDetector witness) {
        return witness.to(HandshakeListener.digest(COPY.toString()));
    }

    @Test
    void aSnapshotOfARunningNodeIsRecognisedByOneThatSharesNoGroupWithIt() throws IOException {
        TestNode copy = new TestNode(COPY, directory, nodes).open();
        RatisHost witness = new TestNode(WITNESS, directory, nodes).open().host();
        Path file = copy.directory().resolve("runs");
        String snapshot = Files.readString(file);
        long then = copy.host().staleDetector().progress().getRun();
        Await.until(
                () -> {
                    copy.host().reach(WITNESS, witness.address());
                    return toCopy(witness.staleDetector()).getReceiverRunsCount() > 0;
                },
                () -> "they have not met");
        Await.until(
                () -> {
                    copy.host().reach(WITNESS, witness.address());
                    copy.host().advanceRun();
                    return toCopy(witness.staleDetector()).getReceiverRuns(0) > then;
                },
                () -> "no progress was told");
        copy.close();

        StaleDirectoryDetector restarted = start(COPY);
        restarted.heard(toCopy(witness.staleDetector()));
        Files.writeString(file, snapshot);
        StaleDirectoryDetector restored = start(COPY);
        restored.heard(toCopy(witness.staleDetector()));

        assertThat(restarted.isOutdated()).isFalse();
        assertThat(restored.isOutdated()).isTrue();
    }

    @Test
    void aGroupThatHasCaughtUpStaysSoUntilAnotherRunIsMissed() throws IOException {
        Introduction.Builder missed = toCopy(start(WITNESS)).toBuilder();
        StaleDirectoryDetector first = start(COPY);
        first.heard(missed.addReceiverRuns(1).build());
        first.caughtUp(ONE);

        StaleDirectoryDetector second = start(COPY);
        second.heard(missed.build());

        assertThat(second.mayLack(ONE)).isFalse();
        assertThat(second.mayLack(OTHER)).isTrue();
        second.heard(missed.addReceiverRuns(2).build());
        assertThat(start(COPY).mayLack(ONE)).isTrue();
    }
}
