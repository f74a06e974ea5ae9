package io.tidemark.gateway.api;

import io.tidemark.gateway.api.request.Tokens;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The parsed reply subject of a delivered message, in its short or long form.
 *
 * <pre>
 *   $JS.ACK.stream.consumer.count.stream sequence.consumer sequence.time.pending
 *   $JS.ACK.domain or _.account hash.stream.consumer.count.stream sequence.consumer sequence.time.pending[.token…]
 * </pre>
 *
 * @param streamSequence -1 if the token isn't a number; such an ack is dropped
 * @param consumerSequence 0 if the token isn't a number
 * @param deliveredCount 0 if the token isn't a number
 */
record AckSubject(String stream, String consumer, int deliveredCount, long streamSequence, long consumerSequence) {
    static final String PREFIX = "$JS.ACK.";

    private static final int SHORT_TOKENS = 9;
    private static final int LONG_TOKENS = 11;
    private static final int MAX_DIGITS = 18;

    /** Returns empty if the subject has neither form, or names another domain or account. */
    static Optional<AckSubject> parse(String subject, String domain, String accountHash) {
        int[] dots = new int[SHORT_TOKENS];
        int count = 0;
        for (int dot = subject.indexOf('.'); dot >= 0 && count < SHORT_TOKENS; dot = subject.indexOf('.', dot + 1)) {
            dots[count++] = dot;
        }
        if (count == SHORT_TOKENS - 1) {
            String stream = subject.substring(dots[1] + 1, dots[2]);
            String consumer = subject.substring(dots[2] + 1, dots[3]);
            return Optional.of(shortForm(stream, consumer, subject, dots[3] + 1));
        }
        List<String> tokens = Tokens.of(subject);
        if (tokens.size() >= LONG_TOKENS && isOurs(tokens, domain, accountHash)) {
            return Optional.of(at(tokens, 4));
        }
        return Optional.empty();
    }

    /** True if the long form's domain and account hash (the third and fourth tokens) match the given ones. */
    static boolean isOurs(List<String> tokens, String domain, String accountHash) {
        return tokens.get(2).equals(domain.isEmpty() ? "_" : domain)
                && tokens.get(3).equals(accountHash);
    }

    /** Returns null unless the subject has the short form and names the same stream and consumer as {@code known}. */
    static @Nullable AckSubject ofSame(AckSubject known, String subject) {
        int consumerAt = PREFIX.length() + known.stream.length() + 1;
        int from = consumerAt + known.consumer.length() + 1;
        boolean isSame = subject.length() > from
                && subject.startsWith(known.stream, PREFIX.length())
                && subject.charAt(consumerAt - 1) == '.'
                && subject.startsWith(known.consumer, consumerAt)
                && subject.charAt(from - 1) == '.';
        int dots = 0;
        for (int dot = from - 1; isSame && dot >= 0 && dots < SHORT_TOKENS; dots++) {
            dot = subject.indexOf('.', dot + 1);
        }
        return dots == SHORT_TOKENS - 4 ? shortForm(known.stream, known.consumer, subject, from) : null;
    }

    /** Most acks have this form. */
    private static AckSubject shortForm(String stream, String consumer, String subject, int from) {
        int sequenceAt = subject.indexOf('.', from) + 1;
        int consumerSequenceAt = subject.indexOf('.', sequenceAt) + 1;
        int timeAt = subject.indexOf('.', consumerSequenceAt) + 1;
        return new AckSubject(
                stream,
                consumer,
                (int) Math.min(Integer.MAX_VALUE, Math.max(0, number(subject, from, sequenceAt - 1))),
                number(subject, sequenceAt, consumerSequenceAt - 1),
                Math.max(0, number(subject, consumerSequenceAt, timeAt - 1)));
    }

    private static AckSubject at(List<String> tokens, int from) {
        return new AckSubject(
                tokens.get(from),
                tokens.get(from + 1),
                (int) Math.min(Integer.MAX_VALUE, Math.max(0, number(tokens.get(from + 2)))),
                number(tokens.get(from + 3)),
                Math.max(0, number(tokens.get(from + 4))));
    }

    private static long number(String token) {
        return number(token, 0, token.length());
    }

    private static long number(String text, int from, int to) {
        if (from == to || to - from > MAX_DIGITS) {
            return -1;
        }
        long number = 0;
        for (int i = from; i < to; i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            number = number * 10 + digit;
        }
        return number;
    }
}
