package io.tidemark.gateway.api.request;

import io.tidemark.stream.model.config.StreamConfig;

/** Reports how much storage is still available. Thread-safe. */
public interface FreeStorage {
    FreeStorage UNLIMITED = (account, stream) -> new Free(Long.MAX_VALUE, Long.MAX_VALUE);

    /** The free bytes under the account's limits and under this node's; {@link Long#MAX_VALUE} for unlimited. */
    record Free(long accountBytes, long nodeBytes) {}

    /** Returns the free storage for one replica of a stream with this config. */
    Free free(String account, StreamConfig stream);
}
