package io.tidemark.stream.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfigRequest;
import io.tidemark.stream.model.config.StreamOriginRules;
import io.tidemark.stream.model.config.StreamOrigins;
import io.tidemark.stream.model.config.StreamSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests cycles of mirrors and sources; the rejected cases were compared with nats-server. */
final class StreamCycleTest {
    private final Map<String, StreamConfig> streams = new HashMap<>();

    @Test
    void aStreamMayNotGetItsOwnMessagesBack() {
        put("A");
        put("B", of("A", ""));
        put("C", of("B", ""));

        assertThat(isRefused("A", of("A", "a.x"))).isTrue();
        assertThat(isRefused("A", of("B", ""))).isTrue();
        assertThat(isRefused("A", of("B", "b"))).isTrue();
        assertThat(isRefused("A", of("C", ""))).isTrue();
        assertThat(isRefused("D", of("A", ""), of("B", ""), of("C", ""))).isFalse();
        assertThat(isRefused("D", of("missing", ""))).isFalse();
    }

    @Test
    void aFilterOnTheWayBackIsTrusted() {
        put("A");
        put("B", of("A", "a.x"));
        put("C", of("B", ""));

        assertThat(isRefused("A", of("B", ""))).isFalse();
        assertThat(isRefused("A", of("C", ""))).isFalse();
        put("A", of("B", "a.x"));
        assertThat(isRefused("D", of("B", ""))).isTrue();
    }

    @Test
    void mirrorsCountToo() {
        streams.put("X", config("X", new StreamOrigins(of("Y", ""), List.of())));

        StreamConfig back = config("Y", new StreamOrigins(of("X", ""), List.of()));

        assertThat(StreamOriginRules.refuseCycle(back, streams::get))
                .hasValueSatisfying(reason -> assertThat(reason.description()).isEqualTo("detected cycle"));
    }

    private void put(String name, StreamSource... sources) {
        streams.put(name, config(name, new StreamOrigins(null, List.of(sources))));
    }

    private boolean isRefused(String name, StreamSource... sources) {
        return StreamOriginRules.refuseCycle(config(name, new StreamOrigins(null, List.of(sources))), streams::get)
                .isPresent();
    }

    private static StreamSource of(String name, String filter) {
        return new StreamSource(name, 0, 0, filter, List.of());
    }

    private static StreamConfig config(String name, StreamOrigins origins) {
        StreamConfig empty = StreamConfigRequest.EMPTY;
        return new StreamConfig(
                        name,
                        "",
                        List.of(),
                        empty.retention(),
                        empty.storage(),
                        1,
                        false,
                        empty.limits(),
                        0,
                        0,
                        empty.compression(),
                        empty.permissions(),
                        empty.consumerLimits(),
                        Map.of())
                .withOrigins(origins);
    }
}
