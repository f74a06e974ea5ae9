package io.tidemark.gateway.access;

/** The kinds of connection to a node. The names are those of {@code allowed_connection_types}. */
public enum ConnectionType {
    STANDARD("Client", "nats"),
    WEBSOCKET("Client", "websocket"),
    LEAFNODE("Leafnode", ""),
    LEAFNODE_WS("Leafnode", "");

    private final String kind;
    private final String protocol;

    ConnectionType(String kind, String protocol) {
        this.kind = kind;
        this.protocol = protocol;
    }

    /** The connection kind, as monitoring names it. */
    public String kind() {
        return kind;
    }

    /** The client protocol; empty for a leaf node. */
    public String protocol() {
        return protocol;
    }

    public boolean isLeaf() {
        return this == LEAFNODE || this == LEAFNODE_WS;
    }
}
