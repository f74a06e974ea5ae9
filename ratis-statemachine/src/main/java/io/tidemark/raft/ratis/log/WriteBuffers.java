package io.tidemark.raft.ratis.log;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Checks that direct memory suffices for the write buffer that Ratis allocates for each group's log. Builds of format 6
 * needed almost none, and so allowed more groups.
 */
public final class WriteBuffers {
    /** Up to this size the check doesn't query the JVM, which would slow down startup. */
    private static final long ALWAYS_FITTING_BYTES = 48 << 20;

    private WriteBuffers() {}

    /**
     * Throws {@link IllegalStateException} if the groups in the directory would leave too little direct memory for
     * networking. Changes nothing, so that the previous build can still be started.
     */
    public static void checkFit(Path logs) {
        Path groups = logs.resolve("groups");
        if (Files.isDirectory(groups)) {
            checkFit(GroupFiles.ids(groups).size(), Runtime.getRuntime().maxMemory(), WriteBuffers::configuredBytes);
        }
    }

    /** @param configuredBytes the direct memory limit, or 0 if it defaults to the heap size; slow to query */
    static void checkFit(int groups, long heapBytes, LongSupplier configuredBytes) {
        long neededBytes = (long) groups * RatisSettings.ENTRY_BYTES_MAX * 4 / 3;
        if (neededBytes <= ALWAYS_FITTING_BYTES) {
            return;
        }
        long configured = configuredBytes.getAsLong();
        if (neededBytes > (configured > 0 ? configured : heapBytes)) {
            throw new IllegalStateException(
                    "this node's " + groups + " Raft groups need more direct memory than it has: start"
                            + " it with TIDEMARK_JAVA_OPTS=-XX:MaxDirectMemorySize="
                            + ((heapBytes + (long) groups * RatisSettings.ENTRY_BYTES_MAX) >> 20) + "m");
        }
    }

    private static long configuredBytes() {
        return Long.parseLong(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxDirectMemorySize")
                .getValue());
    }
}
