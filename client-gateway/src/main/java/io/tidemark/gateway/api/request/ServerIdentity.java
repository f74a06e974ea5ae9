package io.tidemark.gateway.api.request;

import io.tidemark.gateway.json.Json;
import io.tidemark.stream.model.ApiLevel;

/**
 * This server, as responses name it.
 *
 * @param id the public id that INFO shows
 * @param clusterName empty on a server without a cluster
 * @param domain the JetStream domain, empty for none
 */
public record ServerIdentity(String name, String id, String host, String clusterName, String domain) {
    private static final int FLAG_JETSTREAM = 1;

    public boolean isClustered() {
        return !clusterName.isEmpty();
    }

    /** Whether this server is in the cluster that a request names; true where it names none. */
    public boolean isIn(String cluster) {
        return cluster.isEmpty() || cluster.equals(clusterName());
    }

    /**
     * The fields by which answers in the system account name the server.
     *
     * @param sequence counts what this server says there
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
