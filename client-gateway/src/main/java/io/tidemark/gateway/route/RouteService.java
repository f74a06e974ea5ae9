package io.tidemark.gateway.route;

import io.tidemark.storage.Bytes;
import java.util.concurrent.CompletableFuture;

/** Handles calls from other nodes. Called on a link's thread; must not block. */
public interface RouteService {
    CompletableFuture<Bytes> handle(Bytes request);

    /** The services, by their code on the wire. */
    enum Kind {
        STREAM(1),
        META(2),
        RANGE(3),
        /** A barrier: returns an empty response once everything sent before it has been processed. */
        BARRIER(4),
        /** Queries the storage that the node's replicas of an account's streams use. */
        HELD(5),
        /** Exchanges gossip about two nodes and their clients. */
        GOSSIP(6),
        /** Plans and runs the recovery from a lost majority. */
        RECOVERY(7);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        int code() {
            return code;
        }
    }
}
