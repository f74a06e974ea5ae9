package io.tidemark.gateway.session.info;

/** Why a session was closed, with the text that monitoring shows. */
public enum CloseReason {
    CLIENT_CLOSED("Client Closed"),
    AUTHENTICATION_TIMEOUT("Authentication Timeout"),
    AUTHENTICATION_FAILURE("Authentication Failure"),
    SLOW_CONSUMER_PENDING("Slow Consumer (Pending Bytes)"),
    SLOW_CONSUMER_DEADLINE("Slow Consumer (Write Deadline)"),
    READ_ERROR("Read Error"),
    PARSE_ERROR("Parse Error"),
    STALE("Stale Connection"),
    PROTOCOL_VIOLATION("Protocol Violation"),
    BAD_PROTOCOL_VERSION("Bad Client Protocol Version"),
    TOO_MANY_CONNECTIONS("Maximum Connections Exceeded"),
    PAYLOAD_TOO_LARGE("Maximum Message Payload Exceeded"),
    CONTROL_LINE_TOO_LONG("Maximum Control Line Exceeded"),
    SERVER_SHUTDOWN("Server Shutdown"),
    NO_RESPONDERS_REQUIRES_HEADERS("No Responders Requires Headers"),
    MESSAGE_HEADER_VIOLATION("Message Header Violation"),
    KICKED("Kicked"),
    TOO_MANY_OF_ACCOUNT("Maximum Account Connections Exceeded"),
    TOO_MANY_SUBSCRIPTIONS("Maximum Subscriptions Exceeded"),
    TLS_HANDSHAKE("TLS Handshake Failure"),
    AUTHENTICATION_EXPIRED("Authentication Expired"),
    ACCOUNT_CHANGED("Client Closed"),
    PERMISSIONS_CHANGED("Permissions Changed"),
    WRONG_PORT("Incorrect Port"),
    CLUSTER_NAMES_IDENTICAL("Cluster Names Identical"),
    MINIMUM_VERSION("Minimum Version Required"),
    DUPLICATE_LEAF("Duplicate Remote LeafNode Connection");

    private final String text;

    CloseReason(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    public static CloseReason of(String text) {
        for (CloseReason reason : values()) {
            if (reason.text.equals(text)) {
                return reason;
            }
        }
        throw new IllegalArgumentException("not a close reason: " + text);
    }
}
