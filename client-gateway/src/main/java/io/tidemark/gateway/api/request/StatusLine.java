package io.tidemark.gateway.api.request;

import io.tidemark.storage.Bytes;

/**
 * The status messages that a gateway sends itself. The other statuses of pull and push consumers come from the stream
 * leader.
 */
public enum StatusLine {
    END_OF_BATCH(204, "EOB"),
    MESSAGE_NOT_FOUND(404, "Message Not Found"),
    NO_RESULTS(404, "No Results"),
    REQUEST_TIMEOUT(408, "Request Timeout"),
    EMPTY_REQUEST(408, "Empty Request"),
    MALFORMED_REQUEST(408, "Malformed Request"),
    BAD_REQUEST(408, "Bad Request"),
    CONSUMER_DELETED(409, "Consumer Deleted"),
    LEADERSHIP_CHANGE(409, "Leadership Change"),
    REQUIRED_API_LEVEL(412, "Required Api Level"),
    TOO_MANY_RESULTS(413, "Too Many Results");

    private final String line;

    StatusLine(int code, String text) {
        this.line = "NATS/1.0 " + code + " " + text + "\r\n";
    }

    /** The header block with only the status line. */
    public Bytes headers() {
        return headers("");
    }

    /**
     * The header block with additional header lines.
     *
     * @param lines each terminated by CRLF
     */
    public Bytes headers(String lines) {
        return Bytes.utf8(line + lines + "\r\n");
    }
}
