package io.tidemark.node.monitor;

import io.tidemark.gateway.json.Json;
import io.tidemark.node.monitor.Monitoring.Query;

/** Writes the response of a monitoring endpoint, which has the same fields over HTTP and in the system account. */
public interface MonitoringResponse {
    /** Throws {@link Monitoring.BadQueryException} if the query is invalid. */
    void write(Json json, Query query);
}
