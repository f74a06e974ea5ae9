package io.tidemark.stream.leader.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.state.table.ReadBlocks;
import org.junit.jupiter.api.Test;

final class BlockCacheTest {
    private static final int BLOCK_BYTES = 10_000;
    private final BlockCache cache = new BlockCache(10 * BLOCK_BYTES);

    @Test
    void allStreamsShareTheNodesLimit() {
        for (int i = 0; i < 1000; i++) {
            cache.hold(block());

            assertThat(cache.bytes()).isLessThanOrEqualTo(10 * BLOCK_BYTES);
        }
    }

    @Test
    void theLeastRecentlyUsedBlockIsEvictedFirst() {
        BlockCache.Held first = cache.hold(block());
        BlockCache.Held second = cache.hold(block());
        for (int i = 0; i < 8; i++) {
            cache.used(first);
            cache.hold(block());
        }

        assertThat(first.block()).isNotNull();
        assertThat(second.block()).isNull();
    }

    @Test
    void aSmallPartOfALargeArrayCountsAsTheArray() {
        byte[] array = new byte[5 * BLOCK_BYTES];
        Bytes small = block().bytes();
        System.arraycopy(small.array(), small.offset(), array, 0, small.size());

        cache.hold(MessageBlock.parse(Bytes.wrap(array, 0, small.size())));

        assertThat(cache.bytes()).isGreaterThanOrEqualTo(5 * BLOCK_BYTES);
    }

    @Test
    void aReleasedBlockFreesItsSpace() {
        BlockCache.Held held = cache.hold(block());

        cache.release(held);

        assertThat(cache.bytes()).isZero();
        assertThat(held.block()).isNull();
    }

    @Test
    void aBlockIsReadAgainOnlyAfterItWasRewrittenOrEvicted() {
        MessageBlock old = block();
        MessageBlock erased = block();

        assertThat(cache.find(version(1), () -> old)).isSameAs(old);
        assertThat(cache.find(version(1), BlockCacheTest::block)).isSameAs(old);
        assertThat(cache.find(version(2), () -> erased)).isSameAs(erased);
        for (int i = 3; i < 100; i++) {
            cache.find(version(i), BlockCacheTest::block);

            assertThat(cache.bytes()).isLessThanOrEqualTo(10 * BLOCK_BYTES);
        }
        assertThat(cache.find(version(1), () -> erased)).isSameAs(erased);
    }

    private static ReadBlocks.Version version(long index) {
        return new ReadBlocks.Version(1, 1, index, 1, 0);
    }

    private static MessageBlock block() {
        return new MessageBlock.Builder(BLOCK_BYTES)
                .add(Bytes.utf8("s"), Bytes.EMPTY, Bytes.wrap(new byte[BLOCK_BYTES - 100]))
                .build();
    }
}
