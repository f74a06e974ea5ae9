package io.tidemark.gateway.route;

import io.tidemark.storage.Bytes;

/** One stream to or from another node, after both have proved that they belong together. Owned by its event loop. */
interface LinkStream {
    /** Runs the task on the event loop. Any thread. */
    void execute(Runnable task);

    /** False while the other side is too slow; then {@link End#writable} follows. Any thread. */
    boolean isWritable();

    /** Sends a whole frame. */
    void write(Bytes frame);

    /** Ends the connection; what is still on its way on it may be lost. Any thread. */
    void close();

    /** The address that the other node is seen at, as it stands in front of a port. Any thread. */
    String remoteHost();

    /** What a line tells its user. Called on its event loop, in order. */
    interface End {
        void frame(Bytes frame);

        /** Some bytes of the next frame have come: all of it may take long. Only a line that was dialled says so. */
        default void arriving() {}

        void writable();

        /** Nothing else follows. */
        void closed(String cause);
    }
}
