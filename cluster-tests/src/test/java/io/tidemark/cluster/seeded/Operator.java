package io.tidemark.cluster.seeded;

import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.recovery.proto.RecoveryProto.Report;
import io.tidemark.meta.recovery.proto.RecoveryProto.Request;
import io.tidemark.raft.ratis.RatisHost;
import io.tidemark.storage.View;
import io.tidemark.stream.state.StoredStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** Recovers a cluster as an operator would, and judges the plans. Used by the schedule's thread. */
final class Operator {
    private static final Logger LOG = LogManager.getLogger(Operator.class);

    /** Longer than a leader stays in office without its majority. */
    private static final int SETTLE_MILLIS = 1500;

    private final List<SeededNode> survivors;
    private final Verdict verdict;
    private final Duration timeout;

    /** The streams of which any report has said that messages may be missing. */
    private final Set<String> warned = new HashSet<>();

    Operator(List<SeededNode> survivors, Verdict verdict, Duration timeout) {
        this.survivors = survivors;
        this.verdict = verdict;
        this.timeout = timeout;
    }

    /** The last sequence of each stream that a survivor has applied. */
    Map<String, Long> held() {
        Map<String, Long> held = new HashMap<>();
        for (SeededNode node : survivors) {
            RatisHost host = node.host().orElseThrow();
            for (StreamAssignment stream : node.image().streams().values()) {
                host.find(stream.group())
                        .filter(group -> stream.replicas().isSound(host.self()))
                        .ifPresent(group -> {
                            try (View view = group.localView()) {
                                held.merge(
                                        stream.config().name(),
                                        new StoredStream(view, stream.number())
                                                .totals()
                                                .lastSequence(),
                                        Math::max);
                            }
                        });
            }
        }
        return held;
    }

    /** Returns the streams that may have lost messages according to the reports. */
    Set<String> recover(int interruptedAfterMillis) throws IOException, InterruptedException {
        Deadline deadline = Deadline.in(timeout.toMillis() * 2);
        Report plan = stablePlan(deadline);
        if (interruptedAfterMillis >= 0) {
            CompletableFuture<Report> attempt = survivors.get(0).recover(confirmation(plan));
            Deadline.in(interruptedAfterMillis).await();
            for (SeededNode node : survivors) {
                node.stop(false);
            }
            note(attempt.join());
            for (SeededNode node : survivors) {
                node.start();
            }
            plan = stablePlan(deadline);
        }
        while (plan.hasMeta() || plan.getStreamsCount() > 0 || plan.getLostCount() > 0) {
            note(survivors.get(survivors.size() - 1).recover(confirmation(plan)).join());
            plan = stablePlan(deadline);
        }
        return warned;
    }

    /** Repeats until all survivors are seen, and two plans in a row are the same. */
    private Report stablePlan(Deadline deadline) throws IOException, InterruptedException {
        Report last = Report.getDefaultInstance();
        while (deadline.isAhead()) {
            Report plan = survivors
                    .get(0)
                    .recover(Request.newBuilder().setAllowEmpty(true).build())
                    .join();
            if (plan.equals(last)
                    && plan.getError().isEmpty()
                    && survivors.stream().noneMatch(node -> plan.getLostList().contains(node.name()))) {
                note(plan);
                return plan;
            }
            last = plan;
            verdict.check();
            for (SeededNode node : survivors) {
                node.restartIfAsked();
            }
            Deadline.in(SETTLE_MILLIS).await();
        }
        verdict.violated(Invariant.RECOVERY_FINISHES, "the last plan was " + last);
        verdict.check();
        return last;
    }

    private static Request confirmation(Report plan) {
        return Request.newBuilder()
                .setConfirm(true)
                .setAllowEmpty(true)
                .addAllLost(plan.getLostList())
                .build();
    }

    private void note(Report report) {
        LOG.info("report: {}", report.toString().replaceAll("\\s+", " "));
        report.getStreamsList().stream()
                .filter(Report.Stream::getMayLackMessages)
                .forEach(stream -> warned.add(stream.getName()));
    }
}
