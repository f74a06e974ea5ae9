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
import io.tidemark.raft.ratis.RatisHost;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.DaemonThreads;
import io.tidemark.storage.rocks.NativeLibrary;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.ConfigCodec;
import io.tidemark.stream.model.ConsumerConfig;
import io.tidemark.stream.model.ConsumerConfigRequest;
import io.tidemark.stream.model.ConsumerConfigRules;
import io.tidemark.stream.model.ServerLimits;
import io.tidemark.stream.model.StreamConfig;
import io.tidemark.stream.model.StreamConfigRequest;
import io.tidemark.stream.model.StreamConfigRules;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/**
 * Does once, on a thread of its own, what the JVM takes long for only the first time, so that a start and the first requests
 * find it done. Its results are thrown away.
 */
final class HeadStart implements AutoCloseable {
    private final CompletableFuture<Boolean> isLogSet = new CompletableFuture<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final List<Throwable> failures = new ArrayList<>();

    HeadStart(boolean hasStore) {
        DaemonThreads.named("head-start")
                .newThread(() -> {
                    try {
                        run(hasStore);
                    } finally {
                        done.complete(null);
                    }
                })
                .start();
    }

    /** From here on, the thread may use what logs. */
    void logIsSet() {
        isLogSet.complete(true);
    }

    /** Waits for the thread: a process that ends while a native library is being loaded may crash, and leaves files behind. */
    @Override
    public void close() {
        isLogSet.complete(false);
        done.join();
    }

    /** In the order in which a node needs it. A logger that is made too early would set the log up in Log4j's own way. */
    @SuppressWarnings("ReturnValueIgnored")
    private void run(boolean hasStore) {
        ZoneId.systemDefault();
        SigningKey.ofServer();
        ExchangeKey.create();
        ManagementFactory.getOperatingSystemMXBean();
        if (hasStore) {
            NodeFacts.size(Long.MAX_VALUE);
            loadRocksDb();
            ManagementFactory.getRuntimeMXBean().getName();
            ManagementFactory.getGarbageCollectorMXBeans();
            Distribution.startClasses().ifPresent(this::link);
            if (!isLogSet.join()) {
                return;
            }
            RatisHost.prepareLogs();
        }
        ConnectJson.read(Bytes.utf8("{\"verbose\":false}"), ConnectOptions.DEFAULT);
        if (hasStore) {
            passConfigs();
        }
        for (Throwable failure : failures) {
            LoggerFactory.getLogger(HeadStart.class).debug("not done ahead: {}", failure.toString());
        }
    }

    /** What fails here fails again when the store is opened, and is reported there. */
    private void loadRocksDb() {
        try {
            NativeLibrary.load(Distribution.rocksOptions());
        } catch (RuntimeException | LinkageError failed) {
            failures.add(failed);
        }
    }

    /** Initializes none of the classes: two threads that do so in different orders can wait for each other for ever. */
    @SuppressWarnings("ReturnValueIgnored")
    private void link(Path classes) {
        List<String> names;
        try {
            names = Files.readAllLines(classes);
        } catch (IOException unreadable) {
            failures.add(unreadable);
            return;
        }
        for (String name : names) {
            try {
                // The JVM links a class whose fields are asked for.
                Class.forName(name, false, HeadStart.class.getClassLoader()).getFields();
            } catch (ClassNotFoundException | LinkageError ofAnotherJava) {
                failures.add(ofAnotherJava);
            }
        }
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
