package io.tidemark.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the resources that a node needs for idle groups. */
@Isolated("measures the whole process")
class ManyGroupsTest {
    private static final int GROUPS = 40;

    private static long directMegabytes() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .filter(pool -> pool.getName().equals("direct"))
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum()
                >> 20;
    }

    /** A node's capacity is calculated from this figure. */
    @Test
    void aGroupHoldsTwoMegabytesOfDirectMemoryUntilItStops(@TempDir Path directory) {
        try (TestNode node = new TestNode(new PeerId("many", "00000001"), directory, new HashMap<>()).open()) {
            long before = directMegabytes();
            for (int i = 0; i < GROUPS; i++) {
                GroupId group = new GroupId(new UUID(7, i));
                node.start(group, List.of(node.peer()));
                Await.until(() -> node.leads(group), () -> "no leader");
                Await.result(node.group(group).propose(Register.Put.of("m")));
            }

            assertThat(directMegabytes() - before).isLessThan(2 * GROUPS + GROUPS / 10);
            node.host().onDisk().forEach(group -> Await.result(node.host().stop(group)));
            Await.until(() -> directMegabytes() - before < GROUPS / 10, () -> directMegabytes() + " MB");
        }
    }
}
