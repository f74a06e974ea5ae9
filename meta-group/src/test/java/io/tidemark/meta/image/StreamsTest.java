package io.tidemark.meta.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.meta.Samples;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.raft.GroupId;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the indexes with a plain map. */
class StreamsTest {
    private static final List<String> ACCOUNTS = List.of("A", "B");

    private final Map<Integer, StreamAssignment> naive = new TreeMap<>();
    private Streams streams = Streams.NONE;

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void eachIndexMatchesAPlainMap(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int step = 0; step < 500; step++) {
            Streams before = streams;
            Map<Integer, StreamAssignment> naiveBefore = Map.copyOf(naive);
            for (int changes = random.nextInt(3); changes >= 0; changes--) {
                change(random);
            }

            assertThat(streams).isEqualTo(naive);
            assertThat(streams.since(before)).containsAll(different(naiveBefore));
            assertThat(streams.since(before)).hasSizeLessThanOrEqualTo(3);
            assertThat(streams.since(Streams.NONE)).containsAll(naive.keySet());
            assertThat(streams.since(streams)).isEmpty();
            for (String account : ACCOUNTS) {
                Map<String, StreamAssignment> names = new TreeMap<>();
                naive.values().stream()
                        .filter(stream -> stream.account().equals(account))
                        .forEach(stream -> names.put(stream.config().name(), stream));
                assertThat(streams.of(account)).isEqualTo(names);
            }
            naive.values().forEach(stream -> {
                assertThat(streams.withId(stream.id())).isEqualTo(stream);
                assertThat(streams.in(stream.group())).contains(stream);
            });
            assertThat(streams.groups().stream().mapToInt(group -> group.size()).sum())
                    .isEqualTo(naive.size());
            assertThat(streams.unsettled())
                    .containsExactlyElementsOf(naive.values().stream()
                            .filter(stream -> stream.replicas().former() != null)
                            .toList());
        }
    }

    private void change(SplittableRandom random) {
        int number = 1 + random.nextInt(20);
        StreamAssignment present = naive.get(number);
        if (present != null && random.nextInt(3) == 0) {
            naive.remove(number);
            streams = streams.without(present);
            return;
        }
        GroupId group = Samples.group(random.nextInt(5));
        Replicas replicas = Replicas.bootstrap(List.of(Samples.peer("n1")), 1);
        StreamConfig config = Samples.stream("S" + number, "s." + number);
        StreamAssignment next = new StreamAssignment(
                new StreamId("id-" + number),
                number,
                group,
                random.nextBoolean() ? replicas : replicas.splitFrom(Samples.group(9), 2),
                ACCOUNTS.get(number % 2),
                config,
                0,
                random.nextInt(3),
                DesiredConsumers.NONE,
                List.of());
        naive.put(number, next);
        streams = streams.with(next);
    }

    private Set<Integer> different(Map<Integer, StreamAssignment> before) {
        Set<Integer> numbers = new TreeSet<>(before.keySet());
        numbers.addAll(naive.keySet());
        numbers.removeIf(
                number -> before.containsKey(number) && before.get(number).equals(naive.get(number)));
        return numbers;
    }
}
