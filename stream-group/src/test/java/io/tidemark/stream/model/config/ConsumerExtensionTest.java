package io.tidemark.stream.model.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.model.SampleConfigs;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConsumerExtensionTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', nullValues = "-", textBlock = """
        tidemark.dead-letters | DEAD    | -
        tidemark.order        | subject | -
        team                  | blue    | -
        tidemark.dead-letters | a.b     | tidemark.dead-letters: 'a.b' is no stream's name
        tidemark.dead-letters | ORDERS  | tidemark.dead-letters: a stream can't get its own dead letters
        tidemark.order        | key     | tidemark.order: 'key' is unknown: there is 'subject'
        tidemark.odrer        | subject | tidemark.odrer: unknown: there are tidemark.dead-letters and tidemark.order
        """)
    void aBadValueIsRefusedWithItsReason(String key, String value, String expected) {
        ConsumerConfig config = SampleConfigs.CONSUMER.withMetadata(Map.of(key, value));

        assertThat(ConsumerExtension.check(config, SampleConfigs.STREAM).map(refused -> refused.description()))
                .isEqualTo(java.util.Optional.ofNullable(expected).map(text -> "consumer metadata " + text));
    }
}
