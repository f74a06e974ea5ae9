package io.tidemark.bench.client;

import io.tidemark.bench.check.Payload;
import java.io.IOException;
import java.util.stream.IntStream;

/** A key-value bucket of three replicas, as clients configure its stream. */
public final class Bucket {
    private static final int MAX_KEYS = 10_000;
    private static final int WINDOW = 256;
    private static final String CONFIG = "{\"name\":\"%s\",\"subjects\":[\"$KV.%s.>\"],\"storage\":\"file\","
            + "\"num_replicas\":3,\"max_msgs_per_subject\":1,\"discard\":\"new\",\"allow_rollup_hdrs\":true,"
            + "\"deny_delete\":true,\"allow_direct\":true}";

    private final String name;
    private final int puts;
    private final int keys;
    private final Target target;
    private final Payload payload;

    /** A bucket that will receive {@code puts} values and keeps the latest of each key. */
    public Bucket(String name, int puts, Payload payload) {
        this.name = name;
        this.puts = puts;
        this.payload = payload;
        keys = Math.min(puts, MAX_KEYS);
        target = new Target(
                stream(), puts, IntStream.range(0, keys).mapToObj(this::subject).toList());
    }

    public String stream() {
        return "KV_" + name;
    }

    public String subject(int key) {
        return "$KV." + name + ".k" + key;
    }

    public String allSubjects() {
        return "$KV." + name + ".>";
    }

    public int keys() {
        return keys;
    }

    public Payload payload() {
        return payload;
    }

    public Target target() {
        return target;
    }

    /** The number of the latest value of a key. */
    public int latest(int key) {
        return key + (puts - 1 - key) / keys * keys;
    }

    public void create(Run run) throws IOException {
        run.api().createStream(stream(), CONFIG.formatted(stream(), name));
        run.api().awaitTaken(subject(0));
    }

    /** Puts all values, key after key. */
    public Publisher putAll(Run run) throws IOException {
        return Publisher.toOne(run.connect(), target, payload, WINDOW, puts);
    }
}
