package io.tidemark.raft.ratis.snapshot;

import io.tidemark.raft.GroupId;
import io.tidemark.raft.Seed;
import io.tidemark.raft.ratis.log.AppliedPosition;
import io.tidemark.storage.StagedRange;
import io.tidemark.storage.Store;
import io.tidemark.storage.WriteBatch;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Installs a group's seed, its initial content, on one of the initial members. */
public final class SeedInstaller {
    private static final long SEED_SECONDS = 10;

    private SeedInstaller() {}

    /**
     * Must be called before the group's log is created: an initial member with a log but no seed would diverge from the
     * group.
     */
    public static void plant(Store store, GroupId id, Seed seed) throws IOException {
        if (store.find(id.toString())
                .filter(range -> AppliedPosition.read(range).index() >= 0)
                .isPresent()) {
            return; // The member has applied entries and has lost its log.
        }
        try (StagedRange range = store.stage(id.toString())) {
            seed.known().get(SEED_SECONDS, TimeUnit.SECONDS);
            long timeNanos = seed.fill(range);
            WriteBatch batch = range.batch();
            new AppliedPosition(-1, 0, timeNanos, 0).write(batch);
            range.write(batch);
            range.commit();
        } catch (TimeoutException | ExecutionException e) {
            throw new IOException("group " + id + " can't begin yet: what it begins with isn't known here", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("group " + id + " isn't started any more");
        }
    }
}
