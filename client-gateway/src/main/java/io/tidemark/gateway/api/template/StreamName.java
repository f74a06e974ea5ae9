package io.tidemark.gateway.api.template;

import io.tidemark.stream.model.AssetName;
import io.tidemark.stream.model.config.StreamTemplate;
import io.tidemark.stream.model.subject.Subject;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.function.Predicate;

/** Chooses the name of a stream that a template creates. */
final class StreamName {
    private StreamName() {}

    /**
     * The name of a subject's stream: the template's name and the tokens that its wildcards matched, joined by {@code
     * _}. If that is no valid name or is taken, a hash of the subject stands for the tokens.
     */
    static String of(StreamTemplate template, String subject, Predicate<String> isTaken) {
        String pattern = template.config().subjects().stream()
                .filter(each -> new Subject(each).matches(subject))
                .findFirst()
                .orElse(subject);
        String[] fixed = pattern.split("\\.", -1);
        String[] tokens = subject.split("\\.", -1);
        StringBuilder joined = new StringBuilder(template.name());
        for (int i = 0; i < tokens.length; i++) {
            if (!Subject.hasWildcard(pattern) || i >= fixed.length || Subject.hasWildcard(fixed[i])) {
                joined.append('_').append(tokens[i]);
            }
        }
        String plain = joined.toString();
        return StreamTemplate.isUsable(plain) && !AssetName.isTooLong(plain) && !isTaken.test(plain)
                ? plain
                : template.name() + "_"
                        + UUID.nameUUIDFromBytes(subject.getBytes(StandardCharsets.UTF_8))
                                .toString()
                                .replace("-", "");
    }
}
