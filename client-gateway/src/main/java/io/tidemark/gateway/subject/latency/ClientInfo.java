package io.tidemark.gateway.subject.latency;

import io.tidemark.gateway.json.Json;
import java.util.function.Consumer;

/**
 * A connection, as a service and its latency metrics see it.
 *
 * @param rttNanos the round-trip time; 0 if unknown
 * @param details writes the fields that identify the client, which another account sees only if the import shares them
 */
public record ClientInfo(String account, long rttNanos, Consumer<Json> details) {
    public ClientInfo withoutDetails() {
        return new ClientInfo(account, rttNanos, json -> {});
    }

    public void write(Json json) {
        details.accept(json.text("acc", account).numberIfAny("rtt", rttNanos));
    }
}
