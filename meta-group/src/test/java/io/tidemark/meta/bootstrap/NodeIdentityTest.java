package io.tidemark.meta.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.meta.bootstrap.NodeIdentity.Stage;
import io.tidemark.raft.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeIdentityTest {
    @TempDir
    private Path directory;

    @Test
    void anIdentityOutlivesTheProcess() {
        NodeIdentity first = open("n1", 1);
        PeerId peer = first.peer();
        first.grant("n0");
        first.enter(Stage.JOINING, "11111111-1111-1111-1111-111111111111");

        NodeIdentity second = open("n1", 2);

        assertThat(second.peer()).isEqualTo(peer);
        assertThat(second.stage()).isEqualTo(Stage.JOINING);
        assertThat(second.clusterId()).isEqualTo("11111111-1111-1111-1111-111111111111");
        assertThat(second.grantedTo()).isEqualTo("n0");
    }

    @Test
    void aStorageKeepsTheNameItWasMadeWith() {
        open("n1", 1);

        assertThat(open("other", 2).peer().node()).isEqualTo("n1");
    }

    @Test
    void anotherStorageIsAnotherIncarnation() throws IOException {
        PeerId first = open("n1", 1).peer();
        Files.delete(directory.resolve("node-identity"));

        assertThat(open("n1", 2).peer()).isNotEqualTo(first);
    }

    @Test
    void aMembersMissingFileIsRestoredFromItsCopy() throws IOException {
        NodeIdentity member = open("n1", 1);
        member.enter(Stage.MEMBER, "11111111-1111-1111-1111-111111111111");
        Files.delete(directory.resolve("node-identity"));

        assertThat(open("n1", 2).peer()).isEqualTo(member.peer());
        assertThat(directory.resolve("node-identity")).hasSameTextualContentAs(directory.resolve("node-identity.copy"));
    }

    @Test
    void aTornFileIsNoIdentity() throws IOException {
        open("n1", 1);
        Path file = directory.resolve("node-identity");
        Files.writeString(file, Files.readString(file).substring(0, 20));

        assertThatThrownBy(() -> open("n1", 2)).isInstanceOf(IllegalStateException.class);
    }

    private NodeIdentity open(String name, long seed) {
        return NodeIdentity.open(directory, name, new SplittableRandom(seed));
    }

    @Test
    void aMembersCorruptFileIsRestoredFromItsCopy(@TempDir Path home) throws IOException {
        NodeIdentity first = NodeIdentity.open(home, "n1", new SplittableRandom(1));
        first.enter(NodeIdentity.Stage.MEMBER, "cluster-1");
        Path file = home.resolve("node-identity");
        String sound = Files.readString(file);

        for (String damaged : List.of("", sound.substring(0, sound.length() - 3), sound.replace("r-1", "r-3"))) {
            Files.writeString(file, damaged);
            NodeIdentity again = NodeIdentity.open(home, "n1", new SplittableRandom(2));

            assertThat(again.peer()).isEqualTo(first.peer());
            assertThat(again.clusterId()).isEqualTo("cluster-1");
            assertThat(file).hasContent(sound);
        }

        first.enter(NodeIdentity.Stage.JOINING, "cluster-2");
        assertThat(home.resolve("node-identity.copy")).doesNotExist();
    }

    @Test
    void aFileWithoutAChecksumIsAcceptedAndGetsACopy(@TempDir Path home) throws IOException {
        Files.writeString(home.resolve("node-identity"), "peer=n1~0000000a\nstage=MEMBER\ncluster=c\ngranted=\nend=\n");

        assertThat(NodeIdentity.open(home, "n1", new SplittableRandom(1)).peer())
                .hasToString("n1~0000000a");

        assertThat(home.resolve("node-identity.copy")).hasSameTextualContentAs(home.resolve("node-identity"));
    }
}
