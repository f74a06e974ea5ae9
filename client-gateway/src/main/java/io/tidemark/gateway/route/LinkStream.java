package io.tidemark.gateway.route;

import io.tidemark.storage.Bytes;

/** A bidirectional stream of frames between two mutually authenticated nodes. Owned by its event loop. */
interface LinkStream {
    /** Runs the task on the event loop. Any thread. */
    void execute(Runnable task);

    /** False while the other side is too slow; {@link Handler#writable} is called when that changes. Any thread. */
    boolean isWritable();

    /** Sends a whole frame. */
    void write(Bytes frame);

    /** Closes the connection; data in flight may be lost. Any thread. */
    void close();

    /** The remote IP address in the form used in host:port, so IPv6 is in brackets. Any thread. */
    String remoteHost();

    /** The handler of a stream's events. Called on the stream's event loop, in order. */
    interface Handler {
        void frame(Bytes frame);

        /** Part of the next frame has arrived; the rest may take a long time. Called only on dialled streams. */
        default void arriving() {}

        void writable();

        /** The stream has closed. This is the last event. */
        void closed(String cause);
    }
}
