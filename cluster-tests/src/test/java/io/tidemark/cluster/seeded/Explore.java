package io.tidemark.cluster.seeded;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/** The entry point of the script {@code cluster-tests/seeds}, which documents the options. */
public final class Explore {
    private static final Set<String> OPTIONS =
            Set.of("--minutes", "--seed", "--times", "--only", "--ignore", "--timeout");

    private Explore() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Map<String, String> options = new HashMap<>();
        for (int i = 0; i < arguments.length; i += 2) {
            if (!OPTIONS.contains(arguments[i]) || i + 1 == arguments.length) {
                System.err.println("unknown option, or one without a value: " + arguments[i]);
                System.exit(2);
            }
            options.put(arguments[i], arguments[i + 1]);
        }
        System.exit(explore(options) ? 0 : 1);
    }

    private static boolean explore(Map<String, String> options) throws IOException, InterruptedException {
        Run.Settings settings = new Run.Settings(
                names(Activity.class, options.getOrDefault("--only", "")),
                names(Invariant.class, options.getOrDefault("--ignore", "")),
                Duration.ofSeconds(number(
                        options, "--timeout", Run.Settings.DEFAULT.timeout().toSeconds())));
        Deadline end =
                Deadline.in(Duration.ofMinutes(number(options, "--minutes", 0)).toMillis());
        long seed = number(options, "--seed", ThreadLocalRandom.current().nextLong(1_000_000_000));
        long times = number(options, "--times", 1);
        int passed = 0;
        int failed = 0;
        do {
            for (int i = 0; i < times; i++) {
                Run.Result result = Run.of(seed, settings);
                System.out.println(result.summary());
                result.report().ifPresent(System.out::println);
                passed += result.report().isEmpty() ? 1 : 0;
                failed += result.report().isEmpty() ? 0 : 1;
            }
            seed++;
        } while (end.isAhead());
        System.out.println(passed + " passed, " + failed + " failed");
        return failed == 0;
    }

    private static long number(Map<String, String> options, String name, long otherwise) {
        return Long.parseLong(options.getOrDefault(name, Long.toString(otherwise)));
    }

    private static <E extends Enum<E>> Set<E> names(Class<E> type, String list) {
        return Arrays.stream(list.split(","))
                .filter(name -> !name.isEmpty())
                .map(name -> Enum.valueOf(type, name.toUpperCase(Locale.ROOT)))
                .collect(Collectors.toSet());
    }
}
