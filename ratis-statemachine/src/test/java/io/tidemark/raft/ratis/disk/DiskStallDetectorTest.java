package io.tidemark.raft.ratis.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.disk.DiskStallDetector.Follower;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DiskStallDetectorTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final Follower AHEAD = new Follower(PeerId.parse("a~00000001"), 9);
    private static final Follower NEARLY = new Follower(PeerId.parse("b~00000001"), 8);
    private static final Follower BEHIND = new Follower(PeerId.parse("c~00000001"), 2);

    private final DiskStallDetector watch = new DiskStallDetector();

    @Test
    void mostAdvancedFollowerTakesOverIfTheLeadersDiskStallsForASecond() {
        assertThat(watch.successor(5, List.of(NEARLY, AHEAD), 0)).isNull();
        assertThat(watch.successor(5, List.of(NEARLY, AHEAD), SECOND - 1)).isNull();
        assertThat(watch.successor(5, List.of(NEARLY, AHEAD), SECOND)).isEqualTo(AHEAD);
        assertThat(watch.successor(5, List.of(NEARLY, AHEAD), SECOND + 1))
                .as("it has just been asked")
                .isNull();
    }

    @Test
    void slowDiskThatMakesProgressIsNotStalled() {
        for (int i = 0; i < 7; i++) {
            assertThat(watch.successor(i, List.of(NEARLY, AHEAD), i * SECOND)).isNull();
        }
    }

    @Test
    void oneFollowerIsNoMajority() {
        assertThat(watch.successor(5, List.of(AHEAD, BEHIND), 0)).isNull();
        assertThat(watch.successor(5, List.of(AHEAD, BEHIND), 2 * SECOND)).isNull();
        assertThat(watch.successor(5, List.of(AHEAD), 4 * SECOND)).isNull();
        assertThat(watch.successor(5, List.of(), 6 * SECOND)).isNull();
    }
}
