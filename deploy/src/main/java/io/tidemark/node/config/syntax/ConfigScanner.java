package io.tidemark.node.config.syntax;

import io.tidemark.node.config.syntax.ConfigValue.Place;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Scans configuration text for keys, bare and quoted strings, block strings and separators. Tracks its position for
 * error messages.
 */
final class ConfigScanner {
    /** A comment may follow a negative number or an IP address without a blank. */
    private static final Pattern BEFORE_COMMENT = Pattern.compile("(-[0-9]+|[0-9]+(\\.[0-9]+){3}(:-?[0-9]+)?)(?=#|//)");

    private final String file;
    private final String text;
    private int at;
    private int line = 1;
    private int lineStart;

    /** {@code file} is the name used in error messages. */
    ConfigScanner(String file, String text) {
        this.file = file;
        this.text = text;
    }

    boolean isAtEnd() {
        return at >= text.length();
    }

    String text() {
        return text;
    }

    int line() {
        return line;
    }

    /** Skips the next character. */
    void skip() {
        at++;
    }

    /** True if only white space remains. */
    boolean isRestBlank() {
        return text.substring(at).isBlank();
    }

    /** An unquoted key, up to white space, {@code =} or {@code :}. */
    String bareKey() {
        int start = at;
        while (at < text.length() && !isBlank(peek()) && peek() != '=' && peek() != ':') {
            at++;
        }
        return text.substring(start, at);
    }

    /** An unquoted value, up to white space or a value terminator. */
    String bareWord(boolean inArray) {
        Matcher ended = BEFORE_COMMENT.matcher(text).region(at, text.length());
        if (ended.lookingAt()) {
            at = ended.end();
            return ended.group();
        }
        int start = at;
        while (at < text.length()) {
            char c = peek();
            if (isBlank(c) || c == ',' || c == ';' || (inArray ? c == ']' : c == '}')) {
                break;
            }
            at++;
        }
        return text.substring(start, at);
    }

    /** The contents of the quoted string that starts here. */
    String quotedText() {
        char quote = peek();
        at++;
        StringBuilder value = new StringBuilder();
        while (at < text.length() && peek() != quote) {
            char c = text.charAt(at++);
            if (c == '\n') {
                newLine();
            }
            value.append(c == '\\' && quote == '"' ? escape() : c);
        }
        if (at >= text.length()) {
            throw parseError("Unexpected EOF.");
        }
        at++;
        return value.toString();
    }

    private char escape() {
        char c = at < text.length() ? text.charAt(at++) : '\0';
        return switch (c) {
            case 't' -> '\t';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case '"' -> '"';
            case '\\' -> '\\';
            case 'x' -> {
                if (at + 2 > text.length()) {
                    throw parseError("Expected two hexadecimal digits after '\\x'");
                }
                try {
                    char value = (char) Integer.parseInt(text, at, at + 2, 16);
                    at += 2;
                    yield value;
                } catch (NumberFormatException bad) {
                    throw parseError("Expected two hexadecimal digits after '\\x'");
                }
            }
            default ->
                throw parseError("Invalid escape character '" + c
                        + "'. Only the following escape characters are allowed: \\xXX, \\t, \\n, \\r, \\\", \\\\.");
        };
    }

    /** A block string: the lines between the opening parenthesis here and a line with only the closing one. */
    String block() {
        int start = text.indexOf('\n', at);
        int end = start;
        while (end >= 0) {
            int next = text.indexOf('\n', end + 1);
            String candidate = text.substring(end + 1, next < 0 ? text.length() : next);
            if (candidate.strip().equals(")")) {
                for (int i = at; i <= end; i++) {
                    if (text.charAt(i) == '\n') {
                        line++;
                        lineStart = i + 1;
                    }
                }
                at = end + 1 + candidate.indexOf(')') + 1;
                return text.substring(start + 1, Math.max(start + 1, end + 1));
            }
            end = next;
        }
        throw parseError("Unexpected EOF processing block.");
    }

    void skipBetween() {
        while (true) {
            skipSpaceAndComments();
            if (peek() == ',' || peek() == ';') {
                at++;
            } else {
                return;
            }
        }
    }

    void skipSpaceAndComments() {
        while (at < text.length()) {
            char c = peek();
            if (c == '\n') {
                at++;
                newLine();
            } else if (isBlank(c)) {
                at++;
            } else if (!skipComment()) {
                return;
            }
        }
    }

    boolean skipComment() {
        if (peek() == '#' || text.startsWith("//", at)) {
            while (at < text.length() && peek() != '\n') {
                at++;
            }
            return true;
        }
        return false;
    }

    /** Includes no-break spaces, which occur in text copied from web pages. */
    private static boolean isBlank(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c);
    }

    boolean skipBlanks() {
        int start = at;
        while (at < text.length() && peek() != '\n' && isBlank(peek())) {
            at++;
        }
        return at > start;
    }

    private void newLine() {
        line++;
        lineStart = at;
    }

    char peek() {
        return at < text.length() ? text.charAt(at) : '\0';
    }

    Place place() {
        return new Place(file, line, at - lineStart + (line == 1 ? 0 : 1));
    }

    ConfigException parseError(String what) {
        return new ConfigException("Parse error on line " + line + ": '" + what + "'");
    }

    /** Returns the value; throws a parse error if it contains invalid UTF-8. */
    String checked(String value) {
        int foreign = ConfigText.foreignByte(value);
        if (foreign >= 0) {
            throw parseError(String.format("Byte 0x%02X of this value isn't UTF-8: save the file as UTF-8", foreign));
        }
        return value;
    }
}
