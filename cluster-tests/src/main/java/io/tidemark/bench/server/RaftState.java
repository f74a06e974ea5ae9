package io.tidemark.bench.server;

import java.io.IOException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A cluster's Raft progress according to its monitoring, summed over the groups of streams and consumers.
 *
 * @param entries the entries committed since the groups were created
 * @param terms the sum of all groups' terms; each election adds at least one
 */
public record RaftState(long entries, long terms) {
    private static final Pattern COMMITTED = Pattern.compile("\"committed\"\\s*:\\s*(\\d+)");
    private static final Pattern TERM = Pattern.compile("\"term\"\\s*:\\s*(\\d+)");
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** The state of the running nodes; zeros if there are no groups. */
    public static RaftState of(Cluster cluster) {
        RaftState furthest = new RaftState(0, 0);
        for (Node node : cluster.nodes()) {
            String page = page(node);
            furthest = new RaftState(
                    Math.max(furthest.entries, sum(COMMITTED, page)), Math.max(furthest.terms, sum(TERM, page)));
        }
        return furthest;
    }

    /** Empty if the node has no groups or doesn't answer. */
    private static String page(Node node) {
        try {
            return node.page("raftz?acc=$G", TIMEOUT);
        } catch (IOException noGroups) {
            return "";
        }
    }

    private static long sum(Pattern number, String page) {
        long sum = 0;
        Matcher matcher = number.matcher(page);
        while (matcher.find()) {
            sum += Long.parseLong(matcher.group(1));
        }
        return sum;
    }

    /** The difference from an earlier state. */
    public RaftState since(RaftState earlier) {
        return new RaftState(entries - earlier.entries, terms - earlier.terms);
    }
}
