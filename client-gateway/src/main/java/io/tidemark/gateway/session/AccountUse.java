package io.tidemark.gateway.session;

import java.util.concurrent.atomic.AtomicInteger;

/** What an account's connections to this node use together. Any thread. */
final class AccountUse {
    private final AtomicInteger connections = new AtomicInteger();

    void connections(int more) {
        connections.addAndGet(more);
    }

    int connections() {
        return connections.get();
    }
}
