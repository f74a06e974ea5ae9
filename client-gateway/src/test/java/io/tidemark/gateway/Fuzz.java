package io.tidemark.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Feeds a parser randomly mutated samples of valid input, reproducibly for a seed. The parser must accept or refuse
 * each input: the test fails if it throws, or allocates more memory than the bound.
 */
public final class Fuzz {
    /** Raise this for a longer run: {@code -Dfuzz.inputs=1000000}. */
    private static final int INPUTS = Integer.getInteger("fuzz.inputs", 1000);

    private static final int MAX_CHANGES = 6;
    private static final int LONGEST_REPEAT = 20_000;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final List<byte[]> PIECES = texts(
            "\r\n",
            "\n",
            " ",
            "\0",
            "\"",
            "{",
            "[",
            "}",
            "]",
            ":",
            ",",
            "-1",
            "0",
            "99999999999999999999",
            "1e999",
            "null",
            "\\u0000",
            "\u00e9",
            "\ud83d\ude00",
            ".",
            "*",
            ">",
            "..",
            "$JS.API.>",
            "+",
            "|",
            "@",
            "=",
            "/",
            "%");

    private final SplittableRandom random;
    private final List<byte[]> samples;

    private Fuzz(long seed, List<byte[]> samples) {
        this.random = new SplittableRandom(seed);
        this.samples = samples;
    }

    public static List<byte[]> texts(String... samples) {
        return Arrays.stream(samples)
                .map(sample -> sample.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    /** The parser may allocate {@code maxBytes} per input, plus 200 times the input's length. */
    public static void damage(long seed, List<byte[]> samples, long maxBytes, Consumer<byte[]> parser) {
        Fuzz fuzz = new Fuzz(seed, samples);
        for (int i = 0; i < INPUTS; i++) {
            byte[] input = fuzz.next();
            long most = maxBytes + 200L * input.length;
            try {
                // Classes loaded for the first input of a kind don't count as that input's memory.
                if (allocated(parser, input) > most) {
                    assertThat(allocated(parser, input))
                            .as("bytes for seed %d, input %d: %s", seed, i, shown(input))
                            .isLessThan(most);
                }
            } catch (RuntimeException | StackOverflowError escaped) {
                throw new AssertionError("seed " + seed + ", input " + i + ": " + shown(input), escaped);
            }
        }
    }

    private static long allocated(Consumer<byte[]> parser, byte[] input) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        parser.accept(input);
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }

    private static String shown(byte[] input) {
        byte[] start = Arrays.copyOf(input, Math.min(input.length, 500));
        return new String(start, StandardCharsets.ISO_8859_1) + " = "
                + HexFormat.of().formatHex(start);
    }

    private byte[] next() {
        byte[] input = sample();
        for (int i = 1 + random.nextInt(MAX_CHANGES); i > 0; i--) {
            input = changed(input);
        }
        return input;
    }

    private byte[] sample() {
        return samples.get(random.nextInt(samples.size()));
    }

    private byte[] changed(byte[] input) {
        int at = random.nextInt(input.length + 1);
        int to = at + random.nextInt(input.length - at + 1);
        return switch (random.nextInt(7)) {
            case 0 -> Arrays.copyOf(input, at);
            case 1 -> joined(input, 0, at, new byte[0], to);
            case 2 -> joined(input, 0, at, PIECES.get(random.nextInt(PIECES.size())), at);
            case 3 -> joined(input, 0, at, PIECES.get(random.nextInt(PIECES.size())), to);
            case 4 -> joined(input, 0, at, sample(), to);
            case 5 -> joined(input, 0, at, repeated(PIECES.get(random.nextInt(PIECES.size()))), at);
            default -> {
                byte[] flipped = input.clone();
                if (at < input.length) {
                    flipped[at] ^= (byte) (1 << random.nextInt(8));
                }
                yield flipped;
            }
        };
    }

    private byte[] repeated(byte[] piece) {
        byte[] all = new byte[piece.length * (1 + random.nextInt(LONGEST_REPEAT / piece.length))];
        for (int i = 0; i < all.length; i++) {
            all[i] = piece[i % piece.length];
        }
        return all;
    }

    private static byte[] joined(byte[] input, int from, int at, byte[] piece, int rest) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(input, from, at - from);
        out.writeBytes(piece);
        out.write(input, rest, input.length - rest);
        return out.toByteArray();
    }
}
