package io.tidemark.stream.model.subject;

/**
 * A subject that may contain wildcards: {@code *} matches one token, and a final {@code >} matches one or more.
 * Immutable.
 *
 * @param text tokens joined by dots
 */
public record Subject(String text) {
    /** Throws {@link IllegalArgumentException} unless {@link #isValid} accepts the text. */
    public static Subject parse(String text) {
        if (!isValid(text)) {
            throw new IllegalArgumentException("invalid subject: " + text);
        }
        return new Subject(text);
    }

    /** Whether all tokens are non-empty and free of whitespace, and {@code >} is only the last token. */
    public static boolean isValid(String text) {
        int start = 0;
        for (int i = 0; i <= text.length(); i++) {
            if (i == text.length() || text.charAt(i) == '.') {
                if (i == start) {
                    return false;
                }
                if (i - start == 1 && text.charAt(start) == '>' && i != text.length()) {
                    return false;
                }
                start = i + 1;
            } else if (isBlank(text.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    /** Valid, and without wildcards. */
    public static boolean isLiteral(String text) {
        return isValid(text) && !hasWildcard(text);
    }

    /** Whether any token is {@code *} or {@code >}. */
    public static boolean hasWildcard(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if ((c == '*' || c == '>')
                    && (i == 0 || text.charAt(i - 1) == '.')
                    && (i + 1 == text.length() || text.charAt(i + 1) == '.')) {
                return true;
            }
        }
        return false;
    }

    /** Whether this subject matches the literal subject. */
    public boolean matches(String literal) {
        int p = 0;
        int s = 0;
        while (true) {
            int pEnd = tokenEnd(text, p);
            int sEnd = tokenEnd(literal, s);
            if (sEnd == s) {
                return false;
            }
            if (pEnd - p == 1 && text.charAt(p) == '>') {
                return hasNoEmptyToken(literal, s);
            }
            boolean any = pEnd - p == 1 && text.charAt(p) == '*';
            if (!any && (pEnd - p != sEnd - s || !text.regionMatches(p, literal, s, pEnd - p))) {
                return false;
            }
            boolean pLast = pEnd == text.length();
            boolean sLast = sEnd == literal.length();
            if (pLast || sLast) {
                return pLast && sLast;
            }
            p = pEnd + 1;
            s = sEnd + 1;
        }
    }

    /** Whether some literal subject matches both. */
    public boolean overlaps(Subject other) {
        return compare(other, true);
    }

    /** Whether this subject matches every subject that {@code other} matches. */
    public boolean covers(Subject other) {
        return hasWildcard(text) ? compare(other, false) : text.equals(other.text);
    }

    /** @param isMutual whether the other subject's wildcards also match this subject's tokens */
    private boolean compare(Subject other, boolean isMutual) {
        int mine = 0;
        int theirs = 0;
        while (mine <= text.length() && theirs <= other.text.length()) {
            int mySize = tokenEnd(text, mine) - mine;
            int theirSize = tokenEnd(other.text, theirs) - theirs;
            char myWildcard = mySize == 1 ? text.charAt(mine) : ' ';
            char theirWildcard = theirSize == 1 ? other.text.charAt(theirs) : ' ';
            if (myWildcard == '>' || theirWildcard == '>') {
                return myWildcard == '>' || isMutual;
            }
            boolean isAny = myWildcard == '*' || (isMutual && theirWildcard == '*');
            if (!isAny && (mySize != theirSize || !text.regionMatches(mine, other.text, theirs, mySize))) {
                return false;
            }
            mine += mySize + 1;
            theirs += theirSize + 1;
        }
        return mine > text.length() && theirs > other.text.length();
    }

    private static int tokenEnd(String text, int from) {
        int end = text.indexOf('.', from);
        return end < 0 ? text.length() : end;
    }

    private static boolean hasNoEmptyToken(String literal, int from) {
        return literal.charAt(literal.length() - 1) != '.' && literal.indexOf("..", from) < 0;
    }

    private static boolean isBlank(char c) {
        return c == ' ' || c == '\t' || c == '\r' || c == '\n' || c == '\f';
    }
}
