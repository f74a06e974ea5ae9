package io.tidemark.node.monitor;

import io.tidemark.gateway.json.Json;
import io.tidemark.node.monitor.Monitoring.Query;

/** What a monitoring page shows: the same fields over HTTP and in the system account. */
public interface MonitoringResponse {
    /** Throws {@link Monitoring.BadQueryException} where the query can't be understood. */
    void write(Json json, Query query);
}
