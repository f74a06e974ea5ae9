package io.tidemark.meta;

import io.tidemark.stream.model.config.StreamConfig;
import java.util.stream.Stream;

/** How much accounts may reserve by their streams' {@code max_bytes}, which the meta group doesn't store. Any thread. */
public interface AccountBudgets {
    AccountBudgets UNLIMITED = (account, present, config) -> true;

    /** Whether the account has room for the stream beside the present ones, which may hold it with another config. */
    boolean haveRoom(String account, Stream<StreamConfig> present, StreamConfig config);
}
