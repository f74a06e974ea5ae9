package io.tidemark.stream.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Locale;
import org.junit.jupiter.api.Test;

final class TextTest {
    /** Builds of format 6 use the JDK's methods. If a newer JDK fails this test, {@link Text} must stay as it is. */
    @Test
    void everyCharacterIsTreatedAsByJava17() {
        for (int c = 0; c <= Character.MAX_VALUE; c++) {
            String text = String.valueOf((char) c);
            assertEquals(text.strip(), Text.strip(text), text);
            assertEquals(Character.digit((char) c, 10), digit(text), text);
            assertEquals(ascii(text.toLowerCase(Locale.ROOT)), ascii(Text.toLowerCase(text)), text);
            for (String letter : new String[] {"a", "l", "s", "u", "b"}) {
                assertEquals(text.equalsIgnoreCase(letter), Text.equalsIgnoreCase(text, letter), text);
            }
        }
    }

    private static String ascii(String text) {
        return text.length() == 1 && text.charAt(0) < 0x80 ? text : "";
    }

    private static int digit(String text) {
        try {
            return Text.parseInt(text);
        } catch (NumberFormatException noDigit) {
            return -1;
        }
    }
}
