package io.tidemark.gateway.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.storage.BytesWriter;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class WireTextTest {
    @Test
    void validTextIsUnchanged() {
        for (String text : new String[] {"", "orders.new", "café.日本.😀", "a\ufffdb"}) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            assertThat(WireText.read(bytes, 0, bytes.length)).isEqualTo(text);
        }
    }

    @Test
    void arbitraryBytesSurviveARoundTrip() {
        SplittableRandom random = new SplittableRandom(1);
        Set<String> texts = new HashSet<>();
        Set<String> inputs = new HashSet<>();
        byte[] likely = {
            'a', '.', (byte) 0xc3, (byte) 0xa9, (byte) 0xef, (byte) 0x9e, (byte) 0x9f, (byte) 0xbf, (byte) 0xf0
        };
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = new byte[random.nextInt(6)];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = random.nextBoolean() ? likely[random.nextInt(likely.length)] : (byte) random.nextInt();
            }
            String text = WireText.read(bytes, 0, bytes.length);
            BytesWriter out = new BytesWriter(8);
            WireText.write(out, text);

            assertThat(out.toBytes().toArray()).isEqualTo(bytes);
            texts.add(text);
            inputs.add(new String(bytes, StandardCharsets.ISO_8859_1));
        }
        assertThat(texts).hasSameSizeAs(inputs);
    }
}
