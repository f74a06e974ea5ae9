package io.tidemark.node.monitor;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/** What this process takes of the machine. */
final class ProcessUsage {
    private static final Path STATUS = Path.of("/proc/self/status");

    private ProcessUsage() {}

    /** Resident memory; where the system doesn't tell, what the JVM has reserved for the heap. */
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

    /** The process' use of processors, in percent of one: 200 where two are busy. */
    static double cpuPercent() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean machine
                ? Math.max(0, Math.round(machine.getProcessCpuLoad() * machine.getAvailableProcessors() * 100))
                : 0;
    }
}
