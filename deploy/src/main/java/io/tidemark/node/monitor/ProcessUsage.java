package io.tidemark.node.monitor;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/** The memory and CPU usage of this process. */
final class ProcessUsage {
    private static final Path STATUS = Path.of("/proc/self/status");

    private ProcessUsage() {}

    /** Resident memory or, if the operating system doesn't report it, the JVM's current heap size. */
    static long memoryBytes() {
        try {
            return Files.readAllLines(STATUS).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024)
                    .findFirst()
                    .orElseGet(Runtime.getRuntime()::totalMemory);
        } catch (IOException notLinux) {
            return Runtime.getRuntime().totalMemory();
        }
    }

    /** CPU usage in percent of one core: 200 if two cores are busy. */
    static double cpuPercent() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean machine
                ? Math.max(0, Math.round(machine.getProcessCpuLoad() * machine.getAvailableProcessors() * 100))
                : 0;
    }
}
