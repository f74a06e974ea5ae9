package io.tidemark.meta;

import io.tidemark.stream.model.config.StreamConfig;
import java.util.stream.Stream;

/**
 * The accounts' limits on the storage that their streams reserve through {@code max_bytes}. The meta group doesn't
 * store these limits. Thread-safe.
 */
public interface AccountBudgets {
    AccountBudgets UNLIMITED = (account, present, config) -> true;

    /**
     * Whether the account has room for the stream in addition to the present ones, which may include the same stream
     * with another config.
     */
    boolean haveRoom(String account, Stream<StreamConfig> present, StreamConfig config);
}
