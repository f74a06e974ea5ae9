package io.tidemark.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class RoundsTest {
    @Test
    void coldIsTheFirstAndWarmTheMedianOfTheLastThird() {
        Rounds rounds = of(1, 2, 3, 4, 5, 6, 70, 9, 10);

        assertThat(rounds.cold()).isEqualTo(Map.of("msg/s", 1.0));
        assertThat(rounds.warm()).isEqualTo(Map.of("msg/s", 10.0));
    }

    @Test
    void ofTwoRoundsTheSecondIsWarm() {
        assertThat(of(1, 2).warm()).isEqualTo(Map.of("msg/s", 2.0));
    }

    private static Rounds of(double... rates) {
        Rounds rounds = new Rounds();
        DoubleStream.of(rates).forEach(rate -> rounds.add(Map.of("msg/s", rate)));
        return rounds;
    }
}
