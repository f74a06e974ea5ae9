package io.tidemark.raft.ratis.replica;

import static io.tidemark.raft.ratis.TestGroup.ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.ratis.Await;
import io.tidemark.raft.ratis.TestGroup;
import io.tidemark.raft.ratis.TestNode;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class MemberHealthTest {
    @Test
    void aMemberWithoutALeaderIsUnhealthyUntilItHasOne(@TempDir Path directory) {
        try (TestGroup group = new TestGroup(directory, 3).form()) {
            TestNode left = group.nodes.get(0);
            assertThat(left.host().trouble(ID)).isEmpty();

            group.allBut(left).forEach(node -> node.host().stop(ID).join());

            Await.until(() -> left.host().trouble(ID).isPresent(), group::states);
            assertThat(left.host().trouble(ID).orElseThrow()).contains("has no leader");
            assertThat(left.group(ID).status().members()).noneMatch(GroupStatus.Member::current);
            group.allBut(left).forEach(node -> node.start(ID, group.peers));
            Await.until(() -> left.host().trouble(ID).isEmpty(), group::states);
        }
    }

    @Test
    void aFollowerThatTakesNoEntriesIsNotCurrentHoweverFewItLacks(@TempDir Path directory) {
        CompletableFuture<Void> diskWorks = new CompletableFuture<>();
        try (TestGroup group = new TestGroup(directory, 3).form()) {
            TestNode stuck = group.allBut(group.leader()).get(0);
            stuck.beforeLogSync = diskWorks::join;
            try {
                group.put();

                Await.until(() -> stuck.host().trouble(ID).isPresent(), group::states);
                assertThat(stuck.host().trouble(ID).orElseThrow()).contains("takes no entries");
                Await.until(() -> !isCurrent(group, stuck), group::states);
            } finally {
                diskWorks.complete(null);
            }
            Await.until(
                    () -> isCurrent(group, stuck) && stuck.host().trouble(ID).isEmpty(), group::states);
        }
    }

    private static boolean isCurrent(TestGroup group, TestNode node) {
        return group.leader().group(ID).status().members().stream()
                .anyMatch(member -> member.peer().id().equals(node.id()) && member.current());
    }
}
