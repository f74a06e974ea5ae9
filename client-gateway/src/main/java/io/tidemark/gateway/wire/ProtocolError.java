package io.tidemark.gateway.wire;

/** Protocol errors in a connection's input. All of them close the connection; some send -ERR first. */
public enum ProtocolError {
    UNKNOWN_OPERATION("Unknown Protocol Operation", "Parse Error"),
    /** An operation other than CONNECT while credentials are required. */
    AUTHORIZATION_VIOLATION("Authorization Violation", "Authentication Failure"),
    CONTROL_LINE_TOO_LONG("maximum control line exceeded", "Maximum Control Line Exceeded"),
    PAYLOAD_TOO_LARGE("Maximum Payload Violation", "Maximum Message Payload Exceeded"),
    /** A wrong number of arguments or an invalid size. */
    BAD_ARGUMENTS("", "Protocol Violation"),
    /** Headers from a client that didn't declare support for them. */
    HEADERS_NOT_SUPPORTED("", "Message Header Violation"),
    /** The client sent an error. */
    CLIENT_ERROR("", "Protocol Violation");

    private final String text;
    private final String reason;

    ProtocolError(String text, String reason) {
        this.text = text;
        this.reason = reason;
    }

    /** The text of {@code -ERR}; empty if the connection closes silently. */
    public String text() {
        return text;
    }

    /** The reason that monitoring shows for the closed connection. */
    public String reason() {
        return reason;
    }
}
