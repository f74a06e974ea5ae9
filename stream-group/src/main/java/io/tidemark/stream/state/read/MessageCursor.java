package io.tidemark.stream.state.read;

import io.tidemark.stream.model.message.StoredMessage;
import org.jspecify.annotations.Nullable;

/** A walk over messages, ascending. Starts before the first. One thread; close it. */
public interface MessageCursor extends AutoCloseable {
    boolean next();

    StoredMessage message();

    /** The messages that it goes to next, as far as they are at hand; null where none is. */
    default @Nullable BlockSlice following() {
        return null;
    }

    @Override
    void close();
}
