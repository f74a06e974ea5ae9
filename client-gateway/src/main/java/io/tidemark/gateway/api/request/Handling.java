package io.tidemark.gateway.api.request;

/** Whether the API handled a message to one of its subjects. */
public enum Handling {
    /** The API accepted the message. Any response is sent later. */
    HANDLED,
    /** The API doesn't serve the subject. The sender gets "no responders" unless a client subscribes to it. */
    NOT_HANDLED
}
