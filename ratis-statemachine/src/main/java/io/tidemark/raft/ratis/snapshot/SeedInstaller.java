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

/** Gives a founder the content that its group begins with. */
public final class SeedInstaller {
    private static final long SEED_SECONDS = 10;

    private SeedInstaller() {}

    /** Comes before anything of the group's log is there: a founder that has one and lacks the seed would be another group. */
    public static void plant(Store store, GroupId id, Seed seed) throws IOException {
        if (store.find(id.toString())
                .filter(range -> AppliedPosition.read(range).index() >= 0)
                .isPresent()) {
            return; // It has applied entries, and lost its log.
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
