package io.tidemark.gateway.api.request;

import io.tidemark.stream.model.config.StreamConfig;

/** How much more may be stored. Any thread. */
public interface FreeStorage {
    FreeStorage UNLIMITED = (account, stream) -> new Free(Long.MAX_VALUE, Long.MAX_VALUE);

    /** Within the account's limits, and within this node's; {@link Long#MAX_VALUE} for any number. */
    record Free(long accountBytes, long nodeBytes) {}

    /** For one replica of a stream with this config. */
    Free free(String account, StreamConfig stream);
}
