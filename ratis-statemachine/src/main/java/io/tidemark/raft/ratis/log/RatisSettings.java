package io.tidemark.raft.ratis.log;

import io.tidemark.raft.ratis.transport.TransportType;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Log.Appender;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The Ratis properties that differ from its defaults. */
public final class RatisSettings {
    /** The largest entry that Ratis accepts. */
    public static final int ENTRY_BYTES_MAX = 2 << 20;

    public static final int SEGMENT_BYTES_MAX = 4 << 20;

    /** The number of entries at the end of a log that are never purged. */
    public static final int PRESERVED_ENTRIES = 16;

    static final long ELECTION_TIMEOUT_MIN_MILLIS = 400;
    public static final long ELECTION_TIMEOUT_MAX_MILLIS = 800;

    /** An idle log keeps its open segment on the heap. */
    private static final int SEGMENTS_PER_HEAP = 256;

    private RatisSettings() {}

    public static RaftProperties create() {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new TransportType());
        timing(properties);
        log(properties);
        limits(properties);
        return properties;
    }

    public static void storage(RaftProperties properties, Path directory) {
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File(directory.toString())));
    }

    private static void timing(RaftProperties properties) {
        Rpc.setTimeoutMin(properties, millis(ELECTION_TIMEOUT_MIN_MILLIS));
        Rpc.setTimeoutMax(properties, millis(ELECTION_TIMEOUT_MAX_MILLIS));
        Rpc.setFirstElectionTimeoutMin(properties, millis(150));
        Rpc.setFirstElectionTimeoutMax(properties, millis(1000));
        Rpc.setRequestTimeout(properties, millis(3000));
        Rpc.setSlownessTimeout(properties, millis(10_000));
        // A timer that fires this late indicates CPU starvation, not a dead leader. An election would only add load.
        RaftServerConfigKeys.setSleepDeviationThreshold(properties, millis(100));
        // Otherwise Ratis would close its server permanently after a long process pause.
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(1, TimeUnit.DAYS));
        RaftServerConfigKeys.Notification.setNoLeaderTimeout(properties, millis(5000));
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, millis(2000));
        RaftServerConfigKeys.setStagingCatchupGap(properties, 16);
        RaftServerConfigKeys.setStagingTimeout(properties, millis(30_000));
        // No request is ever retried with the same call id.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, millis(100));
    }

    private static void log(RaftProperties properties) {
        // Entries stay in memory until their segment is closed and no longer needed. If they outlived the young
        // generation, the garbage collector would copy all published data, and the heap would grow with the publish
        // rate.
        long segmentBytes = Runtime.getRuntime().maxMemory() / SEGMENTS_PER_HEAP;
        Log.setSegmentSizeMax(
                properties, SizeInBytes.valueOf(Math.max(512 << 10, Math.min(SEGMENT_BYTES_MAX, segmentBytes))));
        Log.setSegmentCacheNumMax(properties, 0);
        Log.setPreallocatedSize(properties, SizeInBytes.valueOf("256KB"));
        Log.setWriteBufferSize(properties, SizeInBytes.valueOf(ENTRY_BYTES_MAX + 8L));
        // Composing costs a thread hand-off per append. That pays off for many small appends in flight, not for a few
        // large ones.
        Log.setAppendEntriesComposeEnabled(properties, false);
        Log.setForceSyncNum(properties, 4096);
        Log.setQueueElementLimit(properties, 1024);
        Log.setQueueByteLimit(properties, SizeInBytes.valueOf("16MB"));
        Log.setUnsafeFlushEnabled(properties, false);
        Log.setAsyncFlushEnabled(properties, false);
        Log.setLogMetadataEnabled(properties, false);
        // Safe because LogVerifier has already decided which entries may be truncated.
        Log.setCorruptionPolicy(properties, Log.CorruptionPolicy.WARN_AND_RETURN);
        Log.setPurgeUptoSnapshotIndex(properties, true);
        Log.setPurgePreservationLogNum(properties, PRESERVED_ENTRIES);
        Log.setPurgeGap(properties, 1);
        Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(ENTRY_BYTES_MAX));
        Appender.setInstallSnapshotEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
    }

    private static void limits(RaftProperties properties) {
        RaftServerConfigKeys.Write.setElementLimit(properties, 1024);
        RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf("32MB"));
        RaftServerConfigKeys.ThreadPool.setProxyCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setProxySize(properties, 4);
    }

    private static TimeDuration millis(long value) {
        return TimeDuration.valueOf(value, TimeUnit.MILLISECONDS);
    }
}
