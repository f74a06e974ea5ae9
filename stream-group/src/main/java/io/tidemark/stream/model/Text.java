package io.tidemark.stream.model;

import org.jspecify.annotations.Nullable;

/**
 * String operations for apply, whose results must not depend on the JVM's Unicode version. They behave like the Java 17
 * methods of the same names, which older builds use to apply the same entries.
 */
public final class Text {
    private static final String WHITESPACE = " \t\n\u000b\f\r\u001c\u001d\u001e\u001f\u1680\u2000\u2001\u2002\u2003"
            + "\u2004\u2005\u2006\u2008\u2009\u200a\u2028\u2029\u205f\u3000";

    /** The digit zero of each script; one to nine follow it. */
    private static final String ZEROS = "0\u0660\u06f0\u07c0\u0966\u09e6\u0a66\u0ae6\u0b66\u0be6\u0c66\u0ce6\u0d66"
            + "\u0de6\u0e50\u0ed0\u0f20\u1040\u1090\u17e0\u1810\u1946\u19d0\u1a80\u1a90\u1b50\u1bb0\u1c40\u1c50"
            + "\ua620\ua8d0\ua900\ua9d0\ua9f0\uaa50\uabf0\uff10";

    private static final char KELVIN = '\u212a';
    private static final char LONG_S = '\u017f';

    private Text() {}

    public static String strip(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && WHITESPACE.indexOf(text.charAt(from)) >= 0) {
            from++;
        }
        while (from < to && WHITESPACE.indexOf(text.charAt(to - 1)) >= 0) {
            to--;
        }
        return text.substring(from, to);
    }

    /** For comparisons with ASCII keywords: only letters whose lower case is ASCII are converted. */
    public static String toLowerCase(String text) {
        char[] chars = text.toCharArray();
        for (int i = 0; i < chars.length; i++) {
            char c = chars[i];
            chars[i] = c >= 'A' && c <= 'Z' ? (char) (c - 'A' + 'a') : c == KELVIN ? 'k' : c;
        }
        return String.valueOf(chars);
    }

    /** @param keyword lower-case ASCII that does not contain the letter i */
    public static boolean equalsIgnoreCase(@Nullable String text, String keyword) {
        return text != null && toLowerCase(text).replace(LONG_S, 's').equals(keyword);
    }

    /** Throws {@link NumberFormatException}. */
    public static int parseInt(String text) {
        return Integer.parseInt(asciiDigits(text));
    }

    /** Throws {@link NumberFormatException}. */
    public static long parseLong(String text) {
        return Long.parseLong(asciiDigits(text));
    }

    /** Throws {@link NumberFormatException}. */
    public static long parseUnsignedLong(String text) {
        return Long.parseUnsignedLong(asciiDigits(text));
    }

    private static String asciiDigits(String text) {
        char[] chars = text.toCharArray();
        for (int i = 0; i < chars.length; i++) {
            chars[i] = chars[i] < 0x80 ? chars[i] : asciiDigit(chars[i]);
        }
        return String.valueOf(chars);
    }

    private static char asciiDigit(char c) {
        for (int i = 0; i < ZEROS.length(); i++) {
            int value = c - ZEROS.charAt(i);
            if (value >= 0 && value <= 9) {
                return (char) ('0' + value);
            }
        }
        throw new NumberFormatException("not a digit: " + c);
    }
}
