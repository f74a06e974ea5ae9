package io.tidemark.bench.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Disk write counters. The kernel counts per disk, not per process, so they cover the whole machine. The per-process
 * counter ({@code write_bytes} in {@code /proc/PID/io}) is no substitute: it counts dirtied memory, up to a megabyte
 * per written byte if the page cache uses large folios.
 *
 * @param writtenBytes bytes sent to the disks, whether or not they have reached the media
 * @param flushes flushes of the disks' write caches: an fsync causes at most one, and concurrent fsyncs may share one
 */
public record DiskUse(long writtenBytes, long flushes) {
    private static final int NAME = 2;
    private static final int SECTORS_WRITTEN = 9;
    private static final int FLUSHES = 18;
    private static final int SECTOR_BYTES = 512;

    /** The counters since boot. */
    public static DiskUse now() throws IOException {
        return parse(
                Files.readAllLines(Path.of("/proc/diskstats")),
                name -> Files.exists(Path.of("/sys/block", name, "device")));
    }

    /**
     * Selects the lines of {@code /proc/diskstats} for whole disks, excluding partitions and devices stacked on them.
     */
    interface Disks {
        boolean contain(String name);
    }

    static DiskUse parse(List<String> lines, Disks disks) {
        long sectors = 0;
        long flushes = 0;
        for (String line : lines) {
            String[] fields = line.strip().split("\\s+");
            if (fields.length > FLUSHES && disks.contain(fields[NAME])) {
                sectors += Long.parseLong(fields[SECTORS_WRITTEN]);
                flushes += Long.parseLong(fields[FLUSHES]);
            }
        }
        return new DiskUse(sectors * SECTOR_BYTES, flushes);
    }

    /** Runs {@code sync}, so that all earlier writes of any process are counted, and reads the counters. */
    public static DiskUse afterSync() throws IOException {
        try {
            int code = new ProcessBuilder("sync").inheritIO().start().waitFor();
            if (code != 0) {
                throw new IOException("sync: exit " + code);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(interrupted);
        }
        return now();
    }
}
