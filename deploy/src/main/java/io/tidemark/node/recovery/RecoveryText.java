package io.tidemark.node.recovery;

import io.tidemark.meta.recovery.proto.RecoveryProto.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** A recovery's report as the operator reads it. */
record RecoveryText(Report report, boolean isConfirmed) {
    /** Whether every stream has a leader again. */
    boolean isComplete() {
        return report.getStreamsList().stream().allMatch(stream -> continues(stream) && !stream.getInProgress());
    }

    /** @param confirmation the command that carries the plan out */
    String of(String confirmation) {
        List<String> paragraphs = new ArrayList<>(List.of(nodes()));
        if (report.getStreamsCount() > 0) {
            paragraphs.add(streams());
        }
        List<String> damaged = copies(Report.Stream::getDamagedList);
        if (!damaged.isEmpty()) {
            paragraphs.add("WARNING: these damaged replicas may hold more messages, and the recovery DELETES them: "
                    + String.join(", ", damaged)
                    + (isConfirmed
                            ? ".\n"
                            : ".\nTo save their messages first, stop that node and run 'tidemark backup' on it.\n"));
        }
        List<String> unused = copies(Report.Stream::getUnusedCopiesList);
        if (!unused.isEmpty()) {
            paragraphs.add("These copies have later messages, but the metadata doesn't know them: "
                    + String.join(", ", unused) + ".\nThey stay on disk, where 'tidemark backup' can read them.\n");
        }
        if (report.getMeta().getMayLackChanges()
                && report.getStreamsList().stream().anyMatch(stream -> !stream.getMayLackMessages())) {
            paragraphs.add(
                    "'Nothing is missing' assumes that no running node was removed from the cluster or declared lost earlier.\n");
        }
        if (report.getUnknownStreamsCount() > 0) {
            paragraphs.add("The metadata lacks the creation of these streams: "
                    + String.join(", ", report.getUnknownStreamsList())
                    + ".\nTheir messages stay on disk, where 'tidemark backup' can read them.\n");
        }
        paragraphs.add(isConfirmed ? result() : nextStep(confirmation));
        return String.join("\n", paragraphs);
    }

    private List<String> copies(Function<Report.Stream, List<String>> nodes) {
        return report.getStreamsList().stream()
                .filter(stream -> !nodes.apply(stream).isEmpty())
                .map(stream -> stream.getName() + " on " + String.join(" and ", nodes.apply(stream)))
                .toList();
    }

    private String nodes() {
        String meta = !report.hasMeta()
                ? "has a majority"
                : "continues from " + report.getMeta().getSource() + "; "
                        + (report.getMeta().getMayLackChanges()
                                ? "recent changes to streams and consumers MAY BE MISSING"
                                : "nothing is missing");
        return names("Running nodes: ", report.getRunningList())
                + names("Lost nodes:    ", report.getLostList())
                + names("Unreachable:   ", report.getAbsentList())
                + "Metadata:      " + meta + "\n"
                + "Streams:       " + report.getStreamsCount() + " without a majority, " + report.getUnaffectedStreams()
                + " unaffected\n";
    }

    private static String names(String label, List<String> nodes) {
        return nodes.isEmpty() ? "" : label + String.join(", ", nodes) + "\n";
    }

    private String streams() {
        TextTable table =
                new TextTable("ACCOUNT", "STREAM", "FROM", "LAST SEQUENCE", "LAST MESSAGE", "ACKNOWLEDGED MESSAGES");
        for (Report.Stream stream : report.getStreamsList()) {
            boolean hasReplica = stream.getOutcome() == Report.Outcome.CONTINUES;
            table.add(
                    stream.getAccount(),
                    stream.getName(),
                    hasReplica ? stream.getSource() : "-",
                    hasReplica ? Long.toString(stream.getLastSequence()) : "-",
                    TextTable.time(stream.getLastTimeNanos()),
                    verdict(stream) + (stream.getInProgress() ? " (recovery in progress)" : ""));
        }
        return table.toString();
    }

    private static String verdict(Report.Stream stream) {
        return switch (stream.getOutcome()) {
            case CONTINUES -> stream.getMayLackMessages() ? "MAY BE MISSING" : "nothing is missing";
            case EMPTY -> "ALL MISSING: continues empty";
            case NO_REPLICA, BLOCKED, UNRECOGNIZED -> "stays down: " + stream.getReason();
        };
    }

    private String nextStep(String confirmation) {
        String hint =
                report.getStreamsList().stream().anyMatch(stream -> stream.getOutcome() == Report.Outcome.NO_REPLICA)
                        ? "With --empty, streams without a replica continue empty.\n"
                        : "";
        boolean isNeeded = report.hasMeta()
                || report.getStreamsList().stream().anyMatch(stream -> continues(stream) && !stream.getInProgress());
        if (!isNeeded) {
            return hint
                    + (report.getStreamsCount() == 0 ? "Nothing needs to be recovered.\n" : "Nothing was changed.\n");
        }
        return hint + "Nothing was changed. "
                + (report.getLostCount() > 0 ? "The lost nodes can never return with their data. " : "")
                + "To carry out this plan:\n\n    " + confirmation + "\n";
    }

    private String result() {
        long down = report.getStreamsList().stream()
                .filter(stream -> !continues(stream))
                .count();
        long waiting = report.getStreamsList().stream()
                .filter(Report.Stream::getInProgress)
                .count();
        return "Streams recovered: " + (report.getStreamsCount() - down - waiting) + "."
                + (down > 0 ? " Still down: " + down + "." : "")
                + (waiting > 0 ? " In progress: " + waiting + "; they finish by themselves." : "") + "\n";
    }

    private static boolean continues(Report.Stream stream) {
        return stream.getOutcome() == Report.Outcome.CONTINUES || stream.getOutcome() == Report.Outcome.EMPTY;
    }
}
