package io.tidemark.stream.state.read;

import io.tidemark.stream.model.message.StoredMessage;
import org.jspecify.annotations.Nullable;

/** Iterates over messages in ascending order, starting before the first. Not thread-safe; must be closed. */
public interface MessageCursor extends AutoCloseable {
    boolean next();

    StoredMessage message();

    /** The upcoming messages that are already in memory; null if there are none. */
    default @Nullable BlockSlice following() {
        return null;
    }

    @Override
    void close();
}
