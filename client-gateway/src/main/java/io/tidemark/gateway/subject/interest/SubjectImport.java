package io.tidemark.gateway.subject.interest;

import io.tidemark.stream.model.subject.SubjectMapper;
import io.tidemark.stream.model.subject.SubjectTransform;
import java.time.Duration;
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
    /** The responses allowed for a request: one or any number, within a time limit. */
    public record Answers(boolean several, Duration within) {}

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
}
