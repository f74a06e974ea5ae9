package io.tidemark.node;

import io.tidemark.gateway.access.ExchangeKey;
import io.tidemark.gateway.access.SigningKey;
import io.tidemark.gateway.json.ConnectJson;
import io.tidemark.gateway.json.ConsumerConfigJson;
import io.tidemark.gateway.json.ConsumerCreateRequestJson;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.gateway.json.StreamConfigJson;
import io.tidemark.gateway.wire.ConnectOptions;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.DaemonThreads;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.ConfigCodec;
import io.tidemark.stream.model.ConsumerConfig;
import io.tidemark.stream.model.ConsumerConfigRequest;
import io.tidemark.stream.model.ConsumerConfigRules;
import io.tidemark.stream.model.ServerLimits;
import io.tidemark.stream.model.StreamConfig;
import io.tidemark.stream.model.StreamConfigRequest;
import io.tidemark.stream.model.StreamConfigRules;
import java.lang.management.ManagementFactory;

/**
 * Does once, on a thread of its own, what the JVM takes long for only the first time, so that a start and the first requests
 * find it done. Its results are thrown away. Nothing of it may log: the log is being set up meanwhile.
 */
final class HeadStart {
    private HeadStart() {}

    static void begin(boolean hasStore) {
        DaemonThreads.named("head-start").newThread(() -> run(hasStore)).start();
    }

    /** In the order in which a node needs it. */
    private static void run(boolean hasStore) {
        SigningKey.ofServer();
        ExchangeKey.create();
        ManagementFactory.getOperatingSystemMXBean();
        if (hasStore) {
            NodeFacts.size(Long.MAX_VALUE);
            passConfigs();
        }
        ConnectJson.read(Bytes.utf8("{\"verbose\":false}"), ConnectOptions.DEFAULT);
    }

    /** A stream's and a consumer's config, from the request to the store and back to the answer. */
    private static void passConfigs() {
        StreamConfigRequest askedStream = accepted(StreamConfigJson.read(body("{\"name\":\"S\"}")));
        StreamConfig stream = accepted(StreamConfigRules.completeNew(askedStream, ServerLimits.NONE));
        StreamConfigRules.isSame(stream, ConfigCodec.decodeStream(ConfigCodec.encode(stream)));
        Json.object(json -> StreamConfigJson.write(json, stream));

        ConsumerConfigRequest asked = accepted(ConsumerCreateRequestJson.read(body("{\"config\":{}}")))
                .config();
        ConsumerConfig consumer = accepted(ConsumerConfigRules.complete(asked, stream, ServerLimits.NONE, "C"));
        ConsumerConfigRules.isSame(consumer, ConfigCodec.decodeConsumer(ConfigCodec.encode(consumer)));
        Json.object(json -> ConsumerConfigJson.write(json, consumer));
    }

    private static JsonBody body(String json) {
        return JsonBody.strict(Bytes.utf8(json));
    }

    private static <T> T accepted(Checked<T> checked) {
        if (checked instanceof Checked.Accepted<T> accepted) {
            return accepted.config();
        }
        throw new IllegalStateException("the plainest config isn't taken: " + checked);
    }
}
