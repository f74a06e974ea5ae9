package io.tidemark.cluster.seeded;

import io.tidemark.cluster.Trees;
import io.tidemark.cluster.seeded.Verdict.Violation;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.logging.log4j.LogManager;

/** Executes one seed's schedule on a new cluster. The directory of a failed run is kept. */
final class Run {
    /** A step that took this long wasn't part of a quick sequence, which comparing content would disturb. */
    private static final long LEISURE_NANOS = Duration.ofMillis(150).toNanos();

    /**
     * @param only the activities to use; if empty, each seed chooses
     * @param ignored invariants that don't stop a run, to show the consequences of their violation
     * @param timeout for each stage of a recovery
     */
    record Settings(Set<Activity> only, Set<Invariant> ignored, Duration timeout) {
        static final Settings DEFAULT = new Settings(Set.of(), Set.of(), Duration.ofSeconds(60));

        String asOptions() {
            return option("--only", only) + option("--ignore", ignored);
        }

        private static String option(String name, Set<? extends Enum<?>> values) {
            return values.isEmpty()
                    ? ""
                    : values.stream().map(Enum::name).sorted().collect(Collectors.joining(",", " " + name + " ", ""));
        }
    }

    /**
     * @param summary one line
     * @param report for a failed run: its steps, the violation, and how to reproduce it
     */
    record Result(String summary, Optional<String> report) {}

    private final long beganNanos = System.nanoTime();
    private final List<String> trace = new ArrayList<>();
    private final Schedule schedule;
    private final Verdict verdict;

    private Run(Schedule schedule, Verdict verdict) {
        this.schedule = schedule;
        this.verdict = verdict;
    }

    static Result of(long seed, Settings settings) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("tidemark-seed-" + seed + "-");
        Run run = new Run(Schedule.of(seed, settings.only()), new Verdict(settings.ignored()));
        int messages = run.execute(directory, settings.timeout());
        Optional<Violation> violation = run.verdict.violation();
        String summary = "seed %d: %s in %.0f s, %d messages, %s"
                .formatted(seed, violation.isEmpty() ? "ok" : "RED", run.seconds(), messages, run.schedule);
        if (violation.isEmpty()) {
            Trees.delete(directory);
        }
        return new Result(summary, violation.map(found -> """
                %s
                seed %d violates %s
                log, threads and stores: %s
                again: cluster-tests/seeds --seed %d --times 5%s""".formatted(
                String.join("\n", run.trace), seed, found.getMessage(), directory, seed, settings.asOptions())));
    }

    /** Returns the number of messages that were checked. */
    private int execute(Path directory, Duration timeout) throws IOException, InterruptedException {
        RunLog log = new RunLog(directory.resolve("run.log"));
        SeededCluster cluster =
                new SeededCluster(schedule.nodes(), schedule.latencyMillis(), directory, verdict, timeout);
        try {
            for (Step step : schedule.steps()) {
                take(step, cluster);
            }
            if (!cluster.hasSeenRaft()) {
                verdict.violated(Invariant.HARNESS_WORKS, "no leader, commit or configuration entry was seen");
            }
        } catch (Violation recorded) {
            Files.writeString(directory.resolve("threads.txt"), threads());
        } catch (IOException | RuntimeException e) {
            verdict.violated(Invariant.HARNESS_WORKS, "the last step failed", e);
        } finally {
            cluster.close();
            log.close();
        }
        return cluster.workload().messages();
    }

    private void take(Step step, SeededCluster cluster) throws IOException, InterruptedException {
        trace.add("%7.2f s  %s".formatted(seconds(), step.text()));
        LogManager.getLogger(Run.class).info("step: {}", step.text());
        long startNanos = System.nanoTime();
        step.action().run(cluster);
        if (System.nanoTime() - startNanos > LEISURE_NANOS) {
            cluster.compareNextGroup();
        }
        verdict.check();
    }

    private double seconds() {
        return (System.nanoTime() - beganNanos) / 1e9;
    }

    private static String threads() {
        StringBuilder text = new StringBuilder();
        for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false)) {
            text.append("%s %s on %s of %s\n"
                    .formatted(
                            thread.getThreadName(),
                            thread.getThreadState(),
                            thread.getLockName(),
                            thread.getLockOwnerName()));
            for (StackTraceElement frame : thread.getStackTrace()) {
                text.append("    ").append(frame).append('\n');
            }
        }
        return text.toString();
    }
}
