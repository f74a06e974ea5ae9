package io.tidemark.gateway.subject.interest;

import io.tidemark.gateway.subject.latency.LatencySettings;
import io.tidemark.stream.model.subject.SubjectMapper;
import io.tidemark.stream.model.subject.SubjectTransform;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * An import, which forwards messages from one account's subjects to another's. It isn't announced to other nodes: a
 * message crosses accounts on the node at which it was published.
 *
 * @param account the destination account
 * @param answers how the destination account may respond; null for a stream import
 */
public record SubjectImport(
        String account, SubjectMapper mapper, @Nullable Answers answers) implements Interest {
    /**
     * The responses allowed for a request: one or any number, within a time limit.
     *
     * @param latency how the exporting account measures them; null if it doesn't
     * @param sharesClient whether the exporting account learns the identity of the requesting client
     */
    public record Answers(
            boolean several, Duration within, @Nullable LatencySettings latency, boolean sharesClient) {
        public Answers(boolean several, Duration within) {
            this(several, within, null, false);
        }
    }

    /**
     * Maps subjects of the first pattern to the second, whose wildcards correspond to those of the first in order.
     * Throws {@link IllegalArgumentException} if the patterns are incompatible.
     */
    public static SubjectMapper mapper(String from, String to) {
        StringBuilder destination = new StringBuilder();
        int wildcard = 0;
        for (String token : to.split("\\.", -1)) {
            destination
                    .append(destination.length() == 0 ? "" : ".")
                    .append(token.equals("*") ? "$" + ++wildcard : token);
        }
        SubjectTransform transform = new SubjectTransform(from, destination.toString());
        String problem = SubjectMapper.problem(transform).orElse("");
        if (!problem.isEmpty()) {
            throw new IllegalArgumentException(problem);
        }
        return SubjectMapper.of(transform).orElseThrow();
    }

    /** The subjects that a local name stands for: each reference such as {@code $1} becomes a wildcard. */
    public static String pattern(String local) {
        return local.replaceAll("(?<=^|\\.)\\$\\d+(?=\\.|$)", "*");
    }

    /**
     * Maps requests from a service's local name, in which {@code $1} stands for the first wildcard of the exported
     * subject, to that subject. Throws {@link IllegalArgumentException} if the two are incompatible.
     */
    public static SubjectMapper reverseMapper(String exported, String local) {
        List<Integer> references = new ArrayList<>();
        int plain = 0;
        for (String token : local.split("\\.", -1)) {
            if (token.equals("*")) {
                references.add(++plain);
            } else if (token.matches("\\$[0-9]+")) {
                references.add(Integer.parseInt(token.substring(1)));
            }
        }
        StringJoiner destination = new StringJoiner(".");
        int wildcard = 0;
        for (String token : exported.split("\\.", -1)) {
            if (!token.equals("*")) {
                destination.add(token);
            } else if (references.contains(++wildcard)) {
                destination.add("$" + (references.indexOf(wildcard) + 1));
            } else {
                throw new IllegalArgumentException(local + " has nothing for wildcard " + wildcard + " of " + exported);
            }
        }
        return mapper(pattern(local), destination.toString());
    }
}
