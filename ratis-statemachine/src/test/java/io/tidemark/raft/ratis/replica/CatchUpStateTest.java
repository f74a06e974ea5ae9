package io.tidemark.raft.ratis.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.Leadership;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.log.AppliedPosition;
import org.junit.jupiter.api.Test;

class CatchUpStateTest {
    private static final Leadership FOLLOWING = new Leadership(Leadership.Role.FOLLOWER, 2, PeerId.parse("a~00000001"));

    private final CatchUpState catchUp = new CatchUpState();

    private boolean isCleared(long index, long term, long leaderCommit) {
        return catchUp.hasCaughtUp(FOLLOWING, new AppliedPosition(index, term, 0, 1), leaderCommit);
    }

    @Test
    void catchingUpRequiresALeaderThatHasCommittedInItsTerm() {
        assertThat(isCleared(5, 2, -1)).isFalse();
        assertThat(isCleared(5, 1, 5)).isFalse();
        assertThat(isCleared(5, 2, 6)).isFalse();
        assertThat(isCleared(6, 2, 6)).isTrue();
    }

    @Test
    void loadNeitherPreventsNorUndoesCatchingUp() {
        catchUp.tick(100);

        assertThat(isCleared(100, 2, 150)).isTrue();
        catchUp.tick(900);
        assertThat(isCleared(101, 2, 900)).isTrue();
        catchUp.failed();
        assertThat(isCleared(101, 2, 900)).isFalse();
    }
}
