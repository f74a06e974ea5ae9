package io.tidemark.gateway.access.jwt;

import io.tidemark.gateway.access.RefusedException;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.stream.model.subject.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Expands the templates in the permissions of a scoped signing key: {@code {{name()}}} stands for the user's name,
 * {@code {{tag(team)}}} for each value of that tag.
 */
final class SubjectTemplate {
    /** Tag values multiply. A user whose JWT expands to more subjects than this is refused. */
    private static final int MAX_SUBJECTS = 4096;

    private static final Pattern FUNCTION = Pattern.compile("\\{\\{([^}]+)\\}\\}");
    private static final Pattern TAG =
            Pattern.compile("(account-)?tag\\((.*)\\)", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    private final Jwt user;
    private final JwtAccount account;

    SubjectTemplate(Jwt user, JwtAccount account) {
        this.user = user;
        this.account = account;
    }

    /** Expands an allow list. An entry with a tag that the user doesn't have allows nothing. */
    List<String> allowed(List<String> subjects) {
        List<String> filled = new ArrayList<>();
        for (String subject : subjects) {
            fill(subject).stream().filter(entry -> isUsable(subject, entry)).forEach(filled::add);
            check(filled.size());
        }
        return filled;
    }

    /**
     * Expands a deny list. Throws {@link RefusedException} if a tag is missing, since the entry would then deny
     * nothing.
     */
    List<String> denied(List<String> subjects) {
        List<String> filled = new ArrayList<>();
        for (String subject : subjects) {
            List<String> all = fill(subject);
            if (all.isEmpty() || !all.stream().allMatch(entry -> isUsable(subject, entry))) {
                throw new RefusedException("generated invalid subject \"" + subject + "\"");
            }
            filled.addAll(all);
            check(filled.size());
        }
        return filled;
    }

    /**
     * An entry without a template function may name a queue group. A space in a substituted value must not create one.
     */
    private static boolean isUsable(String template, String filled) {
        return filled.equals(template) || Subject.isValid(filled);
    }

    private List<String> fill(String subject) {
        List<String> filled = List.of("");
        Matcher functions = FUNCTION.matcher(subject);
        int from = 0;
        while (functions.find()) {
            filled = append(
                    filled,
                    subject.substring(from, functions.start()),
                    values(functions.group(1).strip()));
            from = functions.end();
        }
        return append(filled, subject.substring(from), List.of(""));
    }

    private static List<String> append(List<String> starts, String text, List<String> values) {
        check((long) starts.size() * values.size());
        List<String> longer = new ArrayList<>();
        for (String start : starts) {
            values.forEach(value -> longer.add(start + text + value));
        }
        return longer;
    }

    private static void check(long subjects) {
        if (subjects > MAX_SUBJECTS) {
            throw new RefusedException("template expansion exceeds limit: " + MAX_SUBJECTS);
        }
    }

    private List<String> values(String function) {
        return switch (function.toLowerCase(Locale.ROOT)) {
            case "name()" -> List.of(user.name());
            case "subject()" -> List.of(user.subject());
            case "account-name()" -> List.of(account.name());
            case "account-subject()" -> List.of(account.account().name());
            default -> tags(function);
        };
    }

    private List<String> tags(String function) {
        Matcher tag = TAG.matcher(function);
        if (!tag.matches()) {
            throw new RefusedException("template operation \"" + function + "\" is not defined");
        }
        JsonObject owner = Optional.ofNullable(tag.group(1)).isPresent() ? account.nats() : user.nats();
        String wanted = tag.group(2) + ":";
        return owner.texts("tags").stream()
                .filter(text -> text.regionMatches(true, 0, wanted, 0, wanted.length()))
                .map(text -> text.substring(wanted.length()))
                .toList();
    }
}
