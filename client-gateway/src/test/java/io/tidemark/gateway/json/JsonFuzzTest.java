package io.tidemark.gateway.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.gateway.Fuzz;
import io.tidemark.gateway.json.api.AckPayloadJson;
import io.tidemark.gateway.json.api.BackupJson;
import io.tidemark.gateway.json.api.ClusterRequestJson;
import io.tidemark.gateway.json.api.ConsumerCreateRequestJson;
import io.tidemark.gateway.json.api.ConsumerPauseJson;
import io.tidemark.gateway.json.api.MessageDeleteRequestJson;
import io.tidemark.gateway.json.api.MessageSelectorJson;
import io.tidemark.gateway.json.api.PagedRequestJson;
import io.tidemark.gateway.json.api.PullRequestJson;
import io.tidemark.gateway.json.api.PurgeRequestJson;
import io.tidemark.gateway.json.api.RequestOptionsJson;
import io.tidemark.gateway.json.api.StreamConfigJson;
import io.tidemark.gateway.json.api.StreamInfoRequestJson;
import io.tidemark.gateway.json.protocol.ConnectJson;
import io.tidemark.gateway.json.protocol.LeafJson;
import io.tidemark.gateway.wire.ConnectOptions;
import io.tidemark.storage.Bytes;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Fuzzes API request bodies and handshake JSON. Each input is parsed or refused with an error value, never an
 * exception.
 */
@Timeout(120)
class JsonFuzzTest {
    private static final List<byte[]> BODIES = Fuzz.texts(
            "{\"name\":\"S\",\"subjects\":[\"a.>\"],\"retention\":\"limits\",\"max_age\":1000000000,\"num_replicas\":3,"
                    + "\"placement\":{\"cluster\":\"C\"},\"sources\":[{\"name\":\"T\",\"opt_start_seq\":5}]}",
            "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"D\",\"ack_policy\":\"explicit\",\"ack_wait\":30000000000,"
                    + "\"backoff\":[1,2],\"filter_subjects\":[\"a\",\"b\"],\"opt_start_time\":\"2020-01-01T00:00:00Z\"}}",
            "{\"batch\":10,\"expires\":1000000000,\"idle_heartbeat\":5000,\"no_wait\":true,\"group\":\"g\"}",
            "{\"seq\":1,\"batch\":5,\"up_to_seq\":9,\"multi_last\":[\"a.>\"],\"up_to_time\":\"2020-01-01T00:00:00.5+01:00\"}",
            "{\"filter\":\"a\",\"keep\":5,\"offset\":3,\"subject\":\"x\",\"deleted_details\":true}",
            "{\"user\":\"a\",\"pass\":\"b\",\"nkey\":\"U\",\"headers\":true,\"protocol\":1,\"leafnode_urls\":[]}",
            "+NAK {\"delay\":5}",
            "[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[");

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16BE", "UTF-16LE", "UTF-32BE", "UTF-32LE"})
    void aBodyInAnotherEncodingIsRefused(String encoding) {
        Bytes body = Bytes.wrap("{\"name\":\"S\"}".getBytes(Charset.forName(encoding)));

        assertThatThrownBy(() -> JsonTree.parse(body)).isInstanceOf(JsonProblem.class);
        assertThat(ConnectJson.read(body, ConnectOptions.DEFAULT)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void eachBodyIsReadOrRefused(long seed) {
        Fuzz.damage(seed, BODIES, 1_000_000, input -> {
            Bytes body = Bytes.wrap(input);
            ConnectJson.read(body, ConnectOptions.DEFAULT);
            LeafJson.read(body);
            LeafJson.credentials(body);
            RequestOptionsJson.read(body);
            StreamConfigJson.read(JsonBody.strict(body));
            StreamInfoRequestJson.read(JsonBody.strict(body));
            PurgeRequestJson.read(JsonBody.strict(body));
            PagedRequestJson.readStreams(JsonBody.strict(body));
            ConsumerCreateRequestJson.read(JsonBody.strict(body));
            ConsumerPauseJson.read(JsonBody.strict(body));
            PullRequestJson.read(body);
            AckPayloadJson.read(body);
            MessageSelectorJson.read(JsonBody.strict(body));
            MessageSelectorJson.readDirect(body);
            MessageDeleteRequestJson.read(JsonBody.strict(body));
            ClusterRequestJson.read(JsonBody.strict(body));
            BackupJson.readSnapshot(JsonBody.strict(body));
            BackupJson.readConsumer(body);
        });
    }
}
