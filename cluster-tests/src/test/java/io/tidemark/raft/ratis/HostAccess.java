package io.tidemark.raft.ratis;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.SnapshotTransport;
import io.tidemark.raft.ratis.disk.Disk;
import io.tidemark.storage.Store;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer.Division;

/** Exposes the package-private parts of {@link RatisHost} that tests of whole clusters need. */
public final class HostAccess {
    private HostAccess() {}

    /** Faults that a test injects in front of the real disk. */
    public interface DiskFaults {
        /** May block or throw. */
        void beforeSync(Path path) throws IOException;

        long freeBytes();
    }

    /** @param advertisedHost replaces the one in {@code config} */
    public static RatisHost open(
            RatisConfig config,
            String advertisedHost,
            Store store,
            LongSupplier wallClockNanos,
            Supplier<SnapshotTransport> transfer,
            DiskFaults faults) {
        RatisConfig advertised = new RatisConfig(
                config.directory(),
                config.self(),
                config.listenHost(),
                config.port(),
                advertisedHost,
                config.secret(),
                config.tls(),
                config.tables(),
                config.cluster());
        return RatisHost.open(advertised, store, wallClockNanos, transfer, new Disk() {
            @Override
            public void sync(Path path) throws IOException {
                faults.beforeSync(path);
                Disk.REAL.sync(path);
            }

            @Override
            public void beforeLogSync(Path log) throws IOException {
                faults.beforeSync(log);
            }

            @Override
            public long freeBytes(FileStore files) {
                return faults.freeBytes();
            }
        });
    }

    /** Empty until the division has a role: before that, it has no log. */
    public static Optional<Division> division(RatisHost host, GroupId group) {
        return Optional.ofNullable(host.calls().division(group))
                .filter(division -> division.getInfo().getCurrentRole() != null);
    }
}
