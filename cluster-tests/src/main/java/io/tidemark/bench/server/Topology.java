package io.tidemark.bench.server;

/** How the nodes of a scenario are connected. */
public enum Topology {
    /** All nodes form one cluster. */
    ROUTES,
    /** The first node is the hub of the others. Each node is a JetStream domain, named like the node. */
    LEAF,
    /** Like {@link #LEAF}, through a {@link TcpProxy}. */
    PROXIED_LEAF
}
