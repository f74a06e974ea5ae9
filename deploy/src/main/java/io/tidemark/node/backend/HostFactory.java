package io.tidemark.node.backend;

import io.tidemark.raft.SnapshotTransport;
import io.tidemark.raft.ratis.RatisConfig;
import io.tidemark.raft.ratis.RatisHost;
import io.tidemark.storage.Store;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Opens a node's Raft host. Tests supply a factory that injects faults into the host's dependencies. */
public interface HostFactory {
    /** See {@link RatisHost#open}. */
    RatisHost open(RatisConfig config, Store store, LongSupplier wallClockNanos, Supplier<SnapshotTransport> transfer);
}
