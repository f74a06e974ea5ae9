package io.tidemark.gateway.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the limits on config contents that docs/limits.md describes. */
final class RequestLimitsTest {
    private final ApiFixture api = ApiFixture.standalone();

    static Stream<Arguments> streams() {
        return Stream.of(
                limit("bytes in a subject", 4096, count -> "\"subjects\":[\"" + "a".repeat(count) + "\"]"),
                limit("tokens in a subject", 256, count -> "\"subjects\":[\"a" + ".a".repeat(count - 1) + "\"]"),
                limit("many subjects", 10_000, count -> "\"subjects\":" + list(count, "\"a.%d\"")),
                limit("tokens in all", 1000, count -> "\"subjects\":" + list(count, "\"a%d" + ".a".repeat(99) + "\"")),
                limit("with * before", 1000, count -> "\"subjects\":" + list(count, "\"a.*.%d\"")),
                limit("sources", 4096, count -> "\"sources\":" + list(count, "{\"name\":\"O%d\"}")),
                limit("first_seq", 0, count -> "\"first_seq\":" + ((1L << 62) + count)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource
    void streams(String named, int most, IntFunction<String> field) {
        assertThat(api.ask("STREAM.CREATE.S", "{\"name\":\"S\"," + field.apply(most + 1) + "}"))
                .contains(named, "maximum allowed is");
        assertThat(api.ask("STREAM.CREATE.S", "{\"name\":\"S\"," + field.apply(most) + "}"))
                .doesNotContain("\"error\"");
    }

    static Stream<Arguments> consumers() {
        return Stream.of(
                limit("filter subjects", 10_000, count -> "\"filter_subjects\":" + list(count, "\"a.%d\"")),
                limit("tokens in a subject", 256, count -> "\"deliver_subject\":\"d" + ".d".repeat(count - 1) + "\""),
                limit("backoff", 1000, count -> "\"ack_policy\":\"explicit\",\"backoff\":" + list(count, "1%d")),
                limit(
                        "opt_start_seq",
                        0,
                        count -> "\"deliver_policy\":\"by_start_sequence\",\"opt_start_seq\":" + ((1L << 62) + count)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource
    void consumers(String named, int most, IntFunction<String> field) {
        api.ask("STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"a.>\"]}");
        String request = "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"C\",%s}}";

        assertThat(api.ask("CONSUMER.CREATE.S.C", request.formatted(field.apply(most + 1))))
                .contains(named, "maximum allowed is");
        assertThat(api.ask("CONSUMER.CREATE.S.C", request.formatted(field.apply(most))))
                .doesNotContain("maximum allowed is");
    }

    @Test
    void aPurgeLeavesRoomForMoreSequences() {
        api.ask("STREAM.CREATE.S", "{\"name\":\"S\"}");

        assertThat(api.ask("STREAM.PURGE.S", "{\"seq\":" + Long.MAX_VALUE + "}"))
                .contains("seq is too large");
    }

    private static Arguments limit(String named, int most, IntFunction<String> field) {
        return Arguments.of(named, most, field);
    }

    private static String list(int count, String format) {
        return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining(",", "[", "]"));
    }
}
