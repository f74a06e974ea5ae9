package io.tidemark.gateway.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DirectGetTest {
    private final ApiFixture api = ApiFixture.standalone();

    @BeforeEach
    void create() {
        api.ask("STREAM.CREATE.S", "{\"name\":\"S\",\"allow_direct\":true}");
    }

    @Test
    void aMirrorAnswersForAnOriginThatIsUnavailableOrDeleted() {
        api.ask("STREAM.CREATE.M", "{\"name\":\"M\",\"mirror\":{\"name\":\"S\"}}");
        api.streams.store("S", "S", "", "one");
        api.streams.store("M", "S", "", "one");
        assertThat(api.ask("DIRECT.GET.S.S", "")).contains("Nats-Stream: S");

        api.streams.loseLeader("S");
        assertThat(api.ask("DIRECT.GET.S.S", "")).contains("Nats-Stream: M");
        api.ask("STREAM.DELETE.S", "");
        assertThat(api.ask("DIRECT.GET.S.S", "")).contains("Nats-Stream: M");
    }

    @Test
    void aBatchIsCappedRegardlessOfTheRequestedSize() {
        String large = "x".repeat(1 << 20);
        for (int i = 0; i < 66; i++) {
            api.streams.store("S", "S", "", large);
        }

        api.send("$JS.API.DIRECT.GET.S", "", "{\"seq\":1,\"batch\":100,\"max_bytes\":2000000000}");

        assertThat(api.replies.takeReplies().get(64).headers().utf8()).contains("EOB", "Nats-Num-Pending: 2");
    }
}
