package io.tidemark.raft.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.raft.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FenceTest {
    private static final PeerId SURVIVOR = new PeerId("n1", "1");
    private static final PeerId LOST = new PeerId("n2", "2");
    private static final PeerId UNKNOWN = new PeerId("n4", "4");

    @TempDir
    Path directory;

    @Test
    void aFenceSurvivesARestartAndNeverShrinks() {
        Fence.State state = new Fence.State(2, Set.of(SURVIVOR), Set.of(LOST));
        Fence.open(directory).extend(state);
        Fence reopened = Fence.open(directory);

        reopened.extend(new Fence.State(2, Set.of(), Set.of()));
        reopened.extend(Fence.State.NONE);

        assertThat(Fence.open(directory).state()).isEqualTo(state);
    }

    @Test
    void anEarlierGenerationIsExcludedUnlessItTookPartOrIsJoining() {
        Fence.State state = new Fence.State(1, Set.of(SURVIVOR), Set.of(LOST));

        assertThat(state.excludes(LOST::equals, 1)).isTrue();
        assertThat(state.excludes(UNKNOWN::equals, 0)).isTrue();
        assertThat(state.excludes(UNKNOWN::equals, 1)).isFalse();
        assertThat(state.excludes(UNKNOWN::equals, Fence.ANY_GENERATION)).isFalse();
        assertThat(state.excludes(SURVIVOR::equals, 0)).isFalse();
    }

    @Test
    void aDamagedFileIsRefusedWithTheWayOut() throws IOException {
        Fence.open(directory).extend(new Fence.State(0, Set.of(), Set.of(LOST)));
        Path file = directory.resolve("fence");
        Files.writeString(file, Files.readString(file).replace("n2", "n3"));

        assertThatThrownBy(() -> Fence.open(directory)).hasMessageContaining("same file of another node");
    }
}
