package io.tidemark.raft.ratis.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.Leadership;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.log.AppliedPosition;
import org.junit.jupiter.api.Test;

class CatchUpStateTest {
    private static final Leadership FOLLOWING = new Leadership(Leadership.Role.FOLLOWER, 2, PeerId.parse("a~00000001"));

    private final CatchUpState backlog = new CatchUpState();

    private boolean isCleared(long index, long term, long leaderCommit) {
        return backlog.isCleared(FOLLOWING, new AppliedPosition(index, term, 0, 1), leaderCommit);
    }

    @Test
    void itTakesTheWordOfALeaderThatHasCommittedInItsTerm() {
        assertThat(isCleared(5, 2, -1)).isFalse();
        assertThat(isCleared(5, 1, 5)).isFalse();
        assertThat(isCleared(5, 2, 6)).isFalse();
        assertThat(isCleared(6, 2, 6)).isTrue();
    }

    @Test
    void loadNeitherKeepsAFollowerBehindNorSetsItBack() {
        backlog.tick(100);

        assertThat(isCleared(100, 2, 150)).isTrue();
        backlog.tick(900);
        assertThat(isCleared(101, 2, 900)).isTrue();
        backlog.failed();
        assertThat(isCleared(101, 2, 900)).isFalse();
    }
}
