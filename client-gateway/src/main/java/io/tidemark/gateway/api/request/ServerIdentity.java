package io.tidemark.gateway.api.request;

import io.tidemark.gateway.json.Json;
import io.tidemark.stream.model.ApiLevel;

/**
 * The identity of this server, as responses show it.
 *
 * @param id the public id that INFO shows
 * @param clusterName empty on a standalone server
 * @param domain the JetStream domain, empty for none
 */
public record ServerIdentity(String name, String id, String host, String clusterName, String domain) {
    private static final int FLAG_JETSTREAM = 1;

    public boolean isClustered() {
        return !clusterName.isEmpty();
    }

    /** True if the cluster that a request names is this server's, or if it names none. */
    public boolean isIn(String cluster) {
        return cluster.isEmpty() || cluster.equals(clusterName());
    }

    /**
     * Writes the fields that identify the server in system account responses.
     *
     * @param sequence the running number of this server's messages in that account
     */
    public void write(Json json, boolean hasJetStream, long sequence, long nowNanos) {
        json.text("name", name)
                .text("host", host)
                .text("id", id)
                .textIfAny("cluster", clusterName)
                .textIfAny("domain", domain)
                .text("ver", ApiLevel.SERVER_VERSION)
                .flag("jetstream", hasJetStream)
                .number("flags", hasJetStream ? FLAG_JETSTREAM : 0)
                .number("seq", sequence)
                .time("time", nowNanos);
    }
}
