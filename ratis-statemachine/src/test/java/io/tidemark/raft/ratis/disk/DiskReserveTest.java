package io.tidemark.raft.ratis.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskReserveTest {
    @Test
    void theReserveGrowsAndIsReleasedWhenTheStoreLacksSpace(@TempDir Path directory) throws IOException {
        AtomicLong free = new AtomicLong(Long.MAX_VALUE);
        DiskReserve reserve = new DiskReserve(directory, new Disk() {
            @Override
            public void sync(Path path) {}

            @Override
            public long freeBytes(FileStore files) {
                return free.get();
            }
        });
        Path file = directory.resolve("reserve");
        reserve.check(false);
        long first = Files.size(file);
        free.set(3 * first);
        reserve.check(false);
        assertThat(Files.size(file)).as("where growing would fill the disk").isEqualTo(first);
        free.set(Long.MAX_VALUE);
        reserve.check(false);
        free.set(first);
        reserve.check(false);
        assertThat(Files.size(file)).isGreaterThan(first);

        reserve.check(true);

        assertThat(file).doesNotExist();
        assertThat(reserve.isFull()).isTrue();
    }
}
