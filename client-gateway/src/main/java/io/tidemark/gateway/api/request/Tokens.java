package io.tidemark.gateway.api.request;

import java.util.ArrayList;
import java.util.List;

/** Splits a subject into its tokens. */
public final class Tokens {
    private Tokens() {}

    public static List<String> of(String subject) {
        List<String> tokens = new ArrayList<>(12);
        int start = 0;
        for (int dot = subject.indexOf('.'); dot >= 0; dot = subject.indexOf('.', start)) {
            tokens.add(subject.substring(start, dot));
            start = dot + 1;
        }
        tokens.add(subject.substring(start));
        return tokens;
    }
}
