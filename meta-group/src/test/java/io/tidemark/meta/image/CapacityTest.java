package io.tidemark.meta.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.MetaClient;
import io.tidemark.meta.Samples;
import io.tidemark.meta.SingleNode;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.storage.memory.MemoryStore;
import io.tidemark.stream.model.config.StoreLimits;
import io.tidemark.stream.model.config.StreamConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CapacityTest {
    @Test
    void theScarcestResourceLimitsTheCapacity() {
        assertThat(Capacity.of(2, 4L << 30, 65_536)).isEqualTo(new Capacity(256, 131_072));
        assertThat(Capacity.of(16, 8L << 30, 65_536).groups()).isEqualTo(512);
        assertThat(Capacity.of(16, 8L << 30, 1024).groups()).isEqualTo(128);
        assertThat(Capacity.of(16, 64 << 20, 65_536)).isEqualTo(new Capacity(8, 2048));
    }

    @Test
    void aSmallNodeSharesGroupsEarlyAndIsNamedWhenItIsFull(@TempDir Path directory) throws Exception {
        try (SingleNode node =
                new SingleNode(directory, new MemoryStore(), 1, StoreLimits.UNLIMITED, new Capacity(2, 3))) {
            node.joinedCluster().get(1, TimeUnit.MINUTES);
            for (String name : List.of("A", "B", "C", "A")) {
                assertThat(create(node, name)).isInstanceOf(MetaReply.Put.class);
            }

            assertThat(node.meta().image().streams().groups()).hasSize(1);
            assertThat(((MetaReply.Refused) create(node, "D")).reason().description())
                    .endsWith("node n1 has memory for no more than 3 streams");
        }
    }

    @Test
    void streamsThatAreCreatedAtOnceShareGroupsToo(@TempDir Path directory) throws Exception {
        try (SingleNode node = new SingleNode(directory, new MemoryStore(), 1)) {
            node.joinedCluster().get(1, TimeUnit.MINUTES);

            awaitAll(IntStream.range(0, 60)
                    .mapToObj(i ->
                            node.meta().client().createStream(Samples.ACCOUNT, Samples.stream("S" + i, "s" + i), -1)));

            assertThat(node.meta().image().streams()).hasSize(60);
            assertThat(node.meta().image().streams().groups()).hasSize(16);
        }
    }

    @Test
    void streamsThatAreCreatedOrEnlargedAtOnceReserveNoMoreThanTheNodeHas(@TempDir Path directory) throws Exception {
        try (SingleNode node = new SingleNode(directory, new MemoryStore(), 1, new StoreLimits(0, 350))) {
            node.joinedCluster().get(1, TimeUnit.MINUTES);
            MetaClient client = node.meta().client();

            awaitAll(IntStream.range(0, 10).mapToObj(i -> client.createStream(Samples.ACCOUNT, of("S" + i, 100), -1)));
            assertThat(reserved(node)).containsExactly(100L, 100L, 100L);

            awaitAll(node.meta().image().streams().values().stream()
                    .map(stream -> client.updateStream(
                            Samples.ACCOUNT, of(stream.config().name(), 140))));
            assertThat(reserved(node)).containsExactlyInAnyOrder(100L, 100L, 140L);
        }
    }

    @Test
    void streamsThatAreCreatedOrEnlargedAtOnceReserveNoMoreThanTheirAccountHas(@TempDir Path directory)
            throws Exception {
        try (SingleNode node = new SingleNode(directory, new MemoryStore(), 1)) {
            node.joinedCluster().get(1, TimeUnit.MINUTES);
            node.meta()
                    .setAccountBudgets((account, present, config) -> present.filter(
                                                    other -> !other.name().equals(config.name()))
                                            .mapToLong(other -> other.limits().maxBytes())
                                            .sum()
                                    + config.limits().maxBytes()
                            <= 350);
            MetaClient client = node.meta().client();

            awaitAll(IntStream.range(0, 10).mapToObj(i -> client.createStream(Samples.ACCOUNT, of("S" + i, 100), -1)));
            assertThat(reserved(node)).containsExactly(100L, 100L, 100L);
            awaitAll(node.meta().image().streams().values().stream()
                    .map(stream -> client.updateStream(
                            Samples.ACCOUNT, of(stream.config().name(), 140))));

            assertThat(reserved(node)).containsExactlyInAnyOrder(100L, 100L, 140L);
            assertThat(client.createStream("OTHER", of("S", 350), -1).get(1, TimeUnit.MINUTES))
                    .isInstanceOf(MetaReply.Put.class);
        }
    }

    private static StreamConfig of(String name, long maxBytes) {
        return Samples.limited(Samples.stream(name, name), StreamConfig.Storage.FILE, maxBytes);
    }

    private static void awaitAll(Stream<CompletableFuture<MetaReply>> replies) throws Exception {
        CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new)).get(1, TimeUnit.MINUTES);
    }

    private static List<Long> reserved(SingleNode node) {
        return node.meta().image().streams().values().stream()
                .map(stream -> stream.config().limits().maxBytes())
                .toList();
    }

    private static MetaReply create(SingleNode node, String name) throws Exception {
        return node.meta()
                .client()
                .createStream(Samples.ACCOUNT, Samples.stream(name, name), -1)
                .get(1, TimeUnit.MINUTES);
    }
}
