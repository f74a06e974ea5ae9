package io.tidemark.gateway.subject.interest;

import io.tidemark.stream.model.subject.SubjectMapper;
import io.tidemark.stream.model.subject.SubjectTransform;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A way from one account's subjects into another's. It isn't announced to other nodes: a message crosses where it was
 * published.
 *
 * @param account where it leads
 * @param answers for how long the other account may answer; null where what crosses is no request
 */
public record SubjectImport(
        String account, SubjectMapper mapper, @Nullable Answers answers) implements Interest {
    /** How a request may be answered: once, or as often as one likes, within the time. */
    public record Answers(boolean several, Duration within) {}

    /**
     * From the subjects of the first pattern to those of the second, whose wildcards stand for the first one's, in order.
     * Throws {@link IllegalArgumentException} where they don't fit.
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
}
